#pragma once

// One watch of the configuration: asks our own API and runs a handler for each
// change of what it says.

#include "actors/base/clock.hpp"
#include "actors/config/watch_definition.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/probes/probe.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/http/own_api.hpp"
#include "http/records/watch_changes.hpp"

#include <functional>
#include <memory>

namespace praetor::actors {

/// After a failure; the n-th in a row waits this long times n squared, so that
/// a server in trouble is not hammered by all watches of all agents.
inline constexpr span watch_retry = std::chrono::seconds(5);
inline constexpr span watch_retry_max = std::chrono::minutes(3);

/// Answers are small or they are no use to a script.
inline constexpr std::size_t watch_answer_bytes_max = 64 << 20;

using watch_runner_actor = caf::typed_actor<
    /// The handler has ended: status, output.
    caf::reacts_to<at::report, std::string, std::string>,
    /// Timer: send the next query.
    caf::reacts_to<at::tick>, caf::reacts_to<at::stop>>;

/// What a handler is told.
struct watch_result {
  std::string index;
  std::string data; // one line of JSON
};

struct watch_runner_parts {
  watch_definition watch;
  clock* time = nullptr;
  job_board* jobs = nullptr;
  own_api::opener open_session;
  std::function<praetor::io::probe(const watch_definition&, const watch_result&,
                                   praetor::io::probe_callback)>
      start_handler;
};

struct watch_runner_state {
  watch_runner_state() = default;
  static inline const char* name = "watch_runner";

  std::shared_ptr<watch_runner_parts> parts;
  own_api api{watch_answer_bytes_max};
  std::optional<query_watch> query;
  http::watch_target target;
  http::watch_changes changes;
  praetor::io::probe handler;
  timer_id timer;
};

using watch_runner_ptr = io::pinned_ptr<watch_runner_actor, watch_runner_state>;

watch_runner_actor::behavior_type
watch_runner(watch_runner_ptr self, std::shared_ptr<watch_runner_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::watch_runner_parts>)
