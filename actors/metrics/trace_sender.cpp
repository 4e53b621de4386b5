#include "actors/metrics/trace_sender.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "actors/messages/job_board.hpp"
#include "protocol/base/ascii.hpp"

#include <charconv>

namespace praetor::actors {
namespace {

constexpr job_kind trace_export_job{
    .name = "trace-export",
    .problem = "Failed to export traces",
    .advice =
        "Start the collector, or correct its address and restart the agent.",
    .expiry = std::chrono::minutes(5),
    .must_recur = true};

constexpr const char* traces_path = "/v1/traces";

void send_next(trace_sender_ptr self) {
  auto& state = self->state;
  auto& parts = *state.parts;
  if (state.body.empty()) {
    auto batch = parts.from->take(spans_sent_max);
    if (batch.empty())
      return (void)parts.time->remind(self, traces_flush, at::tick::value);
    auto start =
        parts.wall_time() - parts.time->now().time_since_epoch().count();
    state.body = http::render_traces(parts.source, batch, start);
    state.spans = batch.size();
  }
  state.running = parts.start_call(state.body, [send = sender_to(self)](
                                                   health::probe_result found) {
    send(at::report::value, std::move(found.status), std::move(found.output));
  });
}

// One line for each time that it begins, not for each request.
void note_failure(trace_sender_ptr self, const std::string& why) {
  process_jobs().fail(trace_export_job, why);
  if (!std::exchange(self->state.is_failing, true))
    log::warn("agent: failed to export traces: {}", why);
}

void settle(trace_sender_ptr self, std::size_t dropped) {
  auto& state = self->state;
  auto& parts = *state.parts;
  auto now = parts.time->now();
  PRAETOR_ASSERT(dropped <= state.spans);
  if (dropped < state.spans)
    parts.measured->count(spans_sent_counter, now, state.spans - dropped);
  if (dropped > 0)
    parts.from->drop(dropped, now);
  state.body.clear();
  state.spans = 0;
  send_next(self);
}

// The statuses after which OTLP has a request sent again; 0: no answer.
bool is_temporary(int status) {
  return status == 0 || status == 429 || (status >= 502 && status <= 504);
}

void on_answer(trace_sender_ptr self, const std::string& status_text,
               const std::string& output) {
  auto& state = self->state;
  auto& parts = *state.parts;
  auto retry_after = std::exchange(*parts.retry_after, {});
  int status = 0;
  std::from_chars(status_text.data(), status_text.data() + status_text.size(),
                  status);
  if (status >= 200 && status < 300) {
    auto receipt = http::read_receipt(output);
    if (receipt.refused == 0)
      process_jobs().succeed(trace_export_job);
    if (receipt.refused > 0)
      note_failure(self, "the collector rejected some spans: " + receipt.why);
    else if (std::exchange(state.is_failing, false))
      log::info("agent: exporting traces works again");
    return settle(self, std::min<std::uint64_t>(receipt.refused, state.spans));
  }
  note_failure(self, status == 0 ? output
                                 : "the collector responded with status " +
                                       std::to_string(status));
  if (!is_temporary(status))
    return settle(self, state.spans);
  auto pause = retry_after > span{} ? std::min(retry_after, collector_pause_max)
                                    : collector_pause;
  parts.time->remind(self, pause, at::tick::value);
}

} // namespace

trace_sender_actor::behavior_type
trace_sender(trace_sender_ptr self, std::shared_ptr<trace_sender_parts> parts) {
  PRAETOR_ASSERT(parts && parts->from && parts->measured && parts->time);
  PRAETOR_ASSERT(parts->wall_time && parts->start_call);
  self->state.parts = std::move(parts);
  self->send(self, at::tick::value);
  return {
      [=](at::tick) { send_next(self); },
      [=](at::report, const std::string& status, const std::string& output) {
        on_answer(self, status, output);
      },
  };
}

praetor::io::http_probe_options
collector_request(const telemetry_settings& chosen) {
  praetor::io::http_probe_options how;
  how.url = chosen.otlp_endpoint;
  if (!chosen.otlp_endpoint_is_exact) {
    while (how.url.ends_with('/'))
      how.url.pop_back();
    if (!how.url.ends_with(traces_path))
      how.url += traces_path;
  }
  how.method = "POST";
  for (auto& [name, value] : chosen.otlp_headers)
    if (!equals_ignoring_case(name, "Content-Type"))
      how.headers[name] = {value};
  how.headers["Content-Type"] = {"application/json"};
  how.is_call = true;
  how.follows_redirects = false;
  how.timeout = collector_time_max;
  how.output_max_size = collector_answer_max;
  return how;
}

} // namespace praetor::actors
