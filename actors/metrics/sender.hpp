#pragma once

#include "actors/base/shared_cell.hpp"
#include "actors/messages/atoms.hpp"
#include "actors/metrics/datagram_sender.hpp"
#include "actors/metrics/statsd.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <functional>

namespace praetor::actors {

/// How often measurements are sent (Consul's interval).
inline constexpr span metrics_flush = std::chrono::milliseconds(100);

/// Sends the node's measurements to statsd and its like.
using metrics_sender_actor = caf::typed_actor<caf::reacts_to<at::tick>>;

/// A program that collects metrics, and the format that it takes.
struct metrics_sink {
  enum class form : std::uint8_t { statsd, statsite, dogstatsd };
  form as = form::statsd;
  std::string address;
  std::function<status(const std::string& packet)> send;
};

struct metrics_sender_parts {
  std::shared_ptr<metrics_registry> from;
  statsd_naming naming;
  std::vector<metrics_sink> sinks;
  /// The source of reloaded prefix filters; may be null.
  std::shared_ptr<const shared_cell<agent_config>> live_config;
};

struct metrics_sender_state {
  metrics_sender_state() = default;
  static inline const char* name = "metrics_sender";

  std::shared_ptr<metrics_sender_parts> parts;
  std::vector<bool> is_failing; // by sink: its failure is logged already
};

using metrics_sender_ptr =
    metrics_sender_actor::stateful_pointer<metrics_sender_state>;

/// Blocks while it sends, so it is spawned detached.
metrics_sender_actor::behavior_type
metrics_sender(metrics_sender_ptr self,
               std::shared_ptr<metrics_sender_parts> parts);

/// Creates the node's metrics registry, and a sender if the configuration names
/// an address for one.
std::shared_ptr<metrics_registry> spawn_metrics(
    caf::actor_system& system,
    const std::shared_ptr<const shared_cell<agent_config>>& live_config);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::metrics_sender_parts>)
