#pragma once

#include "http/doctor/report.hpp"

namespace praetor::http::doctor {

/// Like `gather`, with time limits: a client agent without servers is examined
/// within five seconds.
result<health::cluster_facts> gather_over_http(const client::client& agent);

/// Runs `try_as_caller` on this host.
std::vector<health::finding> try_from_this_host(const client::client& agent);

} // namespace praetor::http::doctor
