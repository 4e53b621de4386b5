#include "actors/migration/mover/config_export.hpp"

#include "http/json/read.hpp"
#include "http/record_path.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {
namespace {

struct config_document {
  std::string json;
  modify_index modified = 0;
};

// Older releases reject unknown fields even if they are empty.
std::string writable_entry_json(const std::string& rendered) {
  auto parsed = http::parse_json(rendered);
  if (!parsed || !parsed->is_object())
    return rendered;
  boost::json::object writable;
  for (const auto& [name, value] : parsed->get_object())
    if (name != "CreateIndex" && name != "ModifyIndex" && name != "Status" &&
        !(value.is_object() && value.get_object().empty()))
      writable[name] = value;
  return http::canonical_json(writable);
}

std::map<std::string, config_document>
config_documents(const storage::mesh_table& mesh) {
  std::map<std::string, config_document> documents;
  for (const auto& entry : mesh.entries()) {
    auto& document =
        documents[std::string(name_of(kind_of(*entry))) + "/" + entry->name];
    http::json_writer json(document.json);
    http::write(json, *entry);
    document.modified = entry->modified;
  }
  for (const auto& intention : mesh.intentions()) {
    auto& document = documents[std::string(http::intentions_kind) + "/" +
                               intention->destination.name];
    document.modified = std::max(document.modified, intention->modified);
    if (!document.json.empty())
      continue;
    http::json_writer json(document.json);
    http::write_intentions_entry(json,
                                 mesh.intentions_for(intention->destination));
  }
  for (auto& [path, document] : documents)
    document.json = writable_entry_json(document.json);
  return documents;
}

// The check-and-set stops a deposed leader's request that arrives late.
consul_request config_export_request(const config_difference& entry) {
  auto condition = "?cas=" + std::to_string(entry.consul_index);
  if (entry.local_json.empty())
    return {.method = "DELETE",
            .target =
                "/v1/config/" + http::encode_name(entry.path) + condition};
  return {.method = "PUT",
          .target = "/v1/config" + condition,
          .body = entry.local_json};
}

} // namespace

std::vector<config_difference>
config_differences(const storage::state& local, const storage::state& consul) {
  auto local_documents = config_documents(mesh_of(local));
  auto consul_documents = config_documents(mesh_of(consul));
  for (const auto& [path, document] : consul_documents)
    local_documents.try_emplace(path);
  std::vector<config_difference> differences;
  for (const auto& [path, document] : local_documents)
    if (const auto& other = consul_documents[path]; document.json != other.json)
      differences.push_back(
          {path, document.json, other.json, document.modified, other.modified});
  return differences;
}

result<std::vector<std::string>>
export_config_entries(const mover_round& round,
                      std::vector<config_difference> pending) {
  // Entries depend on each other, so repeat while Consul accepts any of them.
  while (true) {
    std::vector<std::string> rejections;
    auto attempted = std::exchange(pending, {});
    for (const auto& entry : attempted) {
      auto response = round.call(config_export_request(entry));
      auto label = "config entry " + entry.path;
      if (response.failure.code != errc::ok)
        return named("failed to write " + label, response.failure);
      if (response.is_ok() && !response.body->starts_with("false"))
        continue;
      pending.push_back(entry);
      rejections.push_back(label + " (" +
                           (response.is_ok() ? "Consul has another version"
                                             : response.error_text()) +
                           ")");
    }
    if (pending.size() == attempted.size())
      return rejections;
  }
}

} // namespace praetor::actors
