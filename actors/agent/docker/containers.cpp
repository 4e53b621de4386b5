// Registers the services of containers. This runs in the agent's actor, so that
// no API request comes between the check for a conflict and the registration.

#include "actors/acl/agent_access.hpp"
#include "actors/agent/agent.hpp"
#include "actors/agent/docker/watcher.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/runtime/blocking_worker.hpp"
#include "http/routes/registration.hpp"
#include "protocol/docker/reconciler.hpp"
#include "protocol/health/wording.hpp"
#include "storage/disk/framed_file.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors {

struct container_registry {
  docker_watcher_actor watcher;
  docker::snapshot engine;
  docker::reconciler reconciler;
  docker::service_changes reported; // only its problems, warnings and stops
  docker::saved_state saved;
  blocking_worker writer;
  bool is_saving = false;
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

constexpr job_kind docker_labels_job{
    .name = "docker-labels",
    .problem = "A container's check has no effect",
    .advice = "Keep one kind of SERVICE_CHECK_* for each port. A HEALTHCHECK "
              "can be a second check."};

constexpr job_kind docker_stop_job{
    .name = "docker-stop",
    .problem = "A container still runs long after its stop signal",
    .advice = "Unless it is draining, end it with docker kill, or register it "
              "again with docker restart.",
    .grace = std::chrono::minutes(2)};

constexpr const char* containers_file = "docker-containers";
constexpr std::uint32_t containers_magic = 0x43445250; // "PRDC"
constexpr std::size_t containers_file_bytes_max = 64U << 20;

// While nothing changes, a comparison can only find what the API has changed.
constexpr unsigned idle_comparison_ticks = 10;

status register_container(agent_state& state,
                          const docker::registration& wanted,
                          const std::string& token) {
  const auto& definition = wanted.definition;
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
  auto added = add_service(state, definition, false);
  if (!added || !wanted.maintenance_reason)
    return added;
  // With the same token, both reach the catalog in one command.
  auto check = model::maintenance_check(definition.service.id,
                                        *wanted.maintenance_reason);
  check.token = definition.token;
  return state.core.add_check(std::move(check),
                              model::check_status::maintenance);
}

void report_containers(agent_state& state, docker::service_changes changes) {
  auto& jobs = state.context->published->jobs;
  auto report = [&](const job_kind& job,
                    model::string_map docker::service_changes::*list,
                    const char* message) {
    auto& reported = state.containers->reported.*list;
    for (const auto& [name, problem] : reported)
      if (!(changes.*list).contains(name))
        jobs.succeed(job, name);
    for (const auto& [name, problem] : changes.*list) {
      jobs.fail(job, fmt::format("{}: {}", name, problem), name);
      if (message != nullptr && reported[name] != problem)
        log::warn("agent: {}: container={} error={}", message, name,
                  health::quote(problem));
    }
    reported = std::move(changes.*list);
  };
  report(docker_services_job, &docker::service_changes::problems,
         "failed to register container");
  report(docker_labels_job, &docker::service_changes::warnings,
         "ignoring a check of a container");
  report(docker_stop_job, &docker::service_changes::stops, nullptr);
}

result<docker::saved_state> load_containers(const agent_config& config) {
  if (config.dev_mode)
    return docker::saved_state();
  auto bytes = storage::posix_disk().read_all(
      config.data_dir + "/" + containers_file, containers_file_bytes_max);
  if (!bytes && bytes.failure().code == errc::not_found)
    return docker::saved_state();
  auto content =
      bytes ? storage::unframe(containers_magic, *bytes) : bytes.failure();
  return content ? docker::decode_saved_state(*content) : content.failure();
}

// The next comparison repeats a write that has failed.
void save_containers(agent_ptr self) {
  const auto registry = self->state.containers;
  const auto& config = self->state.context->config();
  if (!registry || config.dev_mode ||
      registry->saved == registry->reconciler.saved() ||
      std::exchange(registry->is_saving, true))
    return;
  registry->writer.run<docker::saved_state>(
      self,
      [content = registry->reconciler.saved(),
       directory = config.data_dir]() -> result<docker::saved_state> {
        storage::posix_disk disk;
        if (auto ok = storage::replace_file(
                disk, directory, containers_file,
                storage::frame(containers_magic, docker::encode(content)));
            !ok)
          return ok.failure();
        return content;
      },
      [self, registry](const result<docker::saved_state>& written) {
        registry->is_saving = false;
        process_jobs().report(data_dir_job, written, containers_file);
        if (!written)
          return;
        registry->saved = *written;
        save_containers(self);
      });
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
  save_containers(self);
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
  for (const auto& wanted : changes.registrations)
    if (auto added = register_container(state, wanted, token); !added)
      changes.problems[wanted.container_name] = added.failure().text;
    else
      log::info("agent: registered container: container={} service={}",
                wanted.container_name,
                health::quote(wanted.definition.service.id));
  if (!changes.registrations.empty())
    on_change(self);
  report_containers(state, std::move(changes));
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

void remove_all_containers(agent_ptr self, docker::reconciler& reconciler) {
  const auto changes = reconciler.compare({{}, true}, {}, self->state.local);
  for (const auto& id : changes.removals)
    retire(self, id);
}

} // namespace

void stop_following_containers(agent_ptr self) {
  if (auto registry = std::exchange(self->state.containers, nullptr)) {
    self->send(registry->watcher, at::stop::value);
    for (const auto& job :
         {docker_services_job, docker_labels_job, docker_stop_job})
      self->state.context->published->jobs.forget(job);
  }
}

void follow_containers(agent_ptr self, bool has_rebooted) {
  auto& state = self->state;
  if (!state.context->current_config()->docker.registers) {
    stop_following_containers(self);
    // Nothing would remove these services when their containers stop.
    docker::reconciler unsaved;
    remove_all_containers(self, unsaved);
  } else if (state.containers) {
    state.containers->idle_ticks = 0;
  } else if (!state.is_stopping && state.context->loop) {
    state.containers = std::make_shared<container_registry>();
    auto& registry = *state.containers;
    if (auto saved = load_containers(state.context->config()))
      registry.saved = *std::move(saved);
    else
      log::warn("agent: failed to load {}, ignoring it: error={}",
                containers_file, health::quote(saved.failure().text));
    registry.reconciler = docker::reconciler(registry.saved);
    // No container outlives its host, and the engine may start much later.
    if (has_rebooted) {
      remove_all_containers(self, registry.reconciler);
      save_containers(self);
    }
    registry.watcher = spawn_docker_watcher(self->system(), state.context,
                                            registry.saved.stopping);
    watch_containers(self);
  }
}

} // namespace praetor::actors
