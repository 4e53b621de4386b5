#pragma once

// The ACL writes behind the feature gate `current-api`: templated policies, and
// token lifetimes above `token_ttl_max`.

#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/feature_set.hpp"

namespace praetor::model {

struct acl_change;

/// Every ACL change passes through here before it is proposed. An open gate
/// marks it with `by_current_rules`. A closed gate rejects a change that older
/// servers would apply differently.
status pass_acl_gate(acl_change& change, bool is_open);

/// Whether the change creates or updates a custom template.
bool writes_template(const acl_change& change);
/// The error for such a change while the gate `policy-templates` is closed.
error template_gate_closed();

/// The gate `program-templates`, in this datacenter and in the others. Older
/// servers store such a link, but it grants nothing there. So only the API is
/// gated: replication must go on, because it also revokes permissions.
status check_program_templates(acl_change& change, feature_set local,
                               feature_set remote);

/// The `hash` of a token or role whose links to custom templates are resolved
/// again when it is applied, because a restore or another write may come first.
/// Older servers ignore it, and use the IDs in the command.
inline constexpr const char* resolve_templates_marker = "resolve templates";

/// Sets that marker if the change has such a link. Copies must not have it,
/// because they may arrive before their templates.
void mark_template_links(acl_change& change);

/// The gate `single-sign-on`. While it is closed, a replicated token loses its
/// user instead of being rejected.
status pass_sign_on_gate(acl_change& change, bool is_open);

/// The grants of the token or role that a change writes, or null.
acl_grants* grants_of(acl_change& change);

/// Replaces the links to `builtin/service` and `builtin/node` with identities,
/// as older releases do. A node without datacenters gets `datacenter`.
void templates_to_identities(acl_grants& grants, const std::string& datacenter);

} // namespace praetor::model
