#pragma once

// The inbound listener that a user has written as envoy_public_listener_json.

#include "http/xds/plan.hpp"

namespace praetor::http::xds {

/// Each filter chain gets mutual TLS and the intentions, so that no setting
/// opens the service.
void add_custom_listener(plan& to, const escape_hatch& hatch,
                         const guarded_service& service);

} // namespace praetor::http::xds
