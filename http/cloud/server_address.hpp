#pragma once

#include "protocol/base/result.hpp"

namespace praetor::http::cloud {

/// Validates an address of a join token.
status check_server_address(const std::string& address);

} // namespace praetor::http::cloud
