#pragma once

// Sends the spans of slow requests to a collector by OTLP over HTTP, in
// batches, one at a time.

#include "actors/messages/atoms.hpp"
#include "actors/metrics/traces.hpp"
#include "actors/probes/http_probe.hpp"
#include "actors/runtime/loop.hpp"
#include "http/json/otlp.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include <functional>

namespace praetor::actors {

/// How often new spans are looked for.
inline constexpr span traces_flush = std::chrono::seconds(1);
/// Spans of one request to the collector: a quarter of a MiB.
inline constexpr std::size_t spans_sent_max = 512;
/// Time for its answer, as exporters of OpenTelemetry have it.
inline constexpr span collector_time_max = std::chrono::seconds(10);
/// A collector that is away, or overloaded, is asked again after this time.
inline constexpr span collector_pause = std::chrono::seconds(5);
/// The longest Retry-After that is honoured: a wrong one must not end tracing.
inline constexpr span collector_pause_max = std::chrono::hours(1);
/// What is read of its answer.
inline constexpr int collector_answer_max = 64 * 1024;

using trace_sender_actor =
    caf::typed_actor<caf::reacts_to<at::tick>,
                     /// To itself: the request has ended with this status and
                     /// output.
                     caf::reacts_to<at::report, std::string, std::string>>;

struct trace_sender_parts {
  std::shared_ptr<trace_log> from;
  http::trace_source source;
  std::shared_ptr<metrics_registry> measured;
  clock* time = nullptr;
  std::function<wall_ns()> wall_time;
  std::function<praetor::io::probe(const std::string& body,
                                   praetor::io::probe_callback)>
      start_call;
  /// The call sets this to the response's Retry-After before it ends; 0: none.
  std::shared_ptr<span> retry_after = std::make_shared<span>();
};

struct trace_sender_state {
  trace_sender_state() = default;
  static inline const char* name = "trace_sender";

  std::shared_ptr<trace_sender_parts> parts;
  praetor::io::probe running;
  std::string body;        // on its way, or to be sent again
  std::size_t spans = 0;   // in it
  bool is_failing = false; // and the log says so
};

using trace_sender_ptr = io::pinned_ptr<trace_sender_actor, trace_sender_state>;

trace_sender_actor::behavior_type
trace_sender(trace_sender_ptr self, std::shared_ptr<trace_sender_parts> parts);

/// The request to the collector that the settings name, but for its body.
praetor::io::http_probe_options
collector_request(const telemetry_settings& chosen);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::trace_sender_parts>)
