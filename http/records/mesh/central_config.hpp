#pragma once

// What configuration entries add to the proxies that agents register
// (`enable_central_service_config`): whatever a proxy leaves open is taken
// from the defaults of its service, and then of all proxies.

#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/records.hpp"

namespace praetor::http {

/// Whether there is anything to add to such a service.
bool takes_defaults(const model::service& what);

/// The service's own part for proxies with what the entries add.
model::service_proxy with_defaults(const model::service& what,
                                   const model::entry_source& entries);

} // namespace praetor::http
