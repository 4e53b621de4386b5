#include "actors/agent/mesh/authority.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "http/records/decode_mesh.hpp"
#include "http/records/entries/service_intentions.hpp"
#include "storage/state/mesh_reads.hpp"

namespace praetor::actors {
namespace {

// A secondary datacenter starts without a root and replicates the primary's.
result<model::authority_set>
plan_secondary_ca(const http::agent::set_authority& initial) {
  model::authority_set command;
  command.cluster_id = make_uuid();
  command.provider = initial.provider;
  command.config_json = initial.config_json;
  return command;
}

struct bootstrap_entry {
  std::string key; // KIND/NAME
  model::mesh_change creation;
};

// Nothing if the entry exists already. The configuration has been validated.
std::optional<bootstrap_entry>
plan_bootstrap_entry(const std::string& json, const storage::mesh_table& mesh,
                     std::chrono::milliseconds now) {
  if (auto parsed = http::read_service_intentions(json); parsed && *parsed) {
    auto& [name, sources, fault] = **parsed;
    auto destination = model::parse_end(name);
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

void bootstrap_ca(caf::scheduled_actor* self, const agent_context& context) {
  auto& connect = context.config().connect;
  if (!connect.enabled || current_ca(context))
    return;
  http::agent::set_authority initial;
  initial.provider =
      connect.ca_provider.empty() ? "consul" : connect.ca_provider;
  initial.config_json = http::complete_authority_config(connect.ca_config_json);
  auto command = is_primary_datacenter(context)
                     ? plan_ca_update(context, initial)
                     : plan_secondary_ca(initial);
  if (!command)
    return log::error("connect: failed to initialize the CA: {}",
                      command.failure().text);
  propose_mesh_change(self, context, *command, [](auto& outcome) {
    if (outcome.failure.code != errc::ok)
      log::warn("connect: failed to store the initial CA configuration: {}",
                outcome.failure.text);
    else if (outcome.accepted)
      log::info("connect: initialized CA with provider: provider=consul");
  });
}

void bootstrap_config_entries(caf::scheduled_actor* self,
                              const agent_context& context) {
  auto snapshot = context.published->state.newest();
  auto config = context.current_config();
  for (auto& json : config->config_entries) {
    auto entry =
        plan_bootstrap_entry(json, storage::mesh_of(*snapshot),
                             std::chrono::milliseconds(context.wall_ms()));
    if (!entry)
      continue;
    propose_mesh_change(self, context, entry->creation,
                        [name = entry->key](const model::outcome& outcome) {
                          if (outcome.failure.code != errc::ok)
                            log::error("agent.server: Failed to apply "
                                       "configuration entry {}: {}",
                                       name, outcome.failure.text);
                        });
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

void propose_mesh_change(
    caf::scheduled_actor* self, const agent_context& context,
    const model::mesh_change& change,
    const std::function<void(const model::outcome&)>& done) {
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
  request(self, context.cluster, at::propose::value, proposal{std::move(bytes)})
      .then(done, [done](caf::error&) {
        done(failed_mesh_change(errc::in_doubt,
                                "the agent's RPC client has stopped; the "
                                "write may or may not have been applied"));
      });
}

result<model::authority_set>
plan_ca_update(const agent_context& context,
               const http::agent::set_authority& update) {
  if (update.provider != "consul")
    return fail(errc::bad_input, "could not initialize provider: unknown CA "
                                 "provider \"" +
                                     update.provider + "\"");
  auto settings = http::read_authority_settings(update.config_json);
  if (!settings)
    return settings.failure();
  auto old_ca = current_ca(context);
  model::authority_set command;
  command.cluster_id =
      old_ca ? old_ca->cluster_id : wanted_cluster_id(context.config().connect);
  if (!old_ca && command.cluster_id.empty())
    command.cluster_id = make_uuid();
  command.provider = update.provider;
  command.config_json = update.config_json;
  command.without_cross_signing = update.without_cross_signing;
  command.index = old_ca ? old_ca->modified : 0;
  auto* old_root = old_ca ? old_ca->active() : nullptr;
  if (old_root) {
    auto old_settings = http::read_authority_settings(old_ca->config_json);
    if (old_settings && old_settings->private_key == settings->private_key &&
        old_settings->root_certificate == settings->root_certificate)
      return command;
  }
  http::root_request root_request;
  root_request.settings = *std::move(settings);
  root_request.cluster_id = command.cluster_id;
  auto snapshot = context.published->state.newest();
  root_request.serial = storage::newest_index(*snapshot) + 1;
  root_request.now = context.unix_seconds();
  root_request.before = update.without_cross_signing ? nullptr : old_root;
  auto new_root = http::issue_root(root_request);
  if (!new_root)
    return new_root.failure();
  command.root.push_back(*std::move(new_root));
  return command;
}

void bootstrap_mesh(caf::scheduled_actor* self, const agent_context& context) {
  if (!context.config().server)
    return;
  bootstrap_ca(self, context);
  if (is_primary_datacenter(context))
    bootstrap_config_entries(self, context);
}

} // namespace praetor::actors
