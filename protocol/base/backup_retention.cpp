#include "protocol/base/backup_retention.hpp"

#include "protocol/base/shell_word.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>
#include <array>

namespace praetor {
namespace {

constexpr std::size_t marker_id_digits = 12;
constexpr std::size_t marker_address_digits = 4;
// Keeps the name of a marker within 255 bytes.
constexpr std::size_t marker_servers_max = 11;

struct thinning_step {
  span period;
  std::size_t count;
};

// The current period counts, so five weeks reach back at least four.
constexpr std::array thinning_steps{thinning_step{std::chrono::hours(1), 24},
                                    thinning_step{std::chrono::days(1), 7},
                                    thinning_step{std::chrono::weeks(1), 5}};

// Unlike the last backup of a period, the first one never changes, so servers
// that expire their copies at different times keep the same ones.
void keep_first_of_periods(const backup_times& backups,
                           const thinning_step& step, backup_times& expired) {
  auto end = backups.end();
  for (std::size_t kept = 0; kept < step.count && end != backups.begin();
       ++kept) {
    const auto last = *std::prev(end);
    end = backups.lower_bound(last - last % step.period.count());
    expired.erase(*end);
  }
}

std::string marker_digest(std::string_view text, std::size_t digits) {
  // The least significant digit comes first in the stored file names.
  const auto digest = number_to_hex(fnv1a(text));
  return std::string(digest.rbegin(), digest.rend()).substr(0, digits);
}

std::string marker_servers(const backup_servers& servers) {
  std::vector<std::string> fields;
  for (const auto& [id, address] : servers)
    if (fields.size() < marker_servers_max)
      fields.push_back(marker_digest(id, marker_id_digits) +
                       marker_digest(address, marker_address_digits));
  return join_with(fields, "-");
}

} // namespace

backup_times expired_backups(backup_times backups, wall_ns saved_at,
                             const backup_retention& retention) {
  backups.erase(backups.upper_bound(saved_at), backups.end());
  backups.insert(saved_at);
  if (retention.newest == 0 || backups.size() <= retention.newest)
    return {};
  backup_times expired(
      backups.begin(),
      std::prev(backups.end(), static_cast<std::ptrdiff_t>(retention.newest)));
  if (retention.thins)
    for (const auto& step : thinning_steps)
      keep_first_of_periods(backups, step, expired);
  return expired;
}

std::string new_backup_writer(const backup_servers& servers, wall_ns now) {
  return marker_digest(std::to_string(now) + marker_servers(servers),
                       marker_id_digits);
}

std::string marker_file_name(wall_ns time, const std::string& writer,
                             const backup_servers& servers) {
  return "." + backup_name(time) + ".by." + writer + ".servers." +
         marker_servers(servers);
}

status remove_backups(const std::vector<std::string>& names,
                      const std::function<status(const std::string&)>& remove) {
  int failures_left = 16;   // each may be a timeout
  int refusals_left = 2000; // these are prompt, as for a locked object
  status outcome;
  std::string kept;
  for (const auto& name : names) {
    if (name.starts_with("." + kept + "."))
      continue;
    auto removed = remove(name);
    if (removed || removed.failure().code == errc::not_found)
      continue;
    kept = name;
    if (outcome)
      outcome = removed;
    if (--(removed.failure().code == errc::denied ? refusals_left
                                                  : failures_left) == 0)
      break;
  }
  return outcome;
}

backup_inventory::backup_inventory(const std::vector<stored_file>& files) {
  for (const auto& backup : find_backups(files))
    groups_[backup.created_at].backup = backup;
  for (const auto& file : files) {
    auto fields = split_on(file.name, '.');
    if (fields.size() < 6 || !fields[0].empty())
      continue;
    auto time = backup_time(fields[1] + "." + fields[2]);
    if (!time)
      continue;
    auto& group = groups_[*time];
    group.companions.push_back(file.name);
    // The writer's ID becomes part of a command that operators paste.
    if (fields.size() == 7 && fields[3] == "by" && !fields[4].empty() &&
        fields[4] == label_field(fields[4])) {
      group.writer = fields[4];
      group.servers = fields[6];
    }
  }
}

std::string backup_inventory::writer_of(const backup_servers& servers,
                                        bool has_random_ids) const {
  const auto fields = split_on(marker_servers(servers), '-');
  auto find_by = [&](std::size_t digits) {
    for (auto group = groups_.rbegin(); group != groups_.rend(); ++group)
      for (const auto& field : fields)
        if (!field.empty() && group->second.servers.find(
                                  field.substr(0, digits)) != std::string::npos)
          return group->second.writer;
    return std::string();
  };
  auto writer = find_by(marker_id_digits + marker_address_digits);
  return writer.empty() && has_random_ids ? find_by(marker_id_digits) : writer;
}

bool backup_inventory::needs_marker(const std::string& writer,
                                    const backup_servers& servers) const {
  const auto current = marker_servers(servers);
  bool has_marker = false;
  for (const auto& [time, group] : groups_) {
    if (group.writer == writer && group.servers == current)
      return false;
    has_marker |= group.writer == writer && !group.servers.empty();
  }
  return has_marker;
}

void backup_inventory::adopt(const std::string& writer,
                             const backup_label& label) {
  for (auto& [time, group] : groups_)
    if (group.writer == unknown_backup_writer && group.backup &&
        !label.cluster.empty() &&
        group.backup->label.cluster == label.cluster &&
        group.backup->label.generation <= label.generation)
      group.writer = writer;
}

std::map<std::string, std::vector<backup_entry>>
backup_inventory::by_writer() const {
  std::map<std::string, std::vector<backup_entry>> backups;
  for (const auto& [time, group] : groups_)
    if (group.backup)
      backups[group.writer].push_back(*group.backup);
  return backups;
}

std::optional<backup_entry> backup_inventory::latest(const std::string& writer,
                                                     wall_ns time_max) const {
  std::optional<backup_entry> newest;
  for (const auto& [time, group] : groups_)
    if (time <= time_max && group.writer == writer && group.backup)
      newest = group.backup;
  return newest;
}

std::vector<std::string>
backup_inventory::expired_files(const std::string& writer, wall_ns saved_at,
                                const backup_retention& retention) const {
  backup_times backups;
  for (const auto& [time, group] : groups_)
    if (group.writer == writer && group.backup)
      backups.insert(time);
  return files_of(writer, saved_at,
                  expired_backups(std::move(backups), saved_at, retention));
}

std::vector<std::string>
backup_inventory::files_of(const std::string& writer, wall_ns saved_at,
                           const backup_times& backups) const {
  std::vector<std::string> expired;
  for (auto next = groups_.lower_bound(saved_at); next != groups_.begin();) {
    const auto& [time, group] = *--next;
    if (group.writer != writer || (group.backup && !backups.contains(time)))
      continue;
    expired.insert(expired.end(), group.companions.begin(),
                   group.companions.end());
    if (group.backup)
      expired.push_back(backup_name(time));
  }
  // A backup that cannot be deleted must keep its marker.
  std::ranges::reverse(expired);
  return expired;
}

std::vector<std::string>
backup_inventory::other_writers(const std::string& writer, wall_ns after,
                                wall_ns until) const {
  constexpr std::size_t listed_max = 5; // doctor cuts long texts
  std::vector<std::string> others;
  for (const auto& [other, backups] : by_writer())
    if (other != writer && others.size() < listed_max &&
        std::ranges::any_of(backups, [&](const backup_entry& backup) {
          return backup.created_at > after && backup.created_at <= until;
        }))
      others.push_back(other);
  return others;
}

std::string
backup_inventory::describe_others(const std::string& writer,
                                  const std::string& location) const {
  const auto backups = by_writer();
  std::vector<std::string> counts;
  std::string flags;
  for (const auto& other : other_writers(writer)) {
    counts.push_back(std::to_string(backups.at(other).size()) + " by writer " +
                     other);
    flags += " -writer=" + other;
  }
  if (counts.empty())
    return {};
  return join_with(counts, ", ") +
         "; to review and delete them, run: praetor snapshot delete" + flags +
         " " + shell_quoted(location);
}

} // namespace praetor
