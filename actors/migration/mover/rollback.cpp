#include "actors/migration/mover/rollback.hpp"

#include "actors/backup/consul_tools.hpp"
#include "actors/migration/mover/round.hpp"
#include "http/json/read.hpp"
#include "http/record_path.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "protocol/base/blake2b.hpp"
#include "storage/consul/template_export.hpp"
#include "storage/state/acl/sign_on_export.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/migration/difference.hpp"

namespace praetor::actors {
namespace {

constexpr span rollback_pause_max = std::chrono::minutes(2);

// Config entries return to Consul through its HTTP API, which rejects what the
// release does not support. In a snapshot, an unknown field would be dropped
// silently, and an unknown kind would crash Consul's servers.

/// An entry whose content differs between the sides.
struct config_difference {
  std::string path;              // "KIND/NAME"
  std::string local_json;        // empty: only Consul has the entry
  std::string consul_json;       // empty: only praetor has it
  modify_index local_index = 0;  // 0: absent
  modify_index consul_index = 0; // 0: absent
};

struct config_document {
  std::string json;
  modify_index modified = 0;
};

// An older Consul rejects unknown fields even if they are empty.
std::string writable_entry_json(const std::string& rendered) {
  auto parsed = http::parse_json(rendered);
  if (!parsed || !parsed->is_object())
    return rendered;
  boost::json::object writable;
  for (const auto& [name, value] : parsed->get_object())
    if (name != "CreateIndex" && name != "ModifyIndex" && name != "Status" &&
        !(value.is_object() && value.get_object().empty()))
      writable[name] = value;
  return http::canonical_json(writable);
}

std::map<std::string, config_document>
config_documents(const storage::mesh_table& mesh) {
  std::map<std::string, config_document> documents;
  for (const auto& entry : mesh.entries()) {
    auto& document =
        documents[std::string(name_of(kind_of(*entry))) + "/" + entry->name];
    http::json_writer json(document.json);
    http::write(json, *entry);
    document.modified = entry->modified;
  }
  for (const auto& intention : mesh.intentions()) {
    auto& document = documents[std::string(http::intentions_kind) + "/" +
                               intention->destination.name];
    document.modified = std::max(document.modified, intention->modified);
    if (!document.json.empty())
      continue;
    http::json_writer json(document.json);
    http::write_intentions_entry(json,
                                 mesh.intentions_for(intention->destination));
  }
  for (auto& [path, document] : documents)
    document.json = writable_entry_json(document.json);
  return documents;
}

// The check-and-set stops a deposed leader's request that arrives late.
consul_request config_export_request(const config_difference& entry) {
  auto condition = "?cas=" + std::to_string(entry.consul_index);
  if (entry.local_json.empty())
    return {.method = "DELETE",
            .target =
                "/v1/config/" + http::encode_name(entry.path) + condition};
  return {.method = "PUT",
          .target = "/v1/config" + condition,
          .body = entry.local_json};
}

// Includes intentions, as `service-intentions` entries.
std::vector<config_difference>
config_differences(const storage::state& local, const storage::state& consul) {
  auto local_documents = config_documents(mesh_of(local));
  auto consul_documents = config_documents(mesh_of(consul));
  for (const auto& [path, document] : consul_documents)
    local_documents.try_emplace(path);
  std::vector<config_difference> differences;
  for (const auto& [path, document] : local_documents)
    if (const auto& other = consul_documents[path]; document.json != other.json)
      differences.push_back(
          {path, document.json, other.json, document.modified, other.modified});
  return differences;
}

// Writes the local versions to Consul. Returns the entries that it rejects,
// each with the reason.
result<std::vector<std::string>>
export_config_entries(const mover_round& round,
                      std::vector<config_difference> pending) {
  // Entries depend on each other, so repeat while Consul accepts any of them.
  while (true) {
    std::vector<std::string> rejections;
    auto attempted = std::exchange(pending, {});
    for (const auto& entry : attempted) {
      auto response = round.call(config_export_request(entry));
      auto label = "config entry " + entry.path;
      if (response.failure.code != errc::ok)
        return named("failed to write " + label, response.failure);
      if (response.is_ok() && !response.body->starts_with("false"))
        continue;
      pending.push_back(entry);
      rejections.push_back(label + " (" +
                           (response.is_ok() ? "Consul has another version"
                                             : response.error_text()) +
                           ")");
    }
    if (pending.size() == attempted.size())
      return rejections;
  }
}

bool was_exported(const model::migration& record, const std::string& json) {
  return record.own_acls &&
         std::ranges::count(*record.own_acls, blake2b_256(json)) > 0;
}

// Reports all risks together, because one flag accepts them all.
status check_rollback(const mover_round& round, const consul_replica& replica,
                      const storage::consul_state& consul) {
  auto record = round.record();
  if (consul.made.acl.token_of_secret(record.consul.token) &&
      !round.local().acl.token_of_secret(record.consul.token))
    return fail(errc::conflict,
                "the token given to 'migrate start' has been deleted, or was "
                "created in Consul after the cut-over; in praetor, create a "
                "management token with the same secret");
  auto risks = describe_direct_writes(round, consul);
  if (!risks.empty())
    risks += "; a rollback would overwrite these changes. Stop those clients "
             "first. ";
  // Only a forced cut-over or a direct write leaves such records.
  if (!replica.unsupported().empty())
    risks +=
        "A rollback may erase or change records that praetor cannot store: " +
        abridged_names(replica.unsupported()) + ". ";
  if (record.pending_restore > consul.rollback_marker)
    risks += "The restore of an interrupted rollback may still reach Consul, "
             "and would erase later writes. Try again in a minute. If this "
             "persists, restart Consul's servers one by one to cancel it. ";
  if (risks.empty() || record.force)
    return {};
  return fail(errc::conflict, risks + "Use -force to save what is overwritten "
                                      "to a file, and roll back regardless");
}

// Returns the config entries and intentions that Consul cannot store.
result<std::vector<std::string>>
export_configuration(const mover_round& round,
                     const storage::consul_state& consul) {
  auto entries = config_differences(round.local(), consul.made);
  if (consul.has_intention_entries)
    return export_config_entries(round, std::move(entries));
  // For Consul 1.8, the intentions are in the archive.
  std::erase_if(entries, [](const config_difference& entry) {
    return entry.path.starts_with(http::intentions_kind);
  });
  auto losses = export_config_entries(round, std::move(entries));
  for (const auto& intention : mesh_of(round.local()).intentions())
    if (losses && !storage::fits_consul_1_8(*intention))
      losses->push_back("intention " + intention->source.name + " => " +
                        intention->destination.name +
                        " (Consul 1.8 has no permissions, JWTs or peers)");
  return losses;
}

// Adds what no rollback can take back, and so needs no `-force`.
void add_inevitable_losses(std::vector<std::string>& labels,
                           const storage::state& local,
                           const storage::state& consul) {
  if (!configuration_difference(local, consul).authority.empty())
    labels.emplace_back("the changes to the Connect CA");
  for (const auto& shard : local.shards)
    shard.limits().each("", [&](const std::string& key, const auto&) {
      labels.push_back("the TTL of key \"" + key + "\"");
      return true;
    });
}

// Checks the rollback, saves what it discards, and exports the configuration.
status prepare_rollback(mover_round& round, const consul_replica& replica,
                        const storage::consul_state& consul) {
  auto allowed = check_rollback(round, replica, consul);
  if (allowed && round.record().force) {
    auto overwritten = list_direct_writes(round, consul);
    std::ranges::copy(replica.unsupported(),
                      std::back_inserter(overwritten.other_labels));
    allowed =
        rescue_and_warn(round, "rollback", "The rollback overwrites Consul's ",
                        overwritten, rescue_source::consul);
  }
  // If this rollback fails, its exports must not count as direct writes.
  auto record = round.record();
  for (const auto& entry : config_differences(round.local(), consul.made))
    if (record.own_acls && !entry.local_json.empty() &&
        !was_exported(record, entry.local_json))
      record.own_acls->push_back(blake2b_256(entry.local_json));
  // Proves that this server is still the leader before it writes to Consul.
  if (allowed)
    allowed = round.store(record);
  if (!allowed)
    return allowed.failure();
  auto losses = export_configuration(round, consul);
  if (!losses)
    return losses.failure();
  std::ranges::move(custom_template_losses(round.local().acl),
                    std::back_inserter(*losses));
  for (const auto& name : sign_on_methods(round.local().acl))
    losses->push_back("oidc auth method " + name +
                      " with its binding rules and tokens");
  if (!losses->empty() && !round.record().force)
    return fail(errc::unsupported,
                "Consul cannot store " + abridged_names(*losses) +
                    "; change these records, or use -force to save them to a "
                    "file and continue without them");
  add_inevitable_losses(*losses, round.local(), consul.made);
  return rescue_and_warn(round, "rollback-praetor", "Consul cannot store ",
                         {{}, *losses}, rescue_source::praetor);
}

// Consul continues at an index above that of the archive.
result<std::string> rollback_archive(const storage::state& local,
                                     const consul_snapshot& base) {
  auto sessions =
      moved_sessions(local.catalog.sessions(), base.content.made.catalog);
  if (!sessions)
    return sessions.failure();
  auto state = storage::write_rollback_state(
      local,
      {base.other_records, *sessions, base.content.has_intention_entries},
      consul_tools());
  if (!state)
    return state;
  auto facts = base.facts;
  facts.index = newest_index(local);
  return http::write_archive(facts, *state, 0);
}

status restore_into_consul(mover_round& round, const consul_snapshot& base) {
  auto archive = rollback_archive(round.local(), base);
  if (!archive)
    return archive.failure();
  auto record = round.record();
  record.pending_restore = newest_index(round.local());
  record.force = false; // it must not let the next leader ignore this restore
  if (auto stored = round.store(record); !stored)
    return stored;
  auto response = round.call({.method = "PUT",
                              .target = "/v1/snapshot",
                              .body = *std::move(archive),
                              .timeout = consul_snapshot_timeout});
  if (response.is_ok())
    return {};
  // After a server error, Consul's leader may still be working on the restore.
  if (response.failure.code == errc::unavailable ||
      response.status / 100 == 4) {
    record.pending_restore = 0;
    if (auto stored = round.store(record); !stored)
      return stored;
  }
  return fail(errc::unavailable, "failed to restore the state into Consul: " +
                                     response.error_text());
}

status verify_restore(mover_round& round, consul_replica& replica) {
  auto snapshot = replica.read_snapshot(round);
  if (!snapshot)
    return snapshot.failure();
  const auto& consul = snapshot->content;
  auto index = round.record().pending_restore;
  auto exported = round.local();
  exported.acl = without_custom_templates(without_sign_on(exported.acl));
  auto missing = unrestored_records(exported, consul.made, index);
  if (consul.rollback_marker != index)
    missing = {"the marker of this restore"};
  if (missing.empty())
    return {};
  return fail(errc::corrupt, "failed to verify the restore: Consul lacks " +
                                 abridged_names(missing));
}

} // namespace

status run_rollback(mover_round& round, consul_replica& replica) {
  auto paused_at = round.io().now();
  round.limit_time(rollback_pause_max);
  auto base = replica.read_snapshot(round);
  if (!base)
    return base.failure();
  // A restore and up to three more snapshots follow.
  if (auto needed = 6 * (round.io().now() - paused_at);
      needed > rollback_pause_max)
    round.limit_time(needed);
  if (auto prepared = prepare_rollback(round, replica, base->content);
      !prepared)
    return prepared;
  // The archive must contain the config entries that were just exported.
  if (!config_differences(round.local(), base->content.made).empty())
    base = replica.read_snapshot(round);
  if (!base)
    return base.failure();
  if (auto restored = restore_into_consul(round, *base); !restored)
    return restored;
  if (auto verified = verify_restore(round, replica); !verified)
    return verified;
  auto record = round.record();
  record.phase = model::migration_phase::coexisting;
  record.pending_restore = 0;
  record.own_acls.emplace(); // Consul has them now
  record.pause = round.io().now() - paused_at;
  return round.store(record);
}

lost_data list_direct_writes(const mover_round& round,
                             const storage::consul_state& consul) {
  // The restore of an abandoned rollback also made both sides equal.
  auto equal_at = std::max(round.record().consul_index, consul.rollback_marker);
  const auto& local = round.local();
  lost_data writes{
      direct_writes(local, with_own_acls(round, consul.made), equal_at), {}};
  for (const auto& entry : config_differences(local, consul.made))
    if ((entry.consul_index > equal_at &&
         !was_exported(*local.migration, entry.consul_json)) ||
        (entry.consul_index == 0 && entry.local_index <= equal_at))
      writes.other_labels.push_back("config entry " + entry.path);
  return writes;
}

std::string describe_direct_writes(const mover_round& round,
                                   const storage::consul_state& consul) {
  auto labels = list_direct_writes(round, consul).labels();
  if (labels.empty())
    return {};
  return "Clients wrote directly to Consul after the cut-over, so praetor "
         "lacks their changes to " +
         abridged_names(labels);
}

} // namespace praetor::actors
