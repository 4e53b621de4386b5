#include "http/cloud/backup_list.hpp"

#include "http/cloud/s3_location.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"

#include <boost/json.hpp>

#include <map>

namespace praetor::http::cloud {
namespace {

boost::json::object encode_backup_location(const backup_location& location) {
  boost::json::object files;
  for (const auto& backup : find_backups(location.files)) {
    files[backup_name(backup.created_at)] = backup.bytes;
    if (!backup.label.cluster.empty())
      files[label_file_name(backup)] = 0;
    if (!backup.key.empty())
      files[key_file_name(backup)] = 0;
  }
  return {{"Path", location.path}, {"Files", std::move(files)}};
}

backup_location decode_backup_location(const boost::json::value& encoded) {
  backup_location location{text_of(encoded, "Path"), {}};
  const auto& files = member_of(encoded, "Files");
  for (const auto& file : fields_of(files))
    location.files.push_back(
        {std::string(file.key()), number_of(files, file.key())});
  return location;
}

// Each of these files is on one server. Newest first, like the backups.
boost::json::array
render_undo_files(const std::vector<server_backups>& servers) {
  std::multimap<wall_ns, boost::json::object, std::greater<>> by_time;
  for (const auto& [server, listing] : servers) {
    if (!listing)
      continue;
    const auto& [path, files] = listing->before_restore;
    for (const auto& file : find_backups(files)) {
      const auto name = backup_name(file.created_at);
      by_time.emplace(
          file.created_at,
          boost::json::object{
              {"Name", name},
              {"Time", format_time(file.created_at / std::nano::den)},
              {"Size", file.bytes},
              {"Location", file_location(path, name)},
              {"Servers", boost::json::array(1, boost::json::value(server))},
              {"Key", file.key}});
    }
  }
  boost::json::array rows;
  for (auto& [time, row] : by_time)
    rows.emplace_back(std::move(row));
  return rows;
}

} // namespace

std::string encode_backup_listing(const backup_listing& listing) {
  auto encoded = encode_backup_location(listing.current);
  if (!listing.fallback.files.empty())
    encoded["Fallback"] = encode_backup_location(listing.fallback);
  if (!listing.before_restore.files.empty())
    encoded["BeforeRestore"] = encode_backup_location(listing.before_restore);
  if (!listing.failure.empty())
    encoded["Error"] = listing.failure;
  return serialize(encoded);
}

result<backup_listing> decode_backup_listing(std::string_view json) {
  auto document = parse_json_document(json);
  if (!document)
    return document.failure();
  return backup_listing{
      decode_backup_location(*document),
      decode_backup_location(member_of(*document, "Fallback")),
      decode_backup_location(member_of(*document, "BeforeRestore")),
      text_of(*document, "Error")};
}

std::string render_backup_list(const std::vector<server_backups>& servers,
                               const backup_label& running) {
  boost::json::array errors;
  std::vector<stored_file> files;
  std::map<std::string, std::string> paths; // by file name, like `holders`
  std::map<std::string, boost::json::array> holders;
  for (const auto& source : servers) {
    const auto& failure = source.listing ? source.listing->failure
                                         : source.listing.failure().text;
    if (!source.listing || !failure.empty()) {
      errors.push_back({{"Server", source.server}, {"Error", failure}});
      continue;
    }
    for (const auto* location :
         {&source.listing->current, &source.listing->fallback})
      for (const auto& file : location->files) {
        if (paths.try_emplace(file.name, location->path).second)
          files.push_back(file);
        auto& names = holders[file.name];
        if (!source.server.empty() &&
            (names.empty() || names.back().get_string() != source.server))
          names.emplace_back(source.server);
      }
  }
  auto backups = find_backups(files);
  auto verdicts = needs_new_join(backups, running);
  boost::json::array rows;
  for (const auto& [created_at, bytes, label, key] : backups) {
    auto name = backup_name(created_at);
    const auto& needs_join = verdicts[rows.size()];
    rows.push_back({{"Name", name},
                    {"Time", format_time(created_at / std::nano::den)},
                    {"Size", bytes},
                    {"Location", file_location(paths[name], name)},
                    {"Servers", std::move(holders[name])},
                    {"Cluster", label.cluster},
                    {"Key", key},
                    {"NeedsJoin",
                     needs_join ? boost::json::value(*needs_join) : nullptr}});
  }
  boost::json::object list{{"Cluster", running.cluster},
                           {"Backups", std::move(rows)},
                           {"Errors", std::move(errors)}};
  if (auto replaced = render_undo_files(servers); !replaced.empty())
    list["BeforeRestore"] = std::move(replaced);
  return serialize(list);
}

} // namespace praetor::http::cloud
