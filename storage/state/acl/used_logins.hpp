#pragma once

// The OIDC logins that have created a token. They are part of the replicated
// state, so that no server accepts one again, even after a logout.

#include "protocol/base/wall_time.hpp"
#include "storage/state/radix_tree.hpp"

#include <memory>
#include <string>

namespace praetor::storage {

struct used_login {
  std::string id; // IDs sort by the time at which their logins expire
  wall_ns used_at = 0;
};
using used_logins = radix_tree<std::shared_ptr<const used_login>>;

/// Adds a login, and removes a few that have expired.
void add_used_login(used_logins& table, const used_login& login);

} // namespace praetor::storage
