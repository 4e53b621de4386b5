#pragma once

// Decides how many streams of catalog proxies one server takes. Servers do not
// coordinate: each rejects what exceeds its share, and clients try another.

#include "protocol/base/time.hpp"

#include <map>
#include <string>

namespace praetor::http::xds {

/// Moving fewer streams is not worth a reconnect.
inline constexpr std::size_t stream_share_min = 4;
/// A proxy that is rejected this often and this long has no other server.
inline constexpr int stream_rejections_max = 2;
inline constexpr span stream_rejection_time = std::chrono::seconds(5);
/// Longer than the backoff of Envoy and of consul-dataplane.
inline constexpr span stream_rejection_memory = std::chrono::minutes(2);
/// An election takes less time, and must not move any stream.
inline constexpr span stream_isolation_max = std::chrono::seconds(8);
inline constexpr span stream_drain_interval = std::chrono::milliseconds(250);

struct server_situation {
  std::size_t proxies = 0; // in the catalog
  std::size_t servers = 1; // in the Raft configuration
  std::size_t healthy_servers = 1;
  bool is_isolated = false; // it has no leader, or cannot follow the log
  bool is_leaving = false;
};

class stream_balance {
public:
  enum class verdict : std::uint8_t { within_share, above_share, rejected };

  void update(const server_situation& current, instant now);
  void forget_old_rejections(instant now);

  /// The number of streams that this server should have at most.
  std::size_t share() const;
  /// Whether all streams must move to other servers.
  bool is_evacuating() const { return is_evacuating_; }

  /// `streams` does not include those that were admitted above the share.
  verdict admit(const std::string& proxy, std::size_t streams, instant now);
  /// How many of the streams to close in one `stream_drain_interval`.
  std::size_t to_drain(std::size_t streams) const;

private:
  struct rejections {
    instant first;
    instant last;
    int count = 0;
  };

  server_situation situation_;
  instant isolated_since_;
  bool is_evacuating_ = false;
  std::map<std::string, rejections> rejected_; // only authorized proxies
};

} // namespace praetor::http::xds
