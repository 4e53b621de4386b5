#pragma once

// The service mesh's part of `exported-services`. A peer reaches an exported
// service through this datacenter's mesh gateways.

#include "protocol/model/peering/mesh_peers.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// What `exported-services` lists for one peer.
struct export_list {
  std::map<std::string, std::string> named; // folded name -> spelling
  bool has_wildcard = false;
  bool operator==(const export_list&) const = default;
};
export_list exports_to(const mesh_table& mesh, const std::string& peer);

struct mesh_export_result {
  /// For each mesh service that is exported to the peer, an instance of
  /// NAME-sidecar-proxy with the address and the checks of each mesh gateway.
  model::entry_list proxies;
  std::vector<std::string> errors; // why a mesh service has no such instance
};
mesh_export_result mesh_exports(const state& from, const std::string& peer,
                                const std::string& datacenter);

// The result and the index of `query_kind::mesh_peers`.
model::mesh_peers find_mesh_peers(const state& from,
                                  const model::read_query& query);
modify_index mesh_peers_index(const state& from,
                              const model::read_query& query);

} // namespace praetor::storage
