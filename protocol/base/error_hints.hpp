#pragma once

// What `doctor` reads from the text of an error. Unlike the predicates of
// errors.hpp, these only choose the wording of a finding. See errors.cpp.

#include <string>
#include <string_view>
#include <utility>

namespace praetor {

/// The accessor ID in an ACL denial, or an empty string.
std::string denied_accessor(std::string_view text);
/// The resource and the name that an ACL denial forbids to write, such as
/// "service" and "web". Both are empty for any other text.
std::pair<std::string, std::string> denied_write(std::string_view text);
/// A check's service is not in the catalog. This only hastens anti-entropy.
bool is_service_missing(std::string_view text);
/// A server's response to an enrolled host.
bool is_host_revoked(std::string_view text);
/// For the error of a connection.
bool mentions_tls(std::string_view text);
bool is_network_unreachable(std::string_view text);

} // namespace praetor
