#include "actors/agent/mesh/authority.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/writes/submit.hpp"
#include "http/records/entries/service_intentions.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "protocol/model/mesh/intention_names.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/virtual_ips/assignment.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

struct bootstrap_entry {
  std::string key; // KIND/NAME
  model::mesh_change creation;

  bool has_kind(model::entry_kind kind) const {
    const auto* put = std::get_if<model::config_put>(&creation);
    return put && kind_of(put->entry) == kind;
  }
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

std::vector<bootstrap_entry>
missing_bootstrap_entries(const agent_context& context,
                          const storage::state& state) {
  auto config = context.current_config();
  std::vector<bootstrap_entry> entries;
  for (auto& json : config->config_entries)
    if (auto entry =
            plan_bootstrap_entry(json, storage::mesh_of(state),
                                 std::chrono::milliseconds(context.wall_ms())))
      entries.push_back(*std::move(entry));
  return entries;
}

} // namespace

bool lacks_bootstrap_entry(const agent_context& context,
                           const std::string& key) {
  auto snapshot = context.published->state.newest();
  return std::ranges::count(missing_bootstrap_entries(context, *snapshot), key,
                            &bootstrap_entry::key) > 0;
}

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
                         const outcome_handler& done, command_origin origin) {
  submit(self, context.cluster,
         admit(model::mesh_command{encode_change(change)}, origin,
               *context.published),
         done, [done](caf::error&) {
           done({.failure = fail(errc::in_doubt,
                                 "the agent's RPC client has stopped; the "
                                 "write may or may not have been applied")});
         });
}

bool is_ca_imported(const agent_context& context) {
  auto snapshot = context.published->state.newest();
  return snapshot->restored != 0 || snapshot->migration != nullptr;
}

void enable_virtual_ips(caf::scheduled_actor* self,
                        const agent_context& context) {
  auto snapshot = context.published->state.newest();
  // A cluster without a mesh needs no virtual IPs. A development agent has
  // them from the start.
  bool is_due =
      context.config().dev_mode || (context.published->raft.is_leader() &&
                                    storage::needs_virtual_ips(*snapshot));
  if (is_due && !storage::mesh_of(*snapshot).virtual_ips.is_enabled())
    // The next poll retries after a failure.
    propose_mesh_change(self, context, model::virtual_ips_enable{},
                        [](auto&) {});
}

void bootstrap_mesh(caf::scheduled_actor* self, const agent_context& context) {
  if (!context.config().server || !is_primary_datacenter(context))
    return;
  auto snapshot = context.published->state.newest();
  auto entries = missing_bootstrap_entries(context, *snapshot);
  // The list may name a provider after the intentions that refer to it.
  auto is_provider = [](const bootstrap_entry& entry) {
    return entry.has_kind(model::entry_kind::jwt_provider);
  };
  std::ranges::stable_partition(entries, is_provider);
  // An entry may rely on an earlier one, which is not in the state yet.
  auto planned = *snapshot;
  auto mesh = std::make_shared<storage::mesh_table>(storage::mesh_of(planned));
  planned.mesh = mesh;
  for (const auto& entry : entries) {
    model::command command = model::mesh_command{encode_change(entry.creation)};
    auto write = admit(command, {command_origin::bootstrap, planned,
                                 context.published->gossip.features()});
    model::change_set changes;
    if (write &&
        (is_provider(entry) || entry.has_kind(model::entry_kind::mesh)))
      (void)mesh->apply(newest_index(planned) + 1, entry.creation, changes);
    submit(self, context.cluster, std::move(write),
           [name = entry.key,
            shared = context.published](const model::outcome& outcome) {
             if (outcome.failure.code == errc::ok)
               return shared->jobs.succeed(bootstrap_entries_job, name);
             shared->jobs.fail(bootstrap_entries_job,
                               name + ": " + outcome.failure.text, name);
             log::error(
                 "agent.server: Failed to apply configuration entry {}: {}",
                 name, outcome.failure.text);
           });
  }
}

} // namespace praetor::actors
