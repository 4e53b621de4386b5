#pragma once

#include <string_view>

namespace praetor::health {

/// Whether a cloud serves a host's metadata or credentials at this IP address.
bool is_metadata_address(std::string_view address);

} // namespace praetor::health
