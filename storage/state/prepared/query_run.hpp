#pragma once

// Executes prepared queries: which instances a name stands for now. Instances
// at the same distance come in random order, by the caller's generator.

#include "protocol/base/prng.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// The query with that name or id; a template is rendered for the name.
result<model::prepared_query> explain(const state& from,
                                      const std::string& name_or_id,
                                      model::pattern_compiler compile);

/// The instances that the query finds in this datacenter, the nearest first as
/// far as distances are known. When there is none, the caller may ask the
/// datacenters of `query.wanted.failover`.
result<model::query_found> run_query(const state& from,
                                     const model::query_run& asked,
                                     prng& chance,
                                     model::pattern_compiler compile);
/// The same for a definition, perhaps of another datacenter; `asked.name` is
/// ignored. Leaves out what `who` may not see; null: sees everything.
model::query_found run_definition(const state& from,
                                  model::prepared_query definition,
                                  const model::query_run& asked, prng& chance,
                                  const model::authorizer* who = nullptr);

/// Continues a query that has found nothing with the peers among its failover
/// targets. The datacenters that take precedence remain in the list of targets.
void fail_over_to_peers(const state& from, model::query_found& found,
                        const model::query_run& asked, prng& chance,
                        const model::authorizer* who);

/// Whether the instance has the tags, metadata and health that the query wants.
bool is_match(const model::service_query& wanted,
              const model::service_entry& entry);

/// The node by whose distance instances are sorted; empty: none.
std::string near_node(const state& from, const model::query_run& asked,
                      const model::service_query& wanted);

} // namespace praetor::storage
