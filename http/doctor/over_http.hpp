#pragma once

#include "http/doctor/report.hpp"

namespace praetor::http::doctor {

/// Like `gather`, with time limits: a client agent without servers is examined
/// within five seconds.
result<health::cluster_facts> gather_over_http(const client::client& agent);

} // namespace praetor::http::doctor
