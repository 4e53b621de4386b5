#include "actors/agent/mesh/authority.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/records/decode_mesh.hpp"
#include "http/records/entries/service_intentions.hpp"
#include "protocol/model/mesh/intention_names.hpp"
#include "protocol/model/mesh/permissive_tls.hpp"
#include "storage/state/mesh_reads.hpp"
#include "storage/state/virtual_ips/assignment.hpp"

namespace praetor::actors {
namespace {

struct bootstrap_entry {
  std::string key; // KIND/NAME
  model::mesh_change creation;
};

// Nothing if the entry exists already. The configuration has been validated.
std::optional<bootstrap_entry>
plan_bootstrap_entry(const std::string& json, const storage::mesh_table& mesh,
                     std::chrono::milliseconds now) {
  auto decoded = http::read_service_intentions(json);
  if (auto intentions = decoded ? *std::move(decoded) : std::nullopt) {
    auto& [name, sources, fault] = *intentions;
    auto destination = model::entry_destination(name);
    if (!mesh.intentions_for(destination, std::nullopt).empty())
      return std::nullopt;
    http::entries::stamp_sources(sources, span(now).count(), make_uuid);
    return bootstrap_entry{
        std::string(http::intentions_kind) + "/" + name,
        model::intentions_set{destination, std::nullopt, sources, true, 0}};
  }
  auto entry = http::read_config_entry(json);
  if (!entry || mesh.find(kind_of(*entry), entry->name))
    return std::nullopt;
  return bootstrap_entry{std::string(model::name_of(kind_of(*entry))) + "/" +
                             entry->name,
                         model::config_put{*entry, true, 0}};
}

void bootstrap_config_entries(caf::scheduled_actor* self,
                              const agent_context& context) {
  auto snapshot = context.published->state.newest();
  auto config = context.current_config();
  // By a `mesh` entry that is earlier in the list, and so not yet in the state.
  bool allows_permissive = false;
  for (auto& json : config->config_entries) {
    auto entry =
        plan_bootstrap_entry(json, storage::mesh_of(*snapshot),
                             std::chrono::milliseconds(context.wall_ms()));
    if (!entry)
      continue;
    auto report = [name = entry->key](const model::outcome& outcome) {
      if (outcome.failure.code != errc::ok)
        log::error("agent.server: Failed to apply configuration entry {}: {}",
                   name, outcome.failure.text);
    };
    if (auto* put = std::get_if<model::config_put>(&entry->creation)) {
      if (auto* mesh = std::get_if<model::mesh_config>(&put->entry.body))
        allows_permissive = mesh->allow_enabling_permissive_mutual_tls;
      auto ok = check_permissive_tls(put->entry, storage::mesh_of(*snapshot));
      if (!ok && !allows_permissive) {
        report({.failure = ok.failure()});
        continue;
      }
    }
    propose_mesh_change(self, context, entry->creation, report, true);
  }
}

model::outcome failed_mesh_change(errc code, const char* text) {
  model::outcome outcome;
  outcome.failure = fail(code, text);
  return outcome;
}

} // namespace

model::mesh_authority_ptr current_ca(const agent_context& context) {
  auto snapshot = context.published->state.newest();
  return storage::mesh_of(*snapshot).authority();
}

span next_mesh_poll_delay(const agent_context& context) {
  return current_ca(context) ? mesh_poll_interval : mesh_startup_poll_interval;
}

bool is_primary_datacenter(const agent_context& context) {
  return context.config().primary_datacenter == context.config().datacenter;
}

void propose_mesh_change(caf::scheduled_actor* self,
                         const agent_context& context,
                         const model::mesh_change& change,
                         const std::function<void(const model::outcome&)>& done,
                         bool checks_cost) {
  if (context.published->gossip.has_older_servers() &&
      is_of_later_release(change))
    return done(failed_mesh_change(
        errc::unavailable, "this change requires all servers to be "
                           "upgraded; see 'praetor operator features'"));
  auto adapted = change;
  if (!context.published->gossip.allows(gossip::feature_id::current_api))
    if (auto ok = adapt_to_older_servers(adapted); !ok)
      return done(
          failed_mesh_change(ok.failure().code, ok.failure().text.c_str()));
  auto bytes = std::make_shared<const std::string>(
      model::encode(model::mesh_command{model::encode_change(adapted)}));
  auto send = [&](auto verb) {
    request(self, context.cluster, verb, proposal{std::move(bytes)})
        .then(done, [done](caf::error&) {
          done(failed_mesh_change(errc::in_doubt,
                                  "the agent's RPC client has stopped; the "
                                  "write may or may not have been applied"));
        });
  };
  // A secondary datacenter must store whatever the primary has accepted.
  if (checks_cost)
    send(at::lock::value);
  else
    send(at::propose::value);
}

bool is_ca_imported(const agent_context& context) {
  auto snapshot = context.published->state.newest();
  return snapshot->restored != 0 || snapshot->migration != nullptr;
}

void enable_virtual_ips(caf::scheduled_actor* self,
                        const agent_context& context) {
  auto snapshot = context.published->state.newest();
  // Earlier releases can still read the data of a cluster that has no mesh. A
  // development agent has no data directory, so it need not wait.
  bool is_due =
      context.config().dev_mode || (context.published->raft.is_leader() &&
                                    storage::needs_virtual_ips(*snapshot));
  if (is_due && !storage::mesh_of(*snapshot).virtual_ips.is_enabled())
    // The next poll retries after a failure, such as a closed feature gate.
    propose_mesh_change(self, context, model::virtual_ips_enable{},
                        [](auto&) {});
}

void bootstrap_mesh(caf::scheduled_actor* self, const agent_context& context) {
  if (context.config().server && is_primary_datacenter(context))
    bootstrap_config_entries(self, context);
}

} // namespace praetor::actors
