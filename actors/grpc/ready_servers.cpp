#include "actors/grpc/ready_servers.hpp"

#include "actors/base/version.hpp"
#include "actors/config/node_settings.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors {
namespace {

std::string mapped_text_or(const std::optional<model::string_map>& map,
                           const char* key, std::string_view fallback) {
  if (map)
    if (auto found = map->find(key);
        found != map->end() && !found->second.empty())
      return found->second;
  return std::string(fallback);
}

} // namespace

std::vector<http::grpc::listed_server>
ready_servers(const storage::catalog_table& catalog,
              std::vector<std::string> peer_addresses, bool wants_wan) {
  std::vector<http::grpc::listed_server> servers;
  for (const auto& instance : storage::server_instances(catalog)) {
    auto node = catalog.entry_of(instance).node;
    auto health = storage::member_check(catalog, node->name);
    if (!health || health->status != model::check_status::passing ||
        std::erase(peer_addresses,
                   host_and_port(node->address, instance->port)) == 0)
      continue;
    servers.push_back({node->id,
                       wants_wan ? mapped_text_or(node->tagged_addresses, "wan",
                                                  node->address)
                                 : node->address,
                       mapped_text_or(instance->meta, "version", api_version)});
  }
  return servers;
}

} // namespace praetor::actors
