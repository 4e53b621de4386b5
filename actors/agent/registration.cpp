// Adds and removes services, including those of the configuration files at the
// start and after a reload.

#include "actors/acl/tokens_file.hpp"
#include "actors/agent/mesh/authority.hpp"
#include "actors/agent/sidecar.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "http/records/mesh/proxies.hpp"

namespace praetor::actors {

constexpr job_kind definitions_job{
    .name = "definitions",
    .problem = "Failed to register the configured services and checks",
    .advice = "Correct the definition, and reload the agent (systemctl reload "
              "praetor, or SIGHUP).",
    .level = health::severity::error,
    .grace = {}};

std::vector<std::string> apply_reloaded_config(agent_ptr self) {
  auto& context = *self->state.context;
  auto current = context.current_config();
  auto previous = std::exchange(self->state.applied_config, current);
  if (previous == current)
    return {};
  std::vector<std::string> overridden;
  context.tokens->set(
      reload_tokens(*context.tokens->now(), *previous, *current, overridden));
  self->state.core.set_tokens(tokens_of(context));
  bootstrap_mesh(self, context);
  return overridden;
}

void retire(agent_ptr self, const std::string& service) {
  if (self->state.core.remove_service(service))
    log::info("agent: deregistered service: service={}", service);
  self->state.memory.update_service(service);
}

namespace {

// A process that starts again registers before its next probe can pass. Its
// checker continues, and would deregister it for the time that it was down.
void postpone_deregistration(agent_state& state, const std::string& id) {
  span delay{};
  for (const auto* check : state.local.checks_of(id))
    if (check->has_result && check->definition.kind() != "ttl" &&
        check->record.status == model::check_status::critical)
      if (auto after = check->definition.open().deregister_after;
          after > span{})
        delay = std::clamp(std::max(delay, after), health::deregister_after_min,
                           health::wait_max);
  if (delay == span{})
    return;
  const auto now = state.context->time->now();
  std::erase_if(state.pauses, [&](const auto& entry) {
    return !state.local.services.contains(entry.first);
  });
  state.pauses[id].ends = std::max(state.pauses[id].ends, now + delay);
}

} // namespace

status add_service(agent_state& state, model::service_definition definition,
                   bool replaces_checks, agent::waiter whose) {
  const auto& service = definition.service;
  auto id = service.id.empty() ? service.name : service.id;
  auto added =
      state.core.add_service(std::move(definition), replaces_checks, whose);
  state.memory.update_service(id);
  if (added)
    postpone_deregistration(state, id);
  return added;
}

bool take_definitions(agent_ptr self, const local_definitions& wanted) {
  auto& state = self->state;
  apply_reloaded_config(self);
  if (wanted.node && *wanted.node != state.node) {
    state.node = *wanted.node;
    state.core.set_node(*wanted.node);
  }
  state.core.discard_outputs(wanted.discard_check_output);
  auto services = with_sidecars(state, wanted.services);
  status taken =
      services ? state.core.set_definitions(*std::move(services), wanted.checks)
               : services.failure();
  state.context->published->jobs.report(definitions_job, taken);
  if (!taken)
    log::error(
        "agent: failed to register the configured services and checks: {}",
        taken.failure().text);
  // What was kept must be here before the first comparison with the
  // catalogue, which would otherwise lose it.
  state.core.restore(wanted.kept, {check_fault, http::stored_proxy_fault},
                     state.context->wall_ms());
  state.memory.update_all();
  if (taken)
    state.core.compare();
  on_change(self);
  return taken.has_value();
}

} // namespace praetor::actors
