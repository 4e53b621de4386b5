#pragma once

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// Runs an OIDC login and returns the token. `parameters` has `AuthMethod` and
/// `Meta`. An empty `listen_address` selects the default.
result<boost::json::value> log_in_with_browser(call& c,
                                               const client::client& api,
                                               boost::json::object parameters,
                                               std::string listen_address);

} // namespace praetor::http::cli
