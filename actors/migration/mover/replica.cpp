#include "actors/migration/mover/replica.hpp"

#include "actors/backup/state_assessment.hpp"
#include "actors/migration/mover/acl_reader.hpp"
#include "actors/migration/mover/rescue.hpp"
#include "storage/state/enrollment/host_tokens.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/migration/difference.hpp"

#include <algorithm>
#include <set>

namespace praetor::actors {
namespace {

constexpr span skipped_acl_retry_interval = std::chrono::seconds(10);
constexpr const char* auth_methods_probe = "/v1/acl/auth-methods";

// Requests with short responses, whose index is that of a whole table.
constexpr auto consul_index_probes =
    std::to_array<std::pair<const char*, modify_index consul_indexes::*>>({
        {"/v1/acl/tokens?authmethod=-", &consul_indexes::acls},
        {"/v1/acl/policy/00000000-0000-0000-0000-000000000001",
         &consul_indexes::acls},
        {"/v1/acl/roles?policy=00000000-0000-0000-0000-000000000001",
         &consul_indexes::acls},
        {"/v1/acl/binding-rules?authmethod=-", &consul_indexes::acls},
        {auth_methods_probe, &consul_indexes::acls},
        {"/v1/config/proxy-defaults", &consul_indexes::configuration},
        {"/v1/connect/intentions?filter=SourceName%3D%3D%22-%22",
         &consul_indexes::configuration},
        {"/v1/connect/ca/roots", &consul_indexes::configuration},
        {"/v1/query", &consul_indexes::configuration},
        {"/v1/kv/praetor-migration-absent-key", &consul_indexes::keys},
        {"/v1/session/node/-", &consul_indexes::keys},
        {"/v1/health/node/-", &consul_indexes::catalog},
    });

std::vector<std::string>
unsupported_records(const storage::consul_state& consul) {
  auto records = consul.made;
  records.catalog = {};
  records.acl = {};
  auto findings = find_blockers(records);
  findings.add(consul.findings);
  // Binding rules come from the API, and servers derive federation states.
  auto derived = storage::name_of_consul_kind(
      static_cast<unsigned>(storage::consul_kind::federation_state));
  auto labels = findings.lines();
  for (const auto& [kind, count] : consul.left_out)
    if (kind != storage::lone_rules && kind != derived)
      labels.push_back(kind + " (" + std::to_string(count) + ")");
  return labels;
}

// Until the first copy, all local records are this cluster's own.
std::vector<std::string> own_acl_ids(const storage::state& local) {
  const auto& ids = local.migration->own_acls;
  return ids ? *ids : storage::acl_ids(local.acl);
}

// A deletion raises the index of its table, and a backup shares records with
// the replica. Without either, Consul has started again with no data.
bool has_lost_configuration(const storage::state& local,
                            const storage::consul_state& consul,
                            modify_index table_index) {
  auto versions = [](storage::state state) {
    state.shards.assign(1, {});
    state.catalog = {};
    state.acl = {};
    std::set<std::pair<modify_index, std::string>> found;
    for (const auto& record : application_data(state).records)
      found.emplace(storage::modify_index_of(record.kind, record.after.get()),
                    storage::record_label(record));
    return found;
  };
  auto copied = versions(local);
  return local.migration->own_acls && !copied.empty() &&
         copied.rbegin()->first >
             std::max(table_index, consul.rollback_marker) &&
         std::ranges::none_of(versions(consul.made), [&](const auto& version) {
           return copied.contains(version);
         });
}

error lost_configuration_error() {
  return fail(errc::conflict,
              "Consul has lost its configuration, so praetor keeps its "
              "replica; restore Consul from a backup");
}

// Releases each chunk of the archive once it is decoded.
result<consul_snapshot> decode_consul_snapshot(std::deque<std::string>& chunks,
                                               bool has_keys) {
  std::string other_records = "\x80"; // an empty header
  storage::consul_state_decoder decoder(
      [&](const storage::scanned_record& record) {
        if (record.kind != static_cast<unsigned>(storage::consul_kind::kv))
          other_records += record.bytes;
      },
      has_keys ? storage::import_purpose::migration
               : storage::import_purpose::migration_without_keys);
  http::archive_reader reader([&](const http::state_chunk& chunk) {
    return decoder.feed(chunk.bytes);
  });
  for (; !chunks.empty(); chunks.pop_front())
    if (auto ok = reader.feed(chunks.front()); !ok)
      return ok.failure();
  auto facts = reader.finish();
  auto content = facts ? decoder.finish() : facts.failure();
  if (!content)
    return content.failure();
  return consul_snapshot{*std::move(facts), std::move(other_records),
                         *std::move(content)};
}

} // namespace

result<modify_index> consul_replica::read_index(const mover_round& round,
                                                const std::string& target) {
  auto disabled = disabled_until_.find(target);
  if (disabled != disabled_until_.end() && round.io().now() < disabled->second)
    return modify_index{0};
  auto response = round.call(
      {.target = target + (target.find('?') == std::string::npos ? "?" : "&") +
                 "consistent"});
  if (response.is_ok() || response.status == 404) {
    if (response.index == 0)
      return bad_input("failed to read " + target + ": no X-Consul-Index");
    return response.index;
  }
  // Consul has sent the index, but failed to encode one of the records.
  if (response.is_rejection() && response.index > 1)
    return response.index;
  for (const auto* text : {"ACL support disabled", "Connect must be enabled"})
    if (response.body->find(text) != std::string::npos) {
      // Consul logs an error for each such request.
      disabled_until_[target] = round.io().now() + std::chrono::minutes(1);
      return modify_index{0};
    }
  return fail(errc::unavailable,
              "failed to read " + target + ": " + response.error_text());
}

result<consul_indexes> consul_replica::read_indexes(mover_round& round) {
  consul_indexes indexes;
  modify_index highest = 0;
  for (auto [target, group] : consul_index_probes) {
    auto index = read_index(round, target);
    if (!index)
      return index.failure();
    indexes.*group = std::max(indexes.*group, *index);
    highest = std::max(highest, *index);
  }
  if (auto raised = round.stay_above(highest); !raised)
    return raised.failure();
  return indexes;
}

result<consul_snapshot> consul_replica::read_snapshot(mover_round& round,
                                                      bool has_keys) {
  const std::string action = "failed to read a snapshot of Consul";
  // If Consul hangs, this request fails much sooner than that for a snapshot.
  auto auth_methods_index = read_index(round, auth_methods_probe);
  if (!auth_methods_index)
    return auth_methods_index.failure();
  auto chunks = std::make_shared<std::deque<std::string>>();
  auto response = round.call({.target = "/v1/snapshot",
                              .timeout = consul_snapshot_timeout,
                              .body_chunks = chunks});
  if (!response.is_ok())
    return fail(errc::unavailable, action + ": " + response.error_text());
  auto copy = stage_consul_copy(round, response.index, *chunks);
  auto snapshot = decode_consul_snapshot(*chunks, has_keys);
  settle_consul_copy(round, copy, static_cast<bool>(snapshot));
  if (!snapshot)
    return named(action, snapshot.failure());
  auto& state = snapshot->content.made;
  state.applied = std::max(state.applied, snapshot->facts.index);
  auto& skipped = snapshot->content.skipped_access;
  if (*auth_methods_index != 0)
    if (auto read = read_consul_auth_methods(round, state.acl, skipped); !read)
      return read.failure();
  if (auto raised = round.stay_above(state.applied); !raised)
    return raised.failure();
  skipped.deny_dependents(state.acl);
  if (!skipped.findings().empty())
    acl_retry_ = round.io().now() + skipped_acl_retry_interval;
  unsupported_in_snapshot_ = unsupported_records(snapshot->content);
  assess_acls(state.acl, skipped);
  return snapshot;
}

void consul_replica::assess_acls(const storage::acl_table& table,
                                 const storage::skipped_acls& skipped) {
  storage::state acls;
  acls.acl = table;
  // The fence can exceed the size limit of rules, and is never copied.
  if (auto fence = table.policy_named(model::consul_fence_name))
    acls.acl.drop(*fence);
  auto findings = find_blockers(acls);
  findings.add(skipped.findings());
  unsupported_ = findings.lines();
  unsupported_.insert(unsupported_.end(), unsupported_in_snapshot_.begin(),
                      unsupported_in_snapshot_.end());
}

result<consul_snapshot> consul_replica::reload(mover_round& round,
                                               bool has_keys) {
  auto indexes = read_indexes(round);
  if (!indexes)
    return indexes.failure();
  auto snapshot = read_snapshot(round, has_keys);
  if (!snapshot)
    return snapshot;
  if (has_lost_configuration(round.local(), snapshot->content,
                             indexes->configuration)) {
    loss_ = data_loss{round.local().migration->created, *indexes};
    return lost_configuration_error();
  }
  loss_.reset();
  copied_.reset();
  source_ = snapshot->content.made;
  source_.shards.assign(1, {});
  if (auto stored = store(round, indexes->acls); !stored)
    return stored.failure();
  copied_ = *indexes;
  return snapshot;
}

status consul_replica::update(mover_round& round) {
  auto indexes = read_indexes(round);
  if (!indexes)
    return indexes.failure();
  if (loss_ && loss_->migration == round.local().migration->created &&
      loss_->indexes.acls == indexes->acls &&
      loss_->indexes.configuration == indexes->configuration)
    return lost_configuration_error();
  // Only a snapshot shows whether Consul was restored or has lost its data.
  if (loss_ || (copied_ && (indexes->acls < copied_->acls ||
                            indexes->configuration < copied_->configuration))) {
    auto reloaded = reload(round, false);
    return reloaded ? status() : reloaded.failure();
  }
  // ACLs go first, so that a slow or failing snapshot delays no revocation.
  auto updated = update_acls(round, indexes->acls);
  if (copied_ && indexes->configuration == copied_->configuration)
    return updated;
  auto snapshot = reload(round, false);
  if (snapshot)
    return {};
  // A new leader has no source yet, but has its predecessor's copy.
  if (!copied_ && round.record().own_acls) {
    source_ = round.local();
    source_.shards.assign(1, {});
    source_.applied = 0;
    copied_.emplace();
  }
  return snapshot.failure();
}

status consul_replica::update_acls(mover_round& round, modify_index index) {
  if (!copied_ || index == 0 ||
      (index == copied_->acls && round.io().now() < acl_retry_))
    return {};
  auto skipped = read_consul_acls(round, source_.acl);
  if (!skipped)
    return skipped.failure();
  skipped->deny_dependents(source_.acl);
  if (auto stored = store(round, index); !stored)
    return stored;
  if (copied_)
    copied_->acls = index;
  acl_retry_ = skipped->findings().empty()
                   ? instant::max()
                   : round.io().now() + skipped_acl_retry_interval;
  assess_acls(source_.acl, *skipped);
  return {};
}

storage::state with_own_acls(const mover_round& round, storage::state consul) {
  add_own_acls(consul.acl, round.local().acl, own_acl_ids(round.local()));
  add_own_acls(consul.acl, round.local().acl, host_acl_ids(round.local()));
  return consul;
}

status consul_replica::store(mover_round& round, modify_index acl_index) {
  source_.applied =
      std::max({source_.applied, source_.acl.changed(), acl_index});
  auto consul = source_;
  if (auto raised = round.stay_above(consul.applied); !raised)
    return raised;
  auto record = round.record();
  record.own_acls =
      add_own_acls(consul.acl, round.local().acl, own_acl_ids(round.local()));
  // Hosts may enroll after the migration has listed the local ACLs.
  add_own_acls(consul.acl, round.local().acl, host_acl_ids(round.local()));
  auto batch = configuration_difference(round.local(), consul);
  if (record != round.record())
    batch.migration = encode_migration(record);
  return round.commit_in_parts(std::move(batch));
}

} // namespace praetor::actors
