#pragma once

// When a server pod may create a cluster, is ready, and may stop. `health` is
// the response of /v1/operator/autopilot/health, which the leader writes.

#include "http/cli/kubernetes/pod.hpp"

namespace praetor::http::cli {

inline constexpr const char* server_token_key = "server-join-token";
/// Followed by an ordinal: that pod has reported an empty volume.
inline constexpr const char* empty_volume_prefix = "empty-volume-";

/// A missing join token does not prove that there is no cluster, since the
/// Secret may have been replaced. Every pod must also report an empty volume.
/// The error says what the pod waits for.
status check_may_found(const server_pod& pod, std::uint64_t volumes,
                       const secret_data& secret);

/// `self` is the response of /v1/agent/self, requested after `health`.
status check_caught_up(const boost::json::value& health,
                       const boost::json::value& self);

enum class stop_step : std::uint8_t { stop, leave, wait };

stop_step next_stop_step(const server_pod& pod, std::uint64_t replicas,
                         const boost::json::value& health);

} // namespace praetor::http::cli
