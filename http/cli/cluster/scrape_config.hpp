#pragma once

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// Prints a Prometheus configuration for all enrolled hosts.
int cluster_scrape_config(call& c);

} // namespace praetor::http::cli
