// Merges the defaults of configuration entries into the local proxies.

#include "actors/agent/agent.hpp"

#include "actors/agent/mesh/authority.hpp"
#include "actors/base/log_line.hpp"
#include "http/json/read.hpp"
#include "http/records/central_config.hpp"
#include "http/records/decode_mesh.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "storage/state/mesh_table.hpp"

namespace praetor::actors {
namespace {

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

model::config_entry_list parse_config_entries(std::string_view body) {
  model::config_entry_list entries;
  auto json = http::parse_json(body);
  if (!json || !json->is_array())
    return entries;
  for (auto& element : json->get_array())
    if (auto entry = http::read_config_entry(http::canonical_json(element)))
      entries.push_back(
          std::make_shared<const model::config_entry>(*std::move(entry)));
  return entries;
}

// The next registration or anti-entropy run repeats the query.
void on_entries_query_failure(agent_ptr self, const std::string& reason) {
  self->state.defaults.is_query_pending = false;
  log::debug("agent: failed to fetch the configuration entries for proxy "
             "defaults: {}",
             reason);
}

void query_config_entries(agent_ptr self) {
  auto& state = self->state;
  if (std::exchange(state.defaults.is_query_pending, true))
    return;
  remote_request query;
  query.ticket = state.rng.next();
  query.node = state.local.node;
  query.method = "GET";
  if (auto token = state.context->agent_token(); !token.empty())
    query.headers = {{"X-Consul-Token", token}};
  query.target =
      "/v1/config/?index=" + std::to_string(state.defaults.fetched_index);
  request(self, state.context->cluster, at::call::value, std::move(query))
      .then(
          [self](const remote_reply& reply) {
            if (reply.failure.code != errc::ok || reply.status != 200)
              return on_entries_query_failure(self, reply.failure.text);
            auto& defaults = self->state.defaults;
            defaults.is_query_pending = false;
            defaults.fetched_index = reply.source.index;
            defaults.fetched_entries = parse_config_entries(reply.body);
            follow_defaults(self);
          },
          [self](caf::error&) {
            on_entries_query_failure(self,
                                     "the agent's RPC client has stopped");
          });
}

} // namespace

void follow_defaults(agent_ptr self) {
  auto& state = self->state;
  auto& context = *state.context;
  if (!needs_defaults(state))
    return;
  if (context.config().server) {
    auto snapshot = context.published->state.newest();
    auto& mesh = storage::mesh_of(*snapshot);
    merge_defaults(self, mesh,
                   std::max(mesh.entries_changed(), snapshot->restored));
    if (!std::exchange(state.defaults.is_poll_scheduled, true))
      context.time->remind(self, next_mesh_poll_delay(context),
                           at::defaults::value);
    return;
  }
  if (auto& entries = state.defaults.fetched_entries)
    merge_defaults(self, fetched_entry_source(*entries),
                   state.defaults.fetched_index);
  query_config_entries(self);
}

} // namespace praetor::actors
