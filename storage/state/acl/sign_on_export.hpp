#pragma once

// Consul's community edition cannot load an auth method of type oidc. One that
// came from Consul Enterprise, and has not changed since, can go back.

#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// The names of the auth methods that Consul does not get.
std::vector<std::string> sign_on_methods(const acl_table& table);

/// Removes these methods with their binding rules and tokens.
acl_table without_sign_on(const acl_table& table);

} // namespace praetor::storage
