#pragma once

// A secondary datacenter that has used the primary's auth methods copies them
// once, when it begins to store its own. A new datacenter starts without any.

#include "actors/leader/acl_copier.hpp"

namespace praetor::actors {

inline constexpr job_kind login_inheritance_job{
    .name = "replication-auth-methods",
    .problem = "Logins in this datacenter still depend on the primary",
    .advice = "Check that ACL replication works.",
    .is_leader_only = true};

/// Sends a GET request to the primary datacenter.
using primary_reader = std::function<void(std::string, const api_callback&)>;

/// Takes the next step. The caller repeats it until the state owns its logins.
void move_logins_home(acl_copier_ptr self, const primary_reader& read,
                      const std::function<void(const status&)>& done);

} // namespace praetor::actors
