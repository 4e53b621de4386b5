#pragma once

#include "actors/agent/listener_watch.hpp"
#include "actors/base/client_memory.hpp"
#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/probes/probe.hpp"
#include "actors/runtime/caf/small_actor.hpp"
#include "protocol/health/probe_schedule.hpp"
#include "protocol/model/packed_definition.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::health::probe_result)

namespace praetor::actors {

using health_checker_actor = caf::typed_actor<
    /// Timer: a probe may be due.
    caf::reacts_to<at::probe>,
    /// The result of the probe with this number. Local.
    caf::reacts_to<at::report, std::uint32_t, health::probe_result>,
    /// Probe again after an outage, and report even an unchanged status.
    caf::reacts_to<at::check>,
    /// Whether the target has a listener now.
    caf::reacts_to<at::watch, bool>,
    /// A client's update of a TTL check: status and output. Answers those that
    /// the check has now.
    caf::replies_to<at::update, std::string, std::string>::with<std::string,
                                                                std::string>,
    /// A numbered timer: the TTL has run out, or a deregistration is due.
    caf::reacts_to<at::tick, std::uint64_t>, caf::reacts_to<at::stop>>;

/// Starts one probe of the kind that the wish names. Where the sockets are;
/// tests hand in their own.
using probe_starter = std::function<praetor::io::probe(
    const model::check_definition&, const health::settings&,
    praetor::io::probe_callback)>;

/// What all checkers of an agent have in common.
struct checker_means {
  agent_actor agent;
  clock* time = nullptr;
  probe_starter start_probe;
  health::limits most;
  memory_ledger* memory = &client_memory();
  std::shared_ptr<listener_watch> listeners = {}; // may be null
};

/// What a checker begins with.
struct health_checker_parts {
  std::shared_ptr<const checker_means> means;
  model::packed_definition definition;
  std::string status = {}; // what is known of it so far
  std::string output = {};
  std::uint64_t seed = 1;
  std::optional<span> ttl_left = {}; // default: the whole TTL
  /// Set for a check without a result: the number of the agent's checks.
  std::optional<std::size_t> prompt_among = {};
  client_id client{};
  bool probes_at_once = false;
  bool is_from_files = false;
};

struct health_checker_state;
using health_checker_ptr =
    io::small_ptr<health_checker_actor, health_checker_state>;

/// One check: probes when it is time and tells the agent what changed.
struct health_checker_state {
  static health_checker_actor::behavior_type handlers(health_checker_ptr self);

  std::shared_ptr<const checker_means> means;
  std::optional<model::packed_definition> definition;
  std::optional<health::check> check; // decides
  health::probe_schedule schedule;
  health::tcp_addresses watched;
  praetor::io::probe probe;
  client_id client{};
  memory_charge charge; // of the running probe
  /// What the running probe has buffered, or the postponed one before it.
  std::size_t buffered_bytes = 0;
  bool has_turn = false;
  std::uint32_t probe_number = 0;
  std::uint64_t deadline = 0; // number of the newest TTL timer
  timer_id timer;
  timer_id deadline_timer;
};

/// Begins one: spawn it by `io::spawn_small`.
void health_checker(health_checker_ptr self, const health_checker_parts& parts);

} // namespace praetor::actors
