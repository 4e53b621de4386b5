#pragma once

// Executes a prepared query for DNS. A response has only a few instances, so
// the query becomes a filter over the cached list of the service.

#include "actors/dns/dns_memory.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::actors {

/// Returns the entries and their filter, which refers to `state`. Returns
/// nothing if the query must fail over.
std::optional<dns::prepared_result>
prepare_instances(dns_memory& memory, const storage::state& state,
                  const model::prepared_query& query,
                  const model::query_run& run, const model::rights& who);

} // namespace praetor::actors
