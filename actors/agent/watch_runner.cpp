#include "actors/agent/watch_runner.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "http/client/client.hpp"
#include "http/json/format.hpp"
#include "http/json/read.hpp"
#include "http/record_path.hpp"
#include "http/records/agent/debug_settings.hpp"

#include <boost/json.hpp>
namespace praetor::actors {

namespace json = boost::json;

namespace {

// A local service has no Raft index. Its content hash takes the index's place.
bool blocks_on_hash(const http::watch_query& watch) {
  return watch.type == "agent_service";
}

std::string target_of(const watch_runner_state& state) {
  auto& watch = state.parts->watch;
  auto question = http::question_of(watch.what);
  auto& query = question.query;
  if (!watch.datacenter.empty())
    query.emplace_back("dc", watch.datacenter);
  if (watch.stale)
    query.emplace_back("stale", "");
  if (!state.index.empty())
    query.emplace_back(blocks_on_hash(watch.what) ? "hash" : "index",
                       state.index);
  auto target = http::encode_record_path(question.path);
  char mark = '?';
  for (auto& [name, value] : query) {
    target += mark + http::client::escape_query(name) + "=" +
              http::client::escape_query(value);
    mark = '&';
  }
  return target;
}

// Whatever pause there was is over.
void ask(watch_runner_ptr self) {
  auto& state = self->state;
  state.parts->time->cancel(state.timer);
  ++state.number;
  state.api.get(target_of(state), state.parts->watch.token);
}

void ask_after(watch_runner_ptr self, span pause) {
  auto& state = self->state;
  state.timer =
      state.parts->time->remind(self, pause, at::tick::value, ++state.number);
}

// The next question is for the data as it is: what failed may have been the
// index.
void on_watch_failure(watch_runner_ptr self, const std::string& why) {
  auto& state = self->state;
  auto count = static_cast<span::rep>(++state.failures);
  auto pause = count > 6 ? watch_retry_max : watch_retry * (count * count);
  pause = std::min<span>(pause, watch_retry_max);
  state.index.clear();
  log::error("agent.watch: Watch errored: type={} error=\"{}\" retry={}s",
             state.parts->watch.what.type, why,
             std::chrono::duration_cast<std::chrono::seconds>(pause).count());
  ask_after(self, pause);
}

void run_handler(watch_runner_ptr self) {
  auto& state = self->state;
  state.handler = state.parts->start_handler(
      state.parts->watch, {state.index, *state.data},
      [send = sender_to(self)](health::probe_result found) {
        send(at::report::value, std::move(found.status),
             std::move(found.output));
      });
}

void on_answer(watch_runner_ptr self, const own_api::answer& got) {
  auto& state = self->state;
  auto& what = state.parts->watch.what;
  bool is_absent = got.status == 404 && http::asks_for_keys(what);
  if (got.status != 200 && !is_absent)
    return on_watch_failure(
        self, "Unexpected response code: " + std::to_string(got.status) + " (" +
                  got.body + ")");
  json::value data;
  if (!is_absent) {
    // http::parse_json has a size limit that a large key prefix may exceed.
    json::error_code error;
    json::parse_options options;
    options.max_depth = http::json_depth_max;
    auto parsed = json::parse(got.body, error, {}, options);
    if (error)
      return on_watch_failure(self, "invalid JSON: " + error.message());
    data = http::data_of(what, parsed);
  }
  state.failures = 0;
  state.index = blocks_on_hash(what) ? got.hash : got.index;
  auto text = http::compact(data);
  // The index moves for other data too; only a change is worth a run.
  // An answer without an index would come at once again.
  bool waits = !state.index.empty() && state.index != "0";
  if (state.data && *state.data == text)
    return waits ? ask(self) : ask_after(self, watch_retry);
  state.data = std::move(text);
  run_handler(self);
}

void on_bytes(watch_runner_ptr self, const received_bytes& given) {
  auto& api = self->state.api;
  if (!api.is_open())
    return;
  if (api.arrived() + given.bytes->size() > watch_answer_bytes_max) {
    api.drop();
    return on_watch_failure(self, "the response exceeds the limit of " +
                                      std::to_string(watch_answer_bytes_max) +
                                      " bytes");
  }
  if (auto got = api.take(given))
    on_answer(self, *got);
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
  if (status != model::check_status::passing)
    log::error(
        "agent: Failed to run watch handler: watch_handler=\"{}\" type={}",
        shown, watch.what.type);
  log::debug("agent: watch handler output: watch_handler=\"{}\" "
             "output=\"{}\"",
             shown, watch.callee ? after_url(output) : output);
  ask(self);
}

void on_session_end(watch_runner_ptr self) {
  auto& api = self->state.api;
  if (!api.is_open())
    return; // it was we who dropped it
  api.forget();
  on_watch_failure(self, "EOF");
}

void stop(watch_runner_ptr self) {
  auto& state = self->state;
  state.parts->time->cancel(state.timer);
  state.handler.cancel();
  state.api.drop();
  self->quit();
}

} // namespace

watch_runner_actor::behavior_type
watch_runner(watch_runner_ptr self, std::shared_ptr<watch_runner_parts> parts) {
  self->state.parts = std::move(parts);
  self->state.api = own_api(self->state.parts->open_session,
                            caf::actor_cast<caf::weak_actor_ptr>(self), 0);
  self->send(self, at::tick::value, self->state.number);
  return {
      [=](at::received, std::uint64_t, const received_bytes& given) {
        on_bytes(self, given);
      },
      [=](at::closed, std::uint64_t) { on_session_end(self); },
      [=](at::report, const std::string& status, const std::string& output) {
        on_handled(self, status, output);
      },
      [=](at::tick, std::uint64_t number) {
        if (number == self->state.number)
          ask(self);
      },
      [=](at::stop) { stop(self); },
  };
}

} // namespace praetor::actors
