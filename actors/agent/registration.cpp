// Adds and removes services, including those of the configuration files at the
// start and after a reload.

#include "actors/acl/tokens_file.hpp"
#include "actors/agent/copy_limits.hpp"
#include "actors/agent/mesh/authority.hpp"
#include "actors/agent/sidecar.hpp"
#include "actors/base/log_line.hpp"
#include "http/records/mesh/proxies.hpp"
#include "protocol/model/local_definitions.hpp"

namespace praetor::actors {

void apply_reloaded_config(agent_ptr self) {
  auto& context = *self->state.context;
  auto current = context.current_config();
  auto previous = std::exchange(self->state.applied_config, current);
  if (previous == current)
    return;
  context.tokens->set(
      reload_tokens(*context.tokens->now(), *previous, *current));
  self->state.core.set_tokens(tokens_of(context));
  bootstrap_mesh(self, context);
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

http::rendered_ptr
refuse_registration(agent_state& state,
                    const http::agent::register_service& call,
                    const std::optional<std::string>& token,
                    std::optional<model::service_definition>& sidecar) {
  using http::error_reply;
  const auto& definition = call.definition;
  if (auto fault = model::fault_of(definition); !fault.empty())
    return error_reply(400, fault);
  if (auto fault = http::proxy_fault(definition.service); !fault.empty())
    return error_reply(400, fault);
  for (const auto& check : definition.checks)
    if (auto fault = check_fault(check); !fault.empty())
      return error_reply(400, fault);
  // The core checks this as well, but the sidecar would be registered by then.
  if (auto ok = state.local.scripts.check(definition, false); !ok)
    return error_reply(500, ok.failure().text);
  auto derived = sidecar_of(state, definition);
  if (!derived)
    return error_reply(derived.failure().code == errc::bad_input ? 400 : 500,
                       derived.failure().text);
  sidecar = *std::move(derived);
  auto fits = check_local_copies(state.local, definition, call.replace_checks);
  if (fits && sidecar)
    fits = check_local_copies(state.local, *sidecar, true);
  if (!fits)
    return error_reply(413, fits.failure().text);
  auto admit = [&](model::service_definition charged) {
    charged.token = token.value_or(charged.token);
    return state.memory.admit(charged);
  };
  fits = admit(definition);
  if (fits && sidecar)
    fits = admit(*sidecar);
  return fits ? nullptr : error_reply(429, fits.failure().text);
}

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
  auto& warnings = state.file_warnings;
  warnings.clear();
  auto services = with_sidecars(state.context->config(), state.local,
                                wanted.services, warnings);
  std::ranges::move(
      state.core.set_definitions(std::move(services), wanted.checks),
      std::back_inserter(warnings));
  for (const auto& warning : dns_name_warnings(state.local))
    log::warn("agent: {}", warning);
  // What was kept must be here before the first comparison with the
  // catalogue, which would otherwise lose it.
  state.core.restore(wanted.kept, {check_fault, http::stored_proxy_fault},
                     state.context->wall_ms());
  state.memory.update_all();
  follow_containers(self, wanted.kept.has_rebooted);
  state.has_compared_files = false;
  state.core.compare();
  on_change(self);
  if (!state.first_probes)
    state.first_probes.emplace();
  return state.warnings.empty();
}

} // namespace praetor::actors
