#pragma once

// What access control answers beside its records.

#include "http/action.hpp"
#include "http/records/acl/acl_replication.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/request_limits.hpp"

namespace praetor::http {

/// Questions of one request (Consul's limit).
inline constexpr std::size_t authorizations_max =
    model::limit_on::authorizations.max;

/// Why the question cannot be answered; empty: it can.
std::string authorization_fault(const acl::authorization& one);

rendered_ptr
render_authorizations(const model::authorizer& who,
                      const std::vector<acl::authorization>& wanted,
                      bool pretty);

rendered_ptr render_replication(const acl_replication& what, bool pretty);

rendered_ptr render_translation(const std::string& rules);

/// The write that makes a token for whom this auth method has accepted, or why
/// there is none.
result<write_action>
accept_login(const acl::login& asked, const model::acl_auth_method& by,
             const std::vector<model::acl_binding_rule_ptr>& rules,
             const model::acl_identity& who, const std::string& datacenter,
             bool pretty);

} // namespace praetor::http
