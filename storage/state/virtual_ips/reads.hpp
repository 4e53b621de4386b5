#pragma once

// Queries that involve virtual IPs.

#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::storage {

/// The services to which intentions allow `source` at least some requests.
model::intention_upstream_list intention_upstreams(const mesh_table& mesh,
                                                   const std::string& source,
                                                   bool allows_by_default);

struct state;
/// The imported services that have virtual IPs. Their intentions are the
/// peer's.
model::intention_upstream_list imported_upstreams(const state& from);

/// Adds the `consul-virtual` tagged addresses to the instances in a result.
/// They are not stored with the instances, because anti-entropy would then see
/// a difference from the agent's definition.
void add_virtual_addresses(model::answer_records& records,
                           const mesh_table& mesh);
void tag_with_virtual_ips(std::shared_ptr<const model::service>& instance,
                          const mesh_table& mesh);

} // namespace praetor::storage
