#pragma once

// `doctor -connect`: a check can pass while callers cannot reach the instance,
// so this does what a caller would.

#include "http/doctor/host_network.hpp"
#include "http/doctor/report.hpp"
#include "protocol/base/prng.hpp"

namespace praetor::http::doctor {

inline constexpr std::size_t sampled_services_max = 100;
inline constexpr std::size_t sampled_instances_max = 500;

struct caller_network {
  std::function<decltype(resolve_names)> resolve = resolve_names;
  std::function<decltype(connect_to_all)> connect = connect_to_all;
};

/// Resolves a random sample of services, and connects to their healthy
/// instances.
std::vector<health::finding> try_as_caller(const api_reader& api,
                                           const caller_network& network,
                                           prng chance);

} // namespace praetor::http::doctor
