#pragma once

// Chooses the proxy for a request by HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as
// Go programs do. libcurl's own reading of these variables differs.

#include <string>

namespace praetor::io {

/// The proxy's URL; empty for a direct connection, which "localhost" and
/// loopback addresses always get. `host` has no brackets.
std::string proxy_from_environment(bool is_https, const std::string& host,
                                   const std::string& port);

} // namespace praetor::io
