#include "protocol/base/backup_catalog.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <charconv>
#include <map>

namespace praetor {
namespace {

std::optional<backup_entry> parse_label_file(const std::string& name) {
  auto fields = split_on(name, '.');
  if (fields.size() != 6)
    return {};
  auto time = backup_time(fields[1] + "." + fields[2]);
  if (!time)
    return {};
  backup_entry entry{
      *time, 0, {label_field(fields[3]), 0, label_field(fields[5])}};
  std::from_chars(fields[4].data(), fields[4].data() + fields[4].size(),
                  entry.label.generation);
  return label_file_name(entry) == name ? std::optional(entry) : std::nullopt;
}

bool is_backup_of(const backup_entry& backup, std::string_view cluster) {
  return backup.label.cluster.empty() || backup.label.cluster == cluster;
}

} // namespace

std::string label_field(std::string_view id) {
  constexpr std::size_t digits_max = 12;
  std::string field(id);
  std::erase_if(field, [](char c) { return !is_digit(c) && !is_letter(c); });
  return field.substr(0, digits_max);
}

std::string label_file_name(const backup_entry& backup) {
  const auto& [cluster, generation, ca] = backup.label;
  return "." + backup_name(backup.created_at) + "." + cluster + "." +
         std::to_string(generation) + "." + ca;
}

std::vector<backup_entry> find_backups(const std::vector<stored_file>& files) {
  std::map<wall_ns, backup_label> labels;
  for (const auto& file : files)
    if (auto entry = parse_label_file(file.name))
      labels[entry->created_at] = entry->label;
  std::vector<backup_entry> backups;
  for (const auto& [name, bytes] : files)
    if (auto time = backup_time(name); time && backup_name(*time) == name)
      backups.push_back({*time, bytes, labels[*time]});
  std::ranges::sort(backups, std::greater(), &backup_entry::created_at);
  return backups;
}

std::optional<backup_entry> latest_backup(const std::vector<stored_file>& files,
                                          std::string_view cluster,
                                          wall_ns time_max) {
  for (const auto& backup : find_backups(files))
    if (backup.created_at <= time_max && is_backup_of(backup, cluster))
      return backup;
  return {};
}

std::vector<std::string> expired_files(const std::vector<stored_file>& files,
                                       const backup_entry& saved,
                                       std::size_t retain) {
  auto may_expire = [&](const backup_entry& backup) {
    return backup.created_at < saved.created_at &&
           is_backup_of(backup, saved.label.cluster);
  };
  std::vector<std::string> expired;
  std::vector<wall_ns> retained{saved.created_at}; // newest first
  for (const auto& backup : find_backups(files)) {
    if (!may_expire(backup))
      continue;
    if (retain == 0 || retained.size() < retain)
      retained.push_back(backup.created_at);
    else
      expired.push_back(backup_name(backup.created_at));
  }
  for (const auto& file : files)
    if (auto label = parse_label_file(file.name);
        label && may_expire(*label) &&
        !std::ranges::binary_search(retained, label->created_at,
                                    std::greater()))
      expired.push_back(file.name);
  return expired;
}

std::vector<std::optional<bool>>
needs_new_join(const std::vector<backup_entry>& backups,
               const backup_label& running) {
  std::map<std::string, backup_label> last;
  for (const auto& backup : backups)
    if (auto& label = last[backup.label.cluster];
        backup.label.generation > label.generation)
      label = backup.label;
  last[running.cluster] = running;
  std::vector<std::optional<bool>> verdicts;
  for (const auto& backup : backups) {
    const auto& label = backup.label;
    if (label.cluster.empty())
      verdicts.emplace_back();
    else
      verdicts.emplace_back(label.ca != last[label.cluster].ca);
  }
  return verdicts;
}

} // namespace praetor
