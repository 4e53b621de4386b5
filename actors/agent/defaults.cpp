// What configuration entries add to the proxies that this agent has. A server
// sees the entries itself; a client asks one, and waits there for a change.

#include "actors/agent/mesh.hpp"
#include "actors/base/log_line.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/json/read.hpp"
#include "http/records/central_config.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/mesh_table.hpp"

namespace praetor::actors {
namespace {

void add_defaults(agent_ptr self, const model::entry_source& entries) {
  bool changed = false;
  for (auto& id : self->state.local.proxies) {
    auto& one = self->state.local.services.at(id);
    if (!http::takes_defaults(one.definition.service))
      continue;
    auto service = one.definition.service;
    if (one.own_proxy)
      service.proxy = *one.own_proxy;
    if (self->state.core.merge_proxy(id, http::with_defaults(service, entries)))
      changed = true;
  }
  if (!changed)
    return;
  expose_checks(self);
  answer_hash_watchers(self);
  carry_out(self);
}

model::config_entry_list read_entries(std::string_view body) {
  model::config_entry_list found;
  auto all = http::parse_json(body);
  if (!all || !all->is_array())
    return found;
  for (auto& one : all->get_array())
    if (auto entry = http::read_config_entry(http::canonical_json(one)))
      found.push_back(
          std::make_shared<const model::config_entry>(*std::move(entry)));
  return found;
}

void on_told(agent_ptr self, const remote_reply& given) {
  auto& mesh = *self->state.mesh;
  mesh.question = 0;
  if (given.failure.code != errc::ok || given.status != 200) {
    // Asked again with the next registration or comparison.
    log::debug("agent: failed to fetch the configuration entries for proxy "
               "defaults: {}",
               given.failure.text);
    return;
  }
  mesh.told_index = given.source.index;
  mesh.told = std::make_shared<told_entries>(read_entries(given.body));
  follow_defaults(self);
}

void ask_server(agent_ptr self) {
  auto& state = self->state;
  auto& mesh = *state.mesh;
  if (mesh.question != 0)
    return;
  remote_request asked;
  asked.ticket = mesh.question = state.chance.next();
  asked.node = state.local.node;
  asked.method = "GET";
  asked.target = "/v1/config/?index=" + std::to_string(mesh.told_index);
  request(self, state.parts->cluster, at::call::value, std::move(asked))
      .then([=](const remote_reply& given) { on_told(self, given); },
            [=](caf::error&) {
              remote_reply failed;
              failed.failure =
                  fail(errc::no_leader, "the agent's RPC client has stopped");
              on_told(self, failed);
            });
}

} // namespace

model::config_entry_ptr told_entries::find(model::entry_kind kind,
                                           std::string_view name) const {
  for (auto& one : all_)
    if (kind_of(*one) == kind && model::equal_folded(one->name, name))
      return one;
  return nullptr;
}

model::config_entry_list told_entries::list(model::entry_kind kind) const {
  auto found = all_;
  std::erase_if(found, [&](auto& one) { return kind_of(*one) != kind; });
  return found;
}

bool needs_defaults(const agent_state& state) {
  if (!state.parts->facts->config.central_service_config)
    return false;
  auto& all = state.local.services;
  return std::any_of(all.begin(), all.end(), [](auto& one) {
    return http::takes_defaults(one.second.definition.service);
  });
}

void follow_defaults(agent_ptr self) {
  auto& state = self->state;
  if (!needs_defaults(state))
    return;
  if (state.parts->facts->config.server) {
    auto newest = state.parts->readers->newest();
    add_defaults(self, storage::mesh_of(*newest));
    look_at_mesh_later(self);
    return;
  }
  if (state.mesh->told)
    add_defaults(self, *state.mesh->told);
  ask_server(self);
}

} // namespace praetor::actors
