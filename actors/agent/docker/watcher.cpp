#include "actors/agent/docker/watcher.hpp"

#include "actors/agent/docker/responses.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/probes/docker_engine.hpp"
#include "actors/probes/http_probe.hpp"
#include "http/uri.hpp"
#include "protocol/docker/tracker.hpp"

#include <caf/typed_response_promise.hpp>

namespace praetor::actors {
namespace {

constexpr job_kind docker_engine_job{
    .name = "docker-engine",
    .problem = "Failed to follow the Docker engine",
    .advice = "Start the engine, and check DOCKER_HOST and that the agent's "
              "user may open the socket. Until then, the services of "
              "containers are neither added nor removed."};

using engine_callback = std::function<void(const result<std::string>& body)>;

struct docker_watcher_state {
  docker_watcher_state() = default;
  static inline const char* name = "docker_watcher";

  agent_context_ptr context;
  docker::tracker tracker;
  std::optional<praetor::io::http_prober> client;
  std::map<std::uint64_t, std::pair<praetor::io::probe, engine_callback>> calls;
  std::uint64_t next_call = 1;
  std::string version_prefix;
  std::string problem; // as last logged
  std::optional<caf::typed_response_promise<docker::snapshot>> watch;

  instant now() const { return context->time->now(); }
};

using docker_watcher_ptr =
    io::pinned_ptr<docker_watcher_actor, docker_watcher_state>;

void call_engine(docker_watcher_ptr self, const std::string& path,
                 const engine_callback& done, bool is_stream = false) {
  auto& state = self->state;
  auto* loop = state.context->loop;
  const auto number = state.next_call++;
  // The actor must not run inside a callback of libcurl.
  auto post = [loop, number, send = sender_to(self)](auto atom,
                                                     const auto&... texts) {
    loop->post([=] { send(atom, number, texts...); });
  };
  praetor::io::docker_get_options options{state.version_prefix + path};
  if (is_stream)
    options.on_line = [post](const std::string& line) {
      post(at::received::value, line);
    };
  if (!state.client)
    state.client.emplace(loop->raw());
  auto call = state.client->get_from_docker(
      std::move(options), [post](const health::probe_result& response) {
        post(at::report::value, response.status, response.output);
      });
  state.calls.try_emplace(number, std::move(call), done);
}

void disconnect_engine(docker_watcher_state& state, const error& cause) {
  state.calls.clear();
  state.version_prefix.clear();
  state.tracker.on_disconnected(cause, state.now());
}

void subscribe_to_engine(docker_watcher_ptr self,
                         const result<std::string>& prefix) {
  if (!prefix)
    return disconnect_engine(self->state, prefix.failure());
  self->state.version_prefix = *prefix;
  auto on_end = [self](const result<std::string>& rest) {
    disconnect_engine(self->state,
                      rest ? fail(errc::unavailable, "the event stream ended")
                           : named("failed to read events", rest.failure()));
  };
  const auto filter = http::encode_query(R"({"type":["container","network"]})");
  const auto since = std::chrono::milliseconds(self->state.context->wall_ms()) -
                     docker::event_replay_period;
  call_engine(
      self,
      fmt::format("/events?filters={}&since={}", filter,
                  std::max<std::int64_t>(since / std::chrono::seconds(1), 1)),
      on_end, true);
}

void send_engine_requests(docker_watcher_ptr self) {
  auto requests = self->state.tracker.take_requests(self->state.now());
  if (requests.connects)
    call_engine(self, "/version", [self](const auto& body) {
      subscribe_to_engine(
          self, body ? praetor::io::negotiate_docker_version(*body) : body);
    });
  if (requests.lists)
    call_engine(self, "/containers/json", [self](const auto& body) {
      self->state.tracker.on_listing(body ? docker::decode_listing(*body)
                                          : body.failure(),
                                     self->state.now());
    });
  for (const auto& id : requests.inspections)
    call_engine(self, "/containers/" + id + "/json", [self, id](auto& body) {
      self->state.tracker.on_inspection(
          id, body ? docker::decode_container(*body) : body.failure(),
          self->state.now());
    });
}

void advance_docker_watcher(docker_watcher_ptr self, bool is_tick = false) {
  auto& state = self->state;
  send_engine_requests(self);
  if (state.watch && (state.tracker.take_change() || is_tick)) {
    state.watch->deliver(state.tracker.serving());
    state.watch.reset();
  }
  const auto problem = state.tracker.problem();
  const bool is_new = std::exchange(state.problem, problem) != problem;
  if (problem.empty())
    return state.context->published->jobs.succeed(docker_engine_job);
  state.context->published->jobs.fail(docker_engine_job, problem);
  if (is_new)
    log::warn("agent: failed to follow the Docker engine, will retry: error={}",
              health::quote(problem));
}

void on_engine_line(docker_watcher_ptr self, std::uint64_t number,
                    const std::string& line) {
  auto& state = self->state;
  if (!state.calls.contains(number))
    return;
  if (line.empty())
    state.tracker.on_subscribed();
  else if (auto decoded = docker::decode_event(line); !decoded)
    disconnect_engine(state, named("failed to read events", decoded.failure()));
  else if (const auto& change = *decoded)
    state.tracker.on_event(*change);
  else
    return;
  advance_docker_watcher(self);
}

void on_engine_response(docker_watcher_ptr self, std::uint64_t number,
                        const std::string& status, const std::string& body) {
  auto call = self->state.calls.extract(number);
  if (!call)
    return;
  const auto& done = call.mapped().second;
  if (status == "200")
    done(body);
  else if (status == model::check_status::critical)
    done(fail(errc::unavailable, body));
  else
    done(fail(status == "404" ? errc::not_found : errc::unavailable,
              "status " + status + ": " +
                  body.substr(0, std::min(body.find('\n'),
                                          job_board::error_bytes_max))));
  advance_docker_watcher(self);
}

docker_watcher_actor::behavior_type
docker_watcher(docker_watcher_ptr self, agent_context_ptr context,
               const model::string_map& stopping) {
  self->state.tracker = docker::tracker(stopping);
  self->state.context = std::move(context);
  self->send(self, at::tick::value);
  return {
      [=](at::watch) {
        auto promise = self->make_response_promise<docker::snapshot>();
        self->state.watch = promise;
        advance_docker_watcher(self);
        return promise;
      },
      [=](at::received, std::uint64_t number, const std::string& line) {
        on_engine_line(self, number, line);
      },
      [=](at::report, std::uint64_t number, const std::string& status,
          const std::string& body) {
        on_engine_response(self, number, status, body);
      },
      [=](at::tick) {
        self->state.context->time->remind(self, docker::retry_interval,
                                          at::tick::value);
        advance_docker_watcher(self, true);
      },
      [=](at::stop) {
        auto& state = self->state;
        if (state.watch)
          state.watch->deliver(docker::snapshot());
        state.client.reset();
        state.context->published->jobs.forget(docker_engine_job);
        self->quit();
      },
  };
}

} // namespace

docker_watcher_actor spawn_docker_watcher(caf::actor_system& system,
                                          const agent_context_ptr& context,
                                          const model::string_map& stopping) {
  return io::spawn_on(system, context->loop, docker_watcher, context, stopping);
}

} // namespace praetor::actors
