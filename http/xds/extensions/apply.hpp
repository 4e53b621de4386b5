#pragma once

// The last step of planning a proxy: its EnvoyExtensions change the resources.

#include "http/xds/plan.hpp"

namespace praetor::http::xds::extensions {

/// Where a required extension cannot be applied, the filter chains that it
/// concerns close their connections. An optional one is reported and skipped.
void apply_all(plan& to);

} // namespace praetor::http::xds::extensions
