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

// A backup whose writer is named has a known key, or none.
void note_backup_key(const std::string& name,
                     std::map<wall_ns, std::string>& keys) {
  auto fields = split_on(name, '.');
  if (fields.size() < 6 || !fields[0].empty())
    return;
  auto time = backup_time(fields[1] + "." + fields[2]);
  if (time && fields[3] == "by")
    keys.emplace(*time, no_backup_key);
  else if (time && fields[4] == "key")
    keys[*time] = label_field(fields[5]);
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

std::string key_file_name(const backup_entry& backup) {
  return "." + backup_name(backup.created_at) + ".encryption.key." + backup.key;
}

std::vector<backup_entry> find_backups(const std::vector<stored_file>& files) {
  std::map<wall_ns, backup_label> labels;
  std::map<wall_ns, std::string> keys;
  for (const auto& file : files)
    if (auto entry = parse_label_file(file.name))
      labels[entry->created_at] = entry->label;
    else
      note_backup_key(file.name, keys);
  std::vector<backup_entry> backups;
  for (const auto& [name, bytes] : files)
    if (auto time = backup_time(name); time && backup_name(*time) == name)
      backups.push_back({*time, bytes, labels[*time], keys[*time]});
  std::ranges::sort(backups, std::greater(), &backup_entry::created_at);
  return backups;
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
