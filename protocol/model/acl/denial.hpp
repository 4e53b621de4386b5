#pragma once

// ACL checks whose error names the token, the missing permission and the
// resource, in the form of current Consul.

#include "protocol/base/errors.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/authorizer.hpp"

#include <initializer_list>

namespace praetor::model {

/// The resource with this name in rules, such as "key" or "operator".
std::optional<resource> resource_named(std::string_view name);

/// The error for a token that lacks something other than one permission, such
/// as "any write permission".
error token_lacks(const authorizer& who, const std::string& missing);

/// The error for a missing permission. `target` is a quoted name or a
/// description, and is empty for resources without names.
error lacks_permission(const authorizer& who, resource what, access wanted,
                       std::string_view target = {});

status require(const authorizer& who, resource what, access wanted);

/// For a name that the request contains. The error repeats it.
status require(const authorizer& who, resource what, std::string_view name,
               access wanted);

/// For a name that comes from stored data. Unless the token may read that name,
/// the error has `description` in its place: "the service of this check".
status require_stored(const authorizer& who, resource what,
                      std::string_view name, access wanted,
                      std::string_view description);

/// Requires write access to every key with this prefix.
status require_tree(const authorizer& who, std::string_view prefix);

/// The first failure among the checks, if any.
status require_all(std::initializer_list<status> checks);

} // namespace praetor::model
