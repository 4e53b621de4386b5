#pragma once

// Queries about the service mesh, including the links between gateways and the
// services in the catalogue.

#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/mesh_table.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Whether `mesh_records` answers queries of this kind.
bool is_of_mesh(model::query_kind kind);
model::mesh_answer_ptr mesh_records(const state& from,
                                    const model::read_query& query);
modify_index mesh_index(const state& from, const model::read_query& query);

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
