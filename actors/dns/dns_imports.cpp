// The DNS lookups of records that were imported from peers, and of the names
// above records.

#include "actors/dns/dns_responder.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::actors {

std::shared_ptr<const model::node>
dns_view::imported_node(std::string_view peer, std::string_view name) const {
  return storage::catalog_of(*state_, peer).node(name);
}

std::shared_ptr<const dns::service_entries>
dns_view::imported_service(std::string_view peer, std::string_view name) const {
  return memory_.instances(*state_, name, peer);
}

std::string dns_view::imported_virtual_ip(std::string_view peer,
                                          std::string_view name) const {
  return virtual_ip(model::imported_name(peer, name));
}

bool dns_view::has_peer(std::string_view name) const {
  return storage::find_peer(*state_, name) != nullptr;
}

std::vector<std::shared_ptr<const model::node>>
dns_view::nodes_below(std::string_view peer, std::string_view name) const {
  was_asked_ = true; // the cache of a client agent has no list of nodes
  return memory_.nodes_below(*state_, peer, name);
}

bool dns_view::has_query_below(std::string_view name) const {
  return memory_.has_query_below(*state_, name);
}

} // namespace praetor::actors
