#pragma once

// A log entry must be applied alike whenever it is replayed. So a marker in an
// ACL change says which rules it was proposed under, and a change without one
// gets the stricter rules of the logs that lack it.

#include "protocol/model/acl/acl.hpp"

namespace praetor::model {

struct acl_change;

/// Sets `by_current_rules`, which permits templated policies and lifetimes
/// above `token_ttl_max`. Every ACL change gets it before it is proposed.
void mark_current_rules(acl_change& change);

/// The `hash` of a token or role whose links to custom templates are resolved
/// again when it is applied, because a restore or another write may come first.
inline constexpr const char* resolve_templates_marker = "resolve templates";

/// Sets that marker if the change has such a link. Copies must not have it,
/// because they may arrive before their templates.
void mark_template_links(acl_change& change);

/// The grants of the token or role that a change writes, or null.
acl_grants* grants_of(acl_change& change);

} // namespace praetor::model
