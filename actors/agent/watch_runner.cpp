#include "actors/agent/watch_runner.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "actors/messages/job_board.hpp"
#include "http/client/client.hpp"
#include "http/record_path.hpp"
#include "http/records/agent/debug_settings.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind watch_query_job{
    .name = "watch",
    .problem = "The query of a watch fails",
    .advice = "Correct the watch or its token, and reload the agent (systemctl "
              "reload praetor, or SIGHUP).",
    .grace = std::chrono::seconds(4),
    .must_recur = true};
constexpr job_kind watch_handler_job{
    .name = "watch-handler",
    .problem = "A watch handler has failed",
    .advice = "Repair the handler. It runs again at the next change or agent "
              "restart. Its output is logged at the debug level.",
    .grace = {}};
// The watch sees no changes while its handler runs.
constexpr span watch_handler_patience = std::chrono::minutes(1);

constexpr watch_timing configured_watch_timing{.poll_interval = watch_retry,
                                               .retry = watch_retry,
                                               .retry_max = watch_retry_max,
                                               .is_quadratic = true};

std::string target_of(const watch_runner_state& state) {
  auto& watch = state.parts->watch;
  auto question = state.target.question(watch.what);
  auto& query = question.query;
  if (!watch.datacenter.empty())
    query.emplace_back("dc", watch.datacenter);
  if (watch.stale)
    query.emplace_back("stale", "");
  auto target = http::encode_record_path(question.path);
  char mark = '?';
  for (auto& [name, value] : query) {
    target += mark + http::encode_query(name) + "=" + http::encode_query(value);
    mark = '&';
  }
  return state.query->blocks() ? state.query->target(target) : target;
}

void on_watch_response(watch_runner_ptr self,
                       const http::api_response& response);

void ask(watch_runner_ptr self) {
  auto& state = self->state;
  state.api.call(
      self, state.parts->open_session,
      {.target = target_of(state), .token = state.parts->watch.token},
      std::bind_front(on_watch_response, self));
}

void ask_after(watch_runner_ptr self, span pause) {
  if (pause == span{})
    return ask(self);
  self->state.timer =
      self->state.parts->time->remind(self, pause, at::tick::value);
}

void on_watch_response(watch_runner_ptr self,
                       const http::api_response& response) {
  auto& state = self->state;
  if (state.target.must_repeat(state.parts->watch.what, response))
    return ask(self);
  auto data = http::read_watch_data(state.parts->watch.what, response);
  if (!data)
    return ask_after(self, state.query->on_failure(data.failure()));
  auto hash = response.content_hash();
  auto pause = state.query->on_success(response.index, hash);
  auto input = state.changes.next(state.parts->watch.what, *data);
  if (!input)
    return ask_after(self, pause);
  state.parts->jobs->expect_report(watch_handler_job, watch_handler_patience,
                                   std::to_string(self->id()));
  state.handler = state.parts->start_handler(
      state.parts->watch,
      {hash.empty() ? std::to_string(response.index) : hash, *std::move(input)},
      [send = sender_to(self)](health::probe_result found) {
        send(at::report::value, std::move(found.status),
             std::move(found.output));
      });
}

void log_watch_failure(const std::string& type, const job_status& job) {
  log::error("agent.watch: Watch errored: type={} error=\"{}\" retry={}s", type,
             job.last_error.text, job.retry_delay / std::chrono::seconds(1));
}

// The result of an HTTP request has the form "METHOD URL: OUTCOME".
std::string after_url(const std::string& output) {
  auto end = output.find(": ");
  return end == output.npos ? output : output.substr(end + 2);
}

void on_handled(watch_runner_ptr self, const std::string& status,
                const std::string& output) {
  auto& watch = self->state.parts->watch;
  // The URL and the arguments may have secrets.
  auto shown = watch.callee ? http::debug::url_origin(watch.callee->path)
                            : watch.args.front();
  auto& jobs = *self->state.parts->jobs;
  auto instance = std::to_string(self->id());
  if (status == model::check_status::passing) {
    jobs.succeed(watch_handler_job, instance);
  } else {
    jobs.fail(watch_handler_job, shown + " (type " + watch.what.type + ")",
              instance);
    log::error(
        "agent: Failed to run watch handler: watch_handler=\"{}\" type={}",
        shown, watch.what.type);
  }
  log::debug("agent: watch handler output: watch_handler=\"{}\" "
             "output=\"{}\"",
             shown, watch.callee ? after_url(output) : output);
  ask(self);
}

void stop(watch_runner_ptr self) {
  auto& state = self->state;
  state.parts->time->cancel(state.timer);
  state.handler.cancel();
  state.parts->jobs->succeed(watch_handler_job, std::to_string(self->id()));
  self->quit();
}

} // namespace

watch_runner_actor::behavior_type
watch_runner(watch_runner_ptr self, std::shared_ptr<watch_runner_parts> parts) {
  auto& type = parts->watch.what.type;
  self->state.query.emplace(
      "watch-" + type, configured_watch_timing,
      parts->jobs->reporter(*parts->time, watch_query_job,
                            std::bind_front(log_watch_failure, type)));
  self->state.parts = std::move(parts);
  self->send(self, at::tick::value);
  return {
      [=](at::report, const std::string& status, const std::string& output) {
        on_handled(self, status, output);
      },
      [=](at::tick) { ask(self); },
      [=](at::stop) { stop(self); },
  };
}

} // namespace praetor::actors
