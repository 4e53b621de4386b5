// snapshot list: the backups of all servers, or of one directory or bucket.
// snapshot delete: removes those of one writer.

#include "http/cli/commands.hpp"
#include "http/cli/snapshot/snapshot_input.hpp"
#include "http/cli/snapshot/stored_files.hpp"
#include "http/cli/text.hpp"
#include "http/cloud/backup_list.hpp"
#include "http/cloud/s3_location.hpp"
#include "protocol/base/backup_retention.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <ctime>

namespace praetor::http::cli {
namespace {

result<boost::json::value> list_backups_at(call& c, const std::string& path) {
  auto files = list_stored_files(path);
  if (!files)
    return files.failure();
  // A restored copy has the cluster ID of its original.
  if (auto writers = backup_inventory(*files).by_writer(); writers.size() > 1)
    for (const auto& [writer, backups] : writers)
      c.warn("this location has several writers: " + writer + " saved " +
             std::to_string(backups.size()) + " since " +
             format_time(backups.front().created_at / std::nano::den) +
             ", most recently " + backup_name(backups.back().created_at));
  return parse_json_document(cloud::render_backup_list(
      {{"", cloud::backup_listing{{path, *files}}}}, {}));
}

std::string backup_table(const boost::json::value& list) {
  std::vector<row> rows{
      {"Name", "Time", "Size", "Cluster", "Hosts", "Location", "Key"}};
  bool has_join = false;
  for (const auto& backup : items_of(member_of(list, "Backups"))) {
    auto cluster = text_of(backup, "Cluster");
    auto location = text_of(backup, "Location");
    if (auto servers = strings_of(member_of(backup, "Servers"));
        !servers.empty() && !cloud::is_s3_url(location))
      location.insert(0, join_with(servers, ",") + ":");
    const bool needs_join = truth_of(backup, "NeedsJoin");
    has_join |= needs_join;
    std::string hosts = needs_join ? "need-join" : "reconnect";
    if (cluster.empty())
      cluster = hosts = "-";
    else if (cluster == text_of(list, "Cluster"))
      cluster = "this";
    auto key = text_of(backup, "Key");
    rows.push_back({text_of(backup, "Name"), text_of(backup, "Time"),
                    std::to_string(number_of(backup, "Size")), cluster, hosts,
                    location, key.empty() ? "unknown" : key});
  }
  if (rows.size() == 1)
    return "No backups were found.";
  return columns(rows) +
         (has_join ? "\n\nneed-join: the CA was rotated after this backup. If "
                     "you restore it into new\nservers, run 'praetor cluster "
                     "join' with a new token on each client."
                   : "");
}

void warn_of_future_backups(call& c, const boost::json::value& list) {
  constexpr std::time_t skew_seconds_max = 300;
  const auto now = std::time(nullptr);
  for (const auto& backup : items_of(member_of(list, "Backups")))
    if (auto time = backup_time(text_of(backup, "Name"));
        time && *time / std::nano::den > now + skew_seconds_max)
      c.warn(backup_name(*time) +
             " is dated in the future, so it may not be the newest: this "
             "host's clock shows " +
             format_time(now));
}

} // namespace

int snapshot_list(call& c) {
  constexpr int is_incomplete = 2;
  auto api = c.begin([&] { return c.excess(1); });
  if (!api)
    return api.exit_code();
  auto list = c.arguments().empty() ? fetch_backup_list(*api)
                                    : list_backups_at(c, c.arguments()[0]);
  if (!list)
    return c.refuse("Failed to list the backups", list);
  c.report(*list);
  c.say(backup_table(*list));
  if (const auto& replaced = member_of(*list, "BeforeRestore");
      !items_of(replaced).empty())
    c.say("\nSaved before a restore:\n" +
          backup_table(boost::json::object{{"Backups", replaced}}));
  warn_of_future_backups(c, *list);
  auto errors = items_of(member_of(*list, "Errors"));
  for (const auto& failure : errors)
    c.warn(printable("failed to list the backups of server " +
                     text_of(failure, "Server") + ": " +
                     text_of(failure, "Error")));
  return errors.empty() ? 0 : is_incomplete;
}

int snapshot_delete(call& c) {
  std::vector<std::string> writers;
  bool is_confirmed = false;
  c.flags.texts("writer", writers,
                "The ID of a writer, or unknown for backups that name none.");
  c.flags.boolean("yes", is_confirmed,
                  "Delete the backups instead of showing them.");
  if (auto code = c.parse())
    return *code;
  if (writers.empty() || c.arguments().size() != 1)
    return c.misuse("Must specify -writer and one LOCATION");
  const auto& path = c.arguments()[0];
  auto files = list_stored_files(path);
  if (!files)
    return c.refuse("Failed to list the backups", files);
  const backup_inventory inventory(*files);
  const auto backups = inventory.by_writer();
  std::vector<row> rows{{"Name", "Time", "Size", "Writer"}};
  boost::json::array names;
  for (const auto& writer : writers) {
    if (!backups.contains(writer))
      return c.refuse("Failed to find backups of writer " + writer);
    for (const auto& backup : backups.at(writer)) {
      names.emplace_back(backup_name(backup.created_at));
      rows.push_back({backup_name(backup.created_at),
                      format_time(backup.created_at / std::nano::den),
                      std::to_string(backup.bytes), writer});
    }
  }
  if (is_confirmed)
    for (const auto& writer : writers)
      if (auto ok = remove_stored_files(
              path, inventory.expired_files(writer, INT64_MAX, {1}));
          !ok)
        return c.refuse("Failed to delete the backups", ok);
  c.report(boost::json::object{{"Backups", std::move(names)},
                               {"Deleted", is_confirmed}});
  c.say(columns(rows));
  return c.say(is_confirmed ? "Deleted these backups."
                            : "Nothing was deleted. To delete these backups, "
                              "add -yes before the location.");
}

} // namespace praetor::http::cli
