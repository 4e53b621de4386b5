// In a secondary datacenter the mesh is told what the primary's is told: the
// server that leads asks there, waits for a change, and makes ours equal.

#include "actors/agent/mesh.hpp"

#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/json/members.hpp"

#include "http/json/read.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh_table.hpp"

#include <array>

namespace praetor::actors {
namespace {

namespace bj = boost::json;

// Between two questions when nobody answers, or another server leads.
constexpr span question_pause = std::chrono::seconds(2);

constexpr std::array<const char*, agent_mesh::copies> replicated_paths = {
    "/v1/config/", "/v1/connect/intentions", "/v1/connect/ca/roots"};

// What others rest on comes first.
int rank_of(model::entry_kind kind) {
  switch (kind) {
  case model::entry_kind::proxy_defaults:
  case model::entry_kind::service_defaults:
    return 0;
  case model::entry_kind::service_resolver:
    return 1;
  case model::entry_kind::service_splitter:
    return 2;
  default:
    return 3;
  }
}

using mesh_changes = std::vector<model::mesh_change>;

mesh_changes compare_entries(const storage::mesh_table& ours,
                             const bj::array& all) {
  std::vector<model::config_entry> theirs;
  for (auto& one : all)
    if (auto entry = http::read_config_entry(http::canonical_json(one)))
      theirs.push_back(*std::move(entry));
  std::stable_sort(theirs.begin(), theirs.end(), [](auto& a, auto& b) {
    return rank_of(kind_of(a)) < rank_of(kind_of(b));
  });
  auto is_there = [&](const model::config_entry& one) {
    return std::any_of(theirs.begin(), theirs.end(), [&](auto& each) {
      return kind_of(each) == kind_of(one) && each.name == one.name;
    });
  };
  auto old = ours.entries();
  std::stable_sort(old.begin(), old.end(), [](auto& a, auto& b) {
    return rank_of(kind_of(*a)) > rank_of(kind_of(*b));
  });
  mesh_changes found;
  for (auto& one : old)
    if (!is_there(*one))
      found.push_back(model::config_remove{kind_of(*one), one->name});
  for (auto& one : theirs) {
    auto known = ours.find(kind_of(one), one.name);
    if (!known || known->body != one.body || known->meta != one.meta ||
        known->later != one.later)
      found.push_back(model::config_put{std::move(one), false, 0});
  }
  return found;
}

mesh_changes compare_intentions(const storage::mesh_table& ours,
                                const bj::array& all) {
  mesh_changes found;
  std::set<std::string> theirs;
  for (auto& one : all) {
    auto given = http::read_stored_intention(http::canonical_json(one));
    if (!given)
      continue;
    theirs.insert(given->id);
    auto known = ours.intention(given->id);
    if (!known || known->updated_at != given->updated_at)
      found.push_back(model::intention_put{*std::move(given), false});
  }
  mesh_changes gone;
  for (auto& one : ours.intentions())
    if (!theirs.contains(one->id))
      gone.push_back(model::intention_remove{one->id});
  found.insert(found.begin(), gone.begin(), gone.end());
  return found;
}

// The root that signs there. Its key stays there, see intermediate.cpp.
mesh_changes compare_roots(const storage::mesh_table& ours,
                           const bj::object& all) {
  auto* list = all.if_contains("Roots");
  auto active = http::text_at(all, "ActiveRootID");
  auto& old = ours.authority();
  bool is_known = old && old->active() && old->active()->id == active;
  if (!list || !list->is_array() || active.empty() || is_known)
    return {};
  model::authority_set command;
  for (auto& one : list->get_array()) {
    auto* root = one.if_object();
    if (!root || http::text_at(*root, "ID") != active)
      continue;
    auto& made = command.root.emplace_back();
    made.id = active;
    made.name = http::text_at(*root, "Name");
    made.signing_key_id = http::text_at(*root, "SigningKeyID");
    made.not_before = http::text_at(*root, "NotBefore");
    made.not_after = http::text_at(*root, "NotAfter");
    made.certificate = http::text_at(*root, "RootCert");
    made.key_type = http::text_at(*root, "PrivateKeyType");
    if (auto* bits = root->if_contains("PrivateKeyBits"))
      made.key_bits = static_cast<int>(http::whole_number(*bits));
    if (auto* serial = root->if_contains("SerialNumber"))
      made.serial = static_cast<std::uint64_t>(http::whole_number(*serial));
    command.cluster_id = http::text_at(*root, "ExternalTrustDomain");
  }
  command.provider = "consul";
  command.config_json = old ? old->config_json : std::string();
  command.index = old ? old->modified : 0;
  return {std::move(command)};
}

void take(agent_ptr self, std::size_t which, const std::string& body) {
  auto newest = self->state.parts->readers->newest();
  auto& ours = storage::mesh_of(*newest);
  auto value = http::parse_json(body);
  mesh_changes found;
  if (value && value->is_object())
    found = compare_roots(ours, value->get_object());
  else if (value && value->is_array())
    found = which == 0 ? compare_entries(ours, value->get_array())
                       : compare_intentions(ours, value->get_array());
  for (auto& one : found)
    propose_change(self, one, [](const model::outcome& done) {
      if (done.failure.code != errc::ok)
        log::warn("agent.server.replication: failed to apply a change from the "
                  "primary datacenter: {}",
                  done.failure.text);
    });
}

void ask_primary(agent_ptr self, std::size_t which);

void ask_later(agent_ptr self, std::size_t which) {
  auto& state = self->state;
  auto& copy = state.mesh->copied[which];
  copy.ticket = state.next_ticket++;
  state.parts->time->remind(self, question_pause, at::expire::value,
                            copy.ticket);
}

void on_answer(agent_ptr self, std::size_t which, const remote_reply& given) {
  auto& copy = self->state.mesh->copied[which];
  if (given.failure.code != errc::ok || given.status != 200) {
    copy.index = 0;
    return ask_later(self, which);
  }
  // What was refused once may pass when the rest is there.
  bool again = copy.index != given.source.index;
  take(self, which, given.body);
  copy.index = given.source.index;
  if (again)
    ask_later(self, which);
  else
    ask_primary(self, which);
}

void ask_primary(agent_ptr self, std::size_t which) {
  auto& state = self->state;
  auto& parts = *state.parts;
  auto& copy = state.mesh->copied[which];
  if (!parts.readers->who_leads()->is_leader) {
    copy.index = 0;
    return ask_later(self, which);
  }
  remote_request asked;
  asked.ticket = state.chance.next();
  asked.node = state.local.node;
  asked.method = "GET";
  asked.target =
      replicated_paths[which] + ("?index=" + std::to_string(copy.index));
  if (parts.tokens)
    asked.headers = {
        {"X-Consul-Token", replication_secret(*parts.tokens->now())}};
  copy.ticket = 0;
  request(self, parts.datacenters, at::call::value,
          parts.facts->config.primary_datacenter, std::move(asked))
      .then([=](const remote_reply& given) { on_answer(self, which, given); },
            [=](caf::error&) { ask_later(self, which); });
}

} // namespace

void follow_primary(agent_ptr self) {
  auto& parts = *self->state.parts;
  auto& config = parts.facts->config;
  if (!config.server || !parts.datacenters ||
      config.primary_datacenter == config.datacenter)
    return;
  for (std::size_t which = 0; which < replicated_paths.size(); ++which)
    ask_later(self, which);
  follow_intermediate(self);
}

bool end_primary_wait(agent_ptr self, std::uint64_t ticket) {
  auto& copied = self->state.mesh->copied;
  for (std::size_t which = 0; which < copied.size(); ++which)
    if (copied[which].ticket == ticket) {
      ask_primary(self, which);
      return true;
    }
  return end_intermediate_wait(self, ticket);
}

} // namespace praetor::actors
