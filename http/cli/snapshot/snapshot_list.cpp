// snapshot list: the backups of all servers, or of one directory or bucket.

#include "http/cli/commands.hpp"
#include "http/cli/snapshot/snapshot_input.hpp"
#include "http/cli/text.hpp"
#include "http/cloud/backup_list.hpp"
#include "http/cloud/s3_bucket.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <ctime>
#include <filesystem>

namespace praetor::http::cli {
namespace {

result<std::vector<stored_file>> list_stored_files(const std::string& path) {
  if (cloud::is_s3_url(path)) {
    auto location = cloud::parse_s3_url(path);
    return location ? cloud::s3_bucket(*location).list() : location.failure();
  }
  std::vector<stored_file> files;
  std::error_code cause;
  for (std::filesystem::directory_iterator entry(path, cause), end;
       !cause && entry != end; entry.increment(cause)) {
    std::error_code no_file;
    if (auto bytes = entry->file_size(no_file); !no_file)
      files.push_back({entry->path().filename().string(), bytes});
  }
  if (cause)
    return fail(errc::io, "open " + path + ": " + cause.message());
  return files;
}

result<boost::json::value> list_backups_at(const std::string& path) {
  auto files = list_stored_files(path);
  if (!files)
    return files.failure();
  return parse_json_document(cloud::render_backup_list(
      {{"", cloud::backup_listing{path, *files}}}, {}));
}

std::string backup_table(const boost::json::value& list) {
  std::vector<row> rows{
      {"Name", "Time", "Size", "Cluster", "Hosts", "Location"}};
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
    rows.push_back({text_of(backup, "Name"), text_of(backup, "Time"),
                    std::to_string(number_of(backup, "Size")), cluster, hosts,
                    location});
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
                                    : list_backups_at(c.arguments()[0]);
  if (!list)
    return c.refuse("Failed to list the backups", list);
  c.report(*list);
  c.say(backup_table(*list));
  warn_of_future_backups(c, *list);
  auto errors = items_of(member_of(*list, "Errors"));
  for (const auto& failure : errors)
    c.warn(printable("failed to list the backups of server " +
                     text_of(failure, "Server") + ": " +
                     text_of(failure, "Error")));
  return errors.empty() ? 0 : is_incomplete;
}

} // namespace praetor::http::cli
