#pragma once

// The rules for an agent's definitions as a set.
//
// A check ID is unique on a node, but copied definitions repeat one. The last
// check gets the ID, as in Consul. The others continue as copies under derived
// IDs, because a service without its check would always pass.

#include "protocol/model/local_state.hpp"

namespace praetor::model {

/// Fills in what the checks of a service leave out, and makes their IDs unique.
void fill_checks(service_definition& definition);

/// The ID that the definition of this check has given.
std::string_view declared_check_id(std::string_view id);

/// The check with this ID, if any, followed by its copies.
std::vector<const local_check*> checks_declared_as(const local_state& local,
                                                   const std::string& id);

/// Empty unless another service, or the node, has a check with this ID.
std::string taken_id_warning(const local_state& local,
                             const std::string& service_id,
                             const std::string& check_id);

/// Empty unless the ID of this check, which must exist, may mean another one.
std::string removal_warning(const local_state& local, const std::string& id);

/// Describes the checks that lack their service or share an ID.
std::vector<std::string> check_warnings(const local_state& local);

/// Empty if resolvers can look up a service with this name.
std::string dns_name_warning(const std::string& name);
/// The warnings about the names of the services of files.
std::vector<std::string> dns_name_warnings(const local_state& local);

} // namespace praetor::model
