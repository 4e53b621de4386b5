// Directs each query to the local catalog or to that of a peer.

#include "storage/state/reads.hpp"

#include "storage/state/changes.hpp"
#include "storage/state/mesh_reads.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::storage {
namespace {

// The journal has the changes of all catalogs, and filters them itself.
bool reads_peer_catalog(const model::read_query& query) {
  return !query.peer.empty() && !is_of_journal(query) &&
         !is_of_mesh(query.kind);
}

// A state with nothing but the peer's catalog, so that local gateways and
// coordinates cannot affect the result.
state peer_view(const state& from, const model::read_query& query) {
  auto peer = find_peer(from, query.peer);
  state view(1);
  view.applied = from.applied;
  view.ahead = from.ahead;
  // This is the lowest index of any result. It rises when the catalog is
  // discarded, and when the state that responses report changes.
  view.restored = std::max(from.restored, peer ? peer->state_changed
                                               : peerings_of(from).changed);
  if (peer)
    view.catalog = peer->catalog;
  if (query.delta_after)
    view.journal = from.journal;
  return view;
}

} // namespace

model::read_answer evaluate(const state& from, const model::read_query& query) {
  return reads_peer_catalog(query)
             ? evaluate_local(peer_view(from, query), query)
             : evaluate_local(from, query);
}

modify_index index_of(const state& from, const model::read_query& query) {
  return reads_peer_catalog(query) ? local_index(peer_view(from, query), query)
                                   : local_index(from, query);
}

modify_index version_of(const state& of, const model::read_query& query) {
  return reads_peer_catalog(query) ? local_version(peer_view(of, query), query)
                                   : local_version(of, query);
}

} // namespace praetor::storage
