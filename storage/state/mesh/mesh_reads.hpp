#pragma once

// Queries about the service mesh, including the links between gateways and the
// services in the catalogue.

#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

result<model::gateway_link_list> find_links(const state& from,
                                            const model::read_query& query);
result<model::exported_services> find_exports(const state& from,
                                              const model::read_query& query);
model::intention_list find_intentions(const state& from,
                                      const model::read_query& query);
result<model::intention_matches> find_matches(const state& from,
                                              const model::read_query& query);
result<model::compiled_chain> find_chain(const state& from,
                                         const model::read_query& query);
model::mesh_answer find_config(const state& from,
                               const model::read_query& query);
modify_index chain_index(const state& from, const model::read_query& query);
modify_index exports_index(const state& from, const model::read_query& query);
modify_index gateway_index(const state& from, const model::read_query& query);

/// The instances of all gateways of that kind that the service is linked to.
std::vector<catalog_table::service_ptr>
gateway_instances(const state& from, model::entry_kind kind,
                  const std::string& service);
/// The index at which that may have last changed; 0 if there never was a
/// gateway.
modify_index gateways_changed(const state& from, model::entry_kind kind,
                              const std::string& service);

/// The intention that decides about a connection; null if none matches.
model::intention_ptr decisive_intention(const state& from,
                                        const model::intention_end& source,
                                        const model::intention_end& target);

/// Adds the topics of the gateway links that the changes of the last command
/// (from `first` on) affect.
void tell_gateways(const state& of, std::size_t first,
                   model::change_set& changes);

} // namespace praetor::storage
