#pragma once

// The order of the steps of `praetor migrate host`. One atomic step selects the
// agent that may start, so a reboot at any point starts exactly one.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace praetor::model {

enum class host_agent : std::uint8_t { consul, praetor };

inline host_agent other_agent(host_agent agent) {
  return agent == host_agent::consul ? host_agent::praetor : host_agent::consul;
}

inline std::string agent_title(host_agent agent) {
  return agent == host_agent::consul ? "Consul" : "praetor";
}

/// The worst check status by service ID. The empty ID is the node itself.
using host_health = std::map<std::string, std::string>;

bool is_worse_status(const std::string& left, const std::string& right);

/// Describes each service that is missing, or less healthy than before.
std::vector<std::string> health_regressions(const host_health& before,
                                            const host_health& now);

/// Every step can be repeated.
class host_steps {
public:
  virtual ~host_steps() = default;

  /// Records that a move is pending, and enables both units.
  virtual status prepare() = 0;
  virtual status select(host_agent agent) = 0;
  virtual status stop(host_agent agent) = 0;
  virtual status start(host_agent agent) = 0;
  virtual status await_health(host_agent agent) = 0;
  /// Fails if that side's keys and locks may not be the current ones.
  virtual status may_return_to(host_agent agent) = 0;
  /// Disables the other unit, and records that no move is pending.
  virtual status commit(host_agent agent) = 0;
};

struct host_position {
  host_agent selected = host_agent::consul;
  bool is_pending = false;
};

enum class move_result : std::uint8_t {
  unchanged,
  ready, // of a dry run
  moved,
  refused,
  returned,
  unhealthy
};

struct move_outcome {
  move_result result = move_result::refused;
  std::string cause = {};
};

/// Starts `target`, and returns to the other agent if that harms the services.
move_outcome run_host_move(host_steps& steps, host_position from,
                           host_agent target);

} // namespace praetor::model
