#pragma once

// What the Docker engine reports about containers.

#include "protocol/base/wall_time.hpp"
#include "protocol/model/records.hpp"

#include <memory>

namespace praetor::docker {

/// Only labels and variables with this prefix are read.
inline constexpr std::string_view label_prefix = "SERVICE_";

// The numbers of Linux, which the engine's events use.
inline constexpr int kill_signal = 9;
inline constexpr int term_signal = 15;
inline constexpr int signal_max = 64;

struct exposed_port {
  int number = 0;
  std::string protocol = "tcp";
  std::vector<model::service_address> published = {};
  bool operator==(const exposed_port&) const = default;
};

enum class health_state : std::uint8_t { none, starting, healthy, unhealthy };

struct container {
  std::string name;
  std::string started_at;  // tells the runs of one container apart
  bool is_running = false; // and neither paused nor waiting for a restart
  health_state health = health_state::none;
  span health_interval = std::chrono::seconds(30);
  int stop_signal = term_signal;
  bool uses_host_network = false;
  std::string address;
  std::vector<exposed_port> ports;
  model::string_map variables; // the keys of both lack `label_prefix`
  model::string_map labels;
  bool operator==(const container&) const = default;
};

struct event {
  enum class kind : std::uint8_t { started, signaled, exited, changed };
  kind what = kind::changed;
  std::string container_id;
  int signal = 0;
  wall_ns time = 0; // by the engine's clock; 0 if unknown
  bool operator==(const event&) const = default;
};

using container_map = std::map<std::string, std::shared_ptr<const container>>;

/// The containers that can serve requests.
struct snapshot {
  /// By ID. Null if the container has not been inspected yet.
  container_map containers;
  /// False until the first listing: a missing container may be running.
  bool is_complete = false;
  /// Those that still run after their stop signal, and must not serve.
  container_map stopping = {};
  bool operator==(const snapshot&) const = default;
};

} // namespace praetor::docker
