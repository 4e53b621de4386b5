// Deregisters instances for DeregisterCriticalServiceAfter. Only the servers
// know whether MinHealthyPercent pauses that, so a client agent asks them.

#include "actors/agent/agent.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/symptoms.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/record_path.hpp"
#include "storage/state/discovery/floors.hpp"

namespace praetor::actors {
namespace {

constexpr span floor_query_interval = std::chrono::seconds(10);
// A floor lets go when the first instances recover. The others get this long.
constexpr span floor_recovery_time = std::chrono::minutes(1);

constexpr const char* floor_is_holding = "MinHealthyPercent is holding";
constexpr const char* servers_are_unavailable = "the servers are unavailable";

// Null if nothing pauses. A denial does not, because an instance whose token is
// denied could never report its recovery.
const char* pause_reason(const http::api_response& response) {
  if (response.status == 0 || response.status == 429 || response.status >= 500)
    return servers_are_unavailable;
  auto json = http::parse_json(response.body);
  return json && http::truth_of(*json, "Holding") ? floor_is_holding : nullptr;
}

// The instance may have recovered while the query was pending.
bool is_still_overdue(const agent_state& state, const std::string& id) {
  return std::ranges::any_of(state.local.checks, [&](const auto& item) {
    const model::local_check& check = item.second;
    return check.record.service_id == id &&
           check.record.status == model::check_status::critical &&
           check.definition.open().deregister_after > span{};
  });
}

void retire_or_pause(agent_ptr self, const std::string& id,
                     const char* reason) {
  auto& pauses = self->state.pauses;
  auto now = self->state.context->time->now();
  auto& pause = pauses[id];
  const bool was_paused = now < pause.ends;
  pause.next_query = now + floor_query_interval;
  if (reason != nullptr)
    pause.ends = pause.next_query + floor_recovery_time;
  if (was_paused)
    return;
  // Drops the pauses of instances that have recovered or are gone.
  std::erase_if(pauses, [&](const auto& item) {
    return std::max(item.second.next_query, item.second.ends) < now;
  });
  if (reason != nullptr) {
    log::warn(
        "agent: automatic deregistration is paused because {}: service={}",
        reason, id);
  } else if (is_still_overdue(self->state, id)) {
    symptoms::note_expired_instance(id);
    retire(self, id);
    on_change(self);
  }
}

} // namespace

void on_retire(agent_ptr self, const std::string& service) {
  auto& state = self->state;
  const auto& context = *state.context;
  auto local = state.local.services.find(service);
  if (local == state.local.services.end() ||
      context.time->now() < state.pauses[service].next_query)
    return;
  auto name = connect_target(local->second.definition.service);
  if (context.config().server) {
    auto newest = context.published->state.newest();
    auto floor = floor_of(*newest, name);
    const auto* reason = floor.is_holding() ? floor_is_holding : nullptr;
    retire_or_pause(self, service,
                    state.core.has_leader() ? reason : servers_are_unavailable);
    return;
  }
  state.pauses[service].next_query = instant::max();
  call_api(self, {context.cluster},
           {.target = "/v1/health/floor/" + http::encode_name(name),
            .token = state.core.token_of_service(service),
            .node = state.local.node,
            .ticket = state.rng.next()},
           [self, service](const http::api_response& response) {
             retire_or_pause(self, service, pause_reason(response));
           });
}

} // namespace praetor::actors
