#pragma once

// How a server pod joins, and when it is ready and may stop. `health` is
// the response of /v1/operator/autopilot/health, which the leader writes.

#include "http/cli/kubernetes/pod.hpp"
#include "protocol/model/enrollment/join_token.hpp"

namespace praetor::http::cli {

inline constexpr const char* server_token_key = "server-join-token";
/// A generated server token, until the leader has published the other one.
inline constexpr const char* founding_token_key = "founding-token";

/// The token with which a pod with an empty volume joins. If the leader has
/// published none, the first pod generates one. That creates no second cluster,
/// because it names every pod that has a volume.
result<model::join_token> find_pod_token(const server_pod& pod,
                                         const std::string& service);

/// `self` is the response of /v1/agent/self, requested after `health`.
status check_caught_up(const boost::json::value& health,
                       const boost::json::value& self);

enum class stop_step : std::uint8_t { stop, leave, wait };

stop_step next_stop_step(const server_pod& pod, std::uint64_t replicas,
                         const boost::json::value& health);

} // namespace praetor::http::cli
