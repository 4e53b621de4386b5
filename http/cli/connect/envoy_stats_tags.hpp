#pragma once

// The labels of Envoy's metrics, named as Consul's dashboards expect.

#include "http/cli/connect/envoy_bootstrap.hpp"

namespace praetor::http::cli {

/// The bootstrap's `stats_config`.
boost::json::object stats_config_of(const envoy_bootstrap& proxy);

} // namespace praetor::http::cli
