#pragma once

// What carries the connections of `connect proxy`. It has sockets and loops, so
// actors/ implements it; the command only keeps it told.

#include "http/cli/call.hpp"
#include "http/xds/tunnels.hpp"

namespace praetor::http::cli {

class proxy_engine {
public:
  virtual ~proxy_engine() = default;
  /// Its addresses are numeric. The error names a port that cannot be opened;
  /// the rest of the plan holds all the same.
  virtual status apply(const xds::tunnel_plan& plan) = 0;
  /// Writes to the proxy's log. Any thread.
  virtual void warn(const std::string& line) = 0;
};

struct proxy_source {
  std::string id;                  // of its registration at the agent
  boost::json::value registration; // without an id: made of the flags
  /// Called every few seconds once the proxy listens.
  std::function<status()> heartbeat;
};

/// Follows the agent until the process is told to stop. Fails only if the proxy
/// cannot begin: later it goes on with what it knows.
status run_proxy(const client::client& api, const proxy_source& from,
                 proxy_engine& engine);

} // namespace praetor::http::cli
