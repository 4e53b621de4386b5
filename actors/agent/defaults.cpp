// Merges the defaults of configuration entries into the local proxies.

#include "actors/agent/agent.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/records/mesh/central_config.hpp"
#include "http/records/mesh/decode_mesh_lists.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind proxy_defaults_job{
    .name = "proxy-defaults",
    .problem = "Failed to read the config entries for proxies",
    .advice =
        "Check that the agent token exists and can read the proxies' services.",
    .must_recur = true};

// A view of the entries that a client agent has fetched from a server.
class fetched_entry_source final : public model::entry_source {
public:
  explicit fetched_entry_source(const model::config_entry_list& entries)
      : entries_(entries) {}

  model::config_entry_ptr find(model::entry_kind kind,
                               std::string_view name) const override {
    for (auto& entry : entries_)
      if (kind_of(*entry) == kind && model::equal_folded(entry->name, name))
        return entry;
    return nullptr;
  }

  model::config_entry_list list(model::entry_kind kind) const override {
    auto matches = entries_;
    std::erase_if(matches,
                  [&](auto& entry) { return kind_of(*entry) != kind; });
    return matches;
  }

private:
  const model::config_entry_list& entries_;
};

bool needs_defaults(const agent_state& state) {
  return state.context->config().central_service_config &&
         !state.local.proxies.empty();
}

void merge_defaults(agent_ptr self, const model::entry_source& entries,
                    modify_index index) {
  bool is_merged =
      std::exchange(self->state.defaults.merged_index, index) == index;
  bool changed = false;
  for (auto& id : self->state.local.proxies) {
    auto& registration = self->state.local.services.at(id);
    if (!http::takes_defaults(registration.definition.service) ||
        (is_merged && registration.own_proxy))
      continue;
    auto service = registration.definition.service;
    if (registration.own_proxy)
      service.proxy = *registration.own_proxy;
    if (self->state.core.merge_proxy(id, http::with_defaults(service, entries)))
      changed = true;
  }
  if (!changed)
    return;
  expose_checks(self);
  wake_service_queries(self->state);
  carry_out(self);
}

void schedule_defaults_poll(agent_ptr self, span delay) {
  if (!std::exchange(self->state.defaults.is_poll_scheduled, true))
    self->state.context->time->remind(self, delay, at::defaults::value);
}

void on_config_entries(agent_ptr self, const http::api_response& response) {
  auto& defaults = self->state.defaults;
  defaults.is_query_pending = false;
  auto list = response.decode(http::read_config_entry_list);
  if (!list)
    return schedule_defaults_poll(self,
                                  defaults.watch->on_failure(list.failure()));
  defaults.watch->on_success(response.index);
  defaults.fetched_index = response.index;
  auto& entries = defaults.fetched_entries.emplace();
  for (auto& entry : list->records)
    entries.push_back(
        std::make_shared<const model::config_entry>(std::move(entry)));
  follow_defaults(self);
}

void query_config_entries(agent_ptr self) {
  constexpr watch_timing timing{.retry = std::chrono::seconds(5),
                                .retry_max = std::chrono::minutes(1)};
  auto& state = self->state;
  auto& context = *state.context;
  auto& watch = state.defaults.watch;
  if (!watch)
    watch.emplace(
        "proxy-defaults", timing,
        context.published->jobs.reporter(*context.time, proxy_defaults_job));
  if (!std::exchange(state.defaults.is_query_pending, true))
    call_api(self, {context.cluster},
             {.target = watch->target("/v1/config/"),
              .token = context.agent_token(),
              .node = state.local.node,
              .ticket = state.rng.next(),
              .copy = copy_use::accepted},
             std::bind_front(on_config_entries, self));
}

} // namespace

void follow_defaults(agent_ptr self) {
  auto& state = self->state;
  auto& context = *state.context;
  if (!needs_defaults(state)) {
    if (!state.defaults.is_query_pending)
      state.defaults.watch.reset();
    return;
  }
  if (context.config().server) {
    auto snapshot = context.published->state.newest();
    auto& mesh = storage::mesh_of(*snapshot);
    merge_defaults(self, mesh,
                   std::max(mesh.entries_changed(), snapshot->restored));
    return schedule_defaults_poll(self, next_mesh_poll_delay(context));
  }
  if (auto& entries = state.defaults.fetched_entries)
    merge_defaults(self, fetched_entry_source(*entries),
                   state.defaults.fetched_index);
  query_config_entries(self);
}

} // namespace praetor::actors
