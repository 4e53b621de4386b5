#pragma once

// The constraints in EnvoyVersion and ConsulVersion, such as ">= 1.36, < 2".

#include "protocol/base/result.hpp"

#include <string_view>

namespace praetor::http::xds::extensions {

/// The operators are =, !=, <, <=, >, >= and ~>. An empty constraint matches,
/// and so does an unknown version: it must not switch off an authorizer.
result<bool> satisfies(std::string_view version, std::string_view constraint);

} // namespace praetor::http::xds::extensions
