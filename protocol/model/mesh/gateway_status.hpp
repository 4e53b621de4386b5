#pragma once

// Binds routes to the listeners of API gateways. The result is derived from the
// config entries on each read, so it is never stored and never out of date.

#include "protocol/model/mesh/discovery_chain.hpp"

namespace praetor::model {

struct status_condition {
  std::string type; // Accepted, Bound, Conflicted or ResolvedRefs
  bool is_true = false;
  std::string reason;
  std::string message;
  resource_reference resource = {}; // empty: the entry as a whole
};
using condition_list = std::vector<status_condition>;

/// Whether entries of this kind have conditions.
bool has_conditions(entry_kind kind);
condition_list conditions_of(const config_entry& entry,
                             const entry_source& entries);

/// The services of the routes that are bound to a gateway.
std::set<std::string> routed_services(const std::string& gateway,
                                      const entry_source& entries);

/// The hosts, in lower case, for which a listener uses a route with these
/// hostnames. "*" is every host.
std::set<std::string> served_hosts(const std::string& listener_hostname,
                                   const std::vector<std::string>& hostnames);

} // namespace praetor::model
