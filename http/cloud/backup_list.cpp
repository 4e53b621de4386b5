#include "http/cloud/backup_list.hpp"

#include "http/cloud/s3_location.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"

#include <boost/json.hpp>

#include <map>

namespace praetor::http::cloud {

std::string encode_backup_listing(const backup_listing& listing) {
  boost::json::object files;
  for (const auto& backup : find_backups(listing.files)) {
    files[backup_name(backup.created_at)] = backup.bytes;
    if (!backup.label.cluster.empty())
      files[label_file_name(backup)] = 0;
    if (!backup.key.empty())
      files[key_file_name(backup)] = 0;
  }
  return serialize(
      boost::json::object{{"Path", listing.path}, {"Files", std::move(files)}});
}

result<backup_listing> decode_backup_listing(std::string_view json) {
  auto document = parse_json_document(json);
  if (!document)
    return document.failure();
  backup_listing listing{text_of(*document, "Path"), {}};
  const auto& files = member_of(*document, "Files");
  for (const auto& file : fields_of(files))
    listing.files.push_back(
        {std::string(file.key()), number_of(files, file.key())});
  return listing;
}

std::string render_backup_list(const std::vector<server_backups>& servers,
                               const backup_label& running) {
  boost::json::array errors;
  std::vector<stored_file> files;
  std::map<std::string, std::vector<const server_backups*>> holders;
  for (const auto& source : servers) {
    if (!source.listing) {
      errors.push_back({{"Server", source.server},
                        {"Error", source.listing.failure().text}});
      continue;
    }
    for (const auto& file : source.listing->files) {
      if (holders[file.name].empty())
        files.push_back(file);
      holders[file.name].push_back(&source);
    }
  }
  auto backups = find_backups(files);
  auto verdicts = needs_new_join(backups, running);
  boost::json::array rows;
  for (const auto& [created_at, bytes, label, key] : backups) {
    auto name = backup_name(created_at);
    boost::json::array names;
    for (const auto* holder : holders[name])
      if (!holder->server.empty())
        names.emplace_back(holder->server);
    const auto& needs_join = verdicts[rows.size()];
    rows.push_back(
        {{"Name", name},
         {"Time", format_time(created_at / std::nano::den)},
         {"Size", bytes},
         {"Location", file_location(holders[name][0]->listing->path, name)},
         {"Servers", std::move(names)},
         {"Cluster", label.cluster},
         {"Key", key},
         {"NeedsJoin",
          needs_join ? boost::json::value(*needs_join) : nullptr}});
  }
  return serialize(boost::json::object{{"Cluster", running.cluster},
                                       {"Backups", std::move(rows)},
                                       {"Errors", std::move(errors)}});
}

} // namespace praetor::http::cloud
