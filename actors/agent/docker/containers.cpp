// Registers the services of containers. This runs in the agent's actor, so that
// no API request comes between the check for a conflict and the registration.

#include "actors/acl/agent_access.hpp"
#include "actors/agent/agent.hpp"
#include "actors/agent/docker/watcher.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "http/routes/registration.hpp"
#include "protocol/docker/reconciler.hpp"
#include "protocol/health/wording.hpp"

namespace praetor::actors {

struct container_registry {
  docker_watcher_actor watcher;
  docker::snapshot engine;
  docker::reconciler reconciler;
  model::string_map problems; // as last reported, by container name
  bool is_resolving_token = false;
  unsigned idle_ticks = 0; // since the last change, reload or retry
};

namespace {

constexpr job_kind docker_services_job{
    .name = "docker-services",
    .problem = "Failed to register a container",
    .advice = "Correct the container's SERVICE_* labels and ports, or set "
              "SERVICE_IGNORE. With ACLs, docker.token needs service:write for "
              "the service."};

// While nothing changes, a comparison can only find what the API has changed.
constexpr unsigned idle_comparison_ticks = 10;

status register_container(agent_state& state,
                          const model::service_definition& definition,
                          const std::string& token) {
  const http::agent::register_service call{definition, false};
  auto refusal = http::routes::refuse_invalid_service(definition);
  if (auto* access = state.context->access; access && !refusal) {
    auto newest = state.context->published->state.newest();
    auto rights = access->rights_here(token, *newest);
    if (!rights)
      return rights.failure();
    refusal = refuse(**rights, call, state.local);
  }
  std::optional<model::service_definition> sidecar; // labels define none
  if (!refusal)
    refusal = refuse_registration(state, call, definition.token, sidecar);
  if (refusal)
    return bad_input(*refusal->body);
  return add_service(state, definition, false);
}

void report_containers(agent_state& state, model::string_map problems) {
  auto& jobs = state.context->published->jobs;
  auto& reported = state.containers->problems;
  for (const auto& [name, problem] : reported)
    if (!problems.contains(name))
      jobs.succeed(docker_services_job, name);
  for (const auto& [name, problem] : problems) {
    jobs.fail(docker_services_job, fmt::format("{}: {}", name, problem), name);
    if (reported[name] != problem)
      log::warn("agent: failed to register container: container={} error={}",
                name, health::quote(problem));
  }
  reported = std::move(problems);
}

// The output of a HEALTHCHECK stays in the engine, as it may include secrets.
void update_healthcheck(agent_ptr self, const std::string& id,
                        const std::string& status) {
  const bool is_passing = status == model::check_status::passing;
  // The next comparison repeats an update that has failed.
  request(self, caf::actor_cast<agent_actor>(self->ctrl()), at::call::value,
          http::agent_action{http::agent::update_check{
              id, status, is_passing ? "healthy" : "unhealthy"}})
      .then([](const http::rendered_ptr&) {}, [](caf::error&) {});
}

// Only registrations need the token: a dead container leaves without it.
void sync_containers(agent_ptr self, bool has_resolved_token = false) {
  auto& state = self->state;
  const auto& context = *state.context;
  const auto registry = state.containers;
  const auto settings = context.current_config()->docker;
  auto changes = registry->reconciler.compare(
      registry->engine,
      {state.node.name, state.node.address, settings.use_container_address,
       settings.token},
      state.local);
  if (!changes.registrations.empty() || !changes.statuses.empty() ||
      !changes.problems.empty())
    registry->idle_ticks = 0;
  for (const auto& id : changes.removals)
    retire(self, id);
  if (!changes.removals.empty())
    on_change(self);
  for (const auto& [id, interval] : changes.health_intervals)
    state.holds.set_test_interval(id, interval);
  for (const auto& [id, status] : changes.statuses)
    update_healthcheck(self, id, status);
  const auto token =
      settings.token.empty() ? tokens_of(context).user : settings.token;
  if (!changes.registrations.empty() && !has_resolved_token) {
    if (!std::exchange(registry->is_resolving_token, true))
      ask_rights(self, {context.access, context.cluster, context.datacenters},
                 token, [self, registry] {
                   registry->is_resolving_token = false;
                   if (self->state.containers == registry)
                     sync_containers(self, true);
                 });
    return;
  }
  for (const auto& [name, definition] : changes.registrations)
    if (auto added = register_container(state, definition, token); !added)
      changes.problems[name] = added.failure().text;
    else
      log::info("agent: registered container: container={} service={}", name,
                health::quote(definition.service.id));
  if (!changes.registrations.empty())
    on_change(self);
  report_containers(state, std::move(changes.problems));
}

void watch_containers(agent_ptr self) {
  const auto registry = self->state.containers;
  request(self, registry->watcher, at::watch::value)
      .then(
          [self, registry](const docker::snapshot& engine) {
            if (self->state.containers != registry)
              return;
            const bool is_new =
                std::exchange(registry->engine, engine) != engine;
            registry->idle_ticks = is_new ? 0 : registry->idle_ticks + 1;
            if (is_new || registry->idle_ticks % idle_comparison_ticks == 1)
              sync_containers(self);
            watch_containers(self);
          },
          [](caf::error&) {}); // the watcher exits only when it is stopped
}

} // namespace

void stop_following_containers(agent_ptr self) {
  if (auto registry = std::exchange(self->state.containers, nullptr)) {
    self->send(registry->watcher, at::stop::value);
    self->state.context->published->jobs.forget(docker_services_job);
  }
}

void follow_containers(agent_ptr self) {
  auto& state = self->state;
  if (!state.context->current_config()->docker.registers) {
    stop_following_containers(self);
    // Nothing would remove these services when their containers stop.
    auto changes = docker::reconciler().compare({{}, true}, {}, state.local);
    for (const auto& id : changes.removals)
      retire(self, id);
  } else if (state.containers) {
    state.containers->idle_ticks = 0;
  } else if (!state.is_stopping && state.context->loop) {
    state.containers = std::make_shared<container_registry>();
    state.containers->watcher =
        spawn_docker_watcher(self->system(), state.context);
    watch_containers(self);
  }
}

} // namespace praetor::actors
