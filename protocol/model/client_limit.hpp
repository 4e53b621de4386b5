#pragma once

// A rate limit that an operator has set for one token or host.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <string>
#include <string_view>

namespace praetor::model {

/// Limits are a remedy for incidents, and every usage report lists them all.
inline constexpr std::size_t client_limits_max = 256;
/// No server handles more requests per second.
inline constexpr std::uint64_t client_rate_max = 1'000'000;
/// The length of a DNS name.
inline constexpr std::size_t client_name_bytes_max = 255;

/// An ID is one of these, followed by an accessor ID, or by an IP address or a
/// node name in lower case.
inline constexpr std::string_view token_limit_prefix = "token/";
inline constexpr std::string_view host_limit_prefix = "host/";

struct client_limit {
  std::string id;
  std::uint64_t rate = 0; // requests per second on each server
  span ttl{};
  wall_ns expires = 0; // by the cluster's clock (protocol/raft/ttl_clock.hpp)
  modify_index created = 0;
  modify_index modified = 0;
};

/// Sets a limit until `ttl` after `asked_at`. A `ttl` of zero lifts it.
struct client_limit_set {
  std::string id;
  std::uint64_t rate = 0;
  span ttl{};
  wall_ns asked_at = 0; // set by the leader
  bool operator==(const client_limit_set&) const = default;
};

} // namespace praetor::model
