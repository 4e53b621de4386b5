#pragma once

// Keeps applications from ending or renewing the sessions of others. The
// template `builtin/application` names its application in a session rule, and
// the ID of a session has a hash of the application that created it. So the
// owner survives a rotation of the token, and needs no stored field.

#include "protocol/base/result.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::model {

/// Replaces the last digits of a random UUID with the mark of `who`.
std::string with_session_owner(std::string_view id, const authorizer& who);

/// Refuses an application's token if the ID has the mark of another owner. An
/// ID without a mark, such as one from Consul, is open to every application.
status check_session_owner(const authorizer& who, std::string_view id);

} // namespace praetor::model
