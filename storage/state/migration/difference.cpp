#include "storage/state/migration/difference.hpp"

#include "protocol/model/change_types.hpp"
#include "protocol/model/migration/migration.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/migration/fence_plan.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

using model::change_kind;

model::change record_change(change_kind kind, record_ptr before,
                            record_ptr after) {
  PRAETOR_ASSERT(before || after);
  return {.before = std::move(before), .after = std::move(after), .kind = kind};
}

// Decoding may normalize a record, so its stored form decides.
template <class Record>
bool is_stored_alike(change_kind kind, const Record& left,
                     const Record& right) {
  auto encoded = [kind](const Record& record) {
    return model::archive::written(
        [&](auto& out) { encode_record(out, kind, &record); });
  };
  return left == right || encoded(left) == encoded(right);
}

// Whether the new version releases a unique name that another record may take.
template <class Record>
bool releases_name(const Record& old, const Record& next) {
  if constexpr (requires { old.secret; })
    return old.secret != next.secret;
  else if constexpr (requires { old.id + old.name; })
    return old.name != next.name;
  return false;
}

struct configuration_changes {
  std::vector<model::change> removals;
  std::vector<model::change> updates;

  template <class Tree>
  void compare(change_kind kind, const Tree& local, const Tree& consul) {
    local.each_change(consul, [&](auto&, auto* old, auto* next) {
      if (old && (!next || releases_name(**old, **next)))
        removals.push_back(record_change(kind, *old, nullptr));
      if (next && (!old || !is_stored_alike(kind, **old, **next)))
        updates.push_back(record_change(kind, old ? *old : nullptr, *next));
    });
  }
};

// Empty if the local CA can stay. It has indexes of its own.
std::string changed_authority(const model::mesh_authority_ptr& local,
                              const model::mesh_authority_ptr& consul) {
  if (!consul)
    return {};
  auto current = local ? *local : model::mesh_authority();
  current.modified = consul->modified;
  current.roots_changed = consul->roots_changed;
  return current == *consul ? "" : model::encode_authority(*consul);
}

void rename_agent_check(std::string& id, const std::string& node,
                        const catalog_table& catalog) {
  constexpr std::array agent_checks = {"serfHealth", "praetorHealth",
                                       "consulHealth"};
  if (std::ranges::count(agent_checks, id) == 0)
    return;
  for (const auto* candidate : agent_checks)
    if (auto check = catalog.check(node, candidate);
        check && check->status != model::check_status::critical)
      id = candidate;
}

// Tokens link to policies and roles by ID, so a new name changes no rights.
template <class Record>
bool add_under_free_name(acl_table& table, Record record) {
  if (table.restore(record))
    return true;
  record.name += "-praetor";
  record.hash = hash_of(record);
  return table.restore(std::move(record)).has_value();
}

// The index of Consul's version, or of the local one if Consul has none.
modify_index last_modified(const model::change& record) {
  return modify_index_of(record.kind,
                         (record.after ? record.after : record.before).get());
}

// Whether Consul makes such a change by itself when a session or token expires.
bool follows_from_expiry(const model::change& record) {
  if (record.kind == change_kind::key) {
    const auto* old = record.old<model::kv_entry>();
    const auto* now = record.now<model::kv_entry>();
    if (!now)
      return bool(old->session);
    return !now->session && old && old->value == now->value &&
           old->flags == now->flags;
  }
  if (record.after)
    return false;
  if (record.kind == change_kind::token)
    return record.old<model::acl_token>()->expires != 0;
  return record.kind == change_kind::query &&
         !record.old<model::prepared_query>()->session.empty();
}

// The fence holds all locks except the keys of a semaphore's contenders, which
// end with a session ID. Those expire in Consul after they have changed here.
bool is_expired_contender(const model::change& record, modify_index equal_at) {
  if (record.kind != change_kind::key || !record.after)
    return false;
  const auto* old = record.old<model::kv_entry>();
  const auto& now = *record.now<model::kv_entry>();
  constexpr std::size_t id_length = 36;
  return !now.session && now.lock_index == 1 && now.created <= equal_at &&
         (!old || old->modified > equal_at) && now.key.size() >= id_length &&
         now.key.find_first_not_of("0123456789abcdef-",
                                   now.key.size() - id_length) ==
             std::string::npos;
}

// Without config entries and intentions, which get new indexes in a rollback.
std::vector<model::change> unexplained_differences(const state& local,
                                                   const state& consul) {
  auto records = key_difference(local, consul).records;
  std::ranges::move(configuration_difference(local, consul).records,
                    std::back_inserter(records));
  std::erase_if(records, [](const model::change& record) {
    return record.kind == change_kind::config_entry ||
           record.kind == change_kind::intention || follows_from_expiry(record);
  });
  return records;
}

} // namespace

import_batch configuration_difference(const state& local, const state& consul) {
  configuration_changes found;
  const auto& acl = local.acl;
  found.compare(change_kind::policy, acl.policies(), consul.acl.policies());
  found.compare(change_kind::role, acl.roles(), consul.acl.roles());
  found.compare(change_kind::auth_method, acl.auth_methods(),
                consul.acl.auth_methods());
  found.compare(change_kind::binding_rule, acl.binding_rules(),
                consul.acl.binding_rules());
  found.compare(change_kind::token, acl.tokens(), consul.acl.tokens());
  found.compare(change_kind::query, local.queries.records(),
                consul.queries.records());
  const auto& mesh = mesh_of(local);
  found.compare(change_kind::config_entry, mesh.entry_records(),
                mesh_of(consul).entry_records());
  found.compare(change_kind::intention, mesh.intention_records(),
                mesh_of(consul).intention_records());
  // In this order, the batch can be split anywhere: names are released before
  // they are taken, and binding rules always have their auth method.
  import_batch batch;
  batch.records.assign(found.removals.rbegin(), found.removals.rend());
  std::ranges::move(found.updates, std::back_inserter(batch.records));
  batch.authority =
      changed_authority(mesh.authority(), mesh_of(consul).authority());
  if (acl.indexes().bootstrap == 0)
    batch.acl_bootstrap = consul.acl.indexes().bootstrap;
  return batch;
}

import_batch key_difference(const state& local, const state& consul) {
  import_batch batch;
  batch.keys_changed = kv_changed(consul);
  for (const auto& shard : local.shards)
    shard.each_from("", [&](const auto& key, const auto& old) {
      if (!consul.shard_for(key).get(key))
        batch.records.push_back(record_change(change_kind::key, old, nullptr));
      return true;
    });
  for (const auto& shard : consul.shards) {
    shard.each_from("", [&](const auto& key, const auto& next) {
      PRAETOR_ASSERT(next->modified <= batch.keys_changed);
      if (auto old = local.shard_for(key).get(key); !old || *old != *next)
        batch.records.push_back(record_change(change_kind::key, old, next));
      return true;
    });
    shard.each_tombstone_from("", [&](const auto& key, modify_index index) {
      if (local.shard_for(key).newest_tombstone(key) < index)
        batch.tombstones[key] = index;
      return true;
    });
  }
  return batch;
}

result<model::session_list> moved_sessions(const model::session_list& from,
                                           const catalog_table& to) {
  model::session_list moved;
  auto trial = to;
  for (const auto& original : from) {
    auto session = *original;
    if (session.id.empty())
      return bad_input("failed to move a session: it has no ID");
    for (auto* checks : {&session.node_checks, &session.hidden_checks})
      for (auto& id : *checks)
        rename_agent_check(id, session.node, to);
    model::change_set topics;
    auto created =
        trial.apply(session.modified, model::session_create{session}, topics);
    if (!created)
      return fail(errc::conflict, "failed to move session " + session.id +
                                      " of node " + session.node + ": " +
                                      created.failure().text +
                                      "; try again, or destroy the session");
    moved.push_back(std::make_shared<model::session>(std::move(session)));
  }
  return moved;
}

std::vector<std::string> acl_ids(const acl_table& table) {
  std::vector<std::string> ids;
  auto add = [&](const std::string& id, const auto&) {
    ids.push_back(id);
    return true;
  };
  table.tokens().each("", add);
  table.policies().each("", add);
  table.roles().each("", add);
  // The anonymous token has the same ID as a built-in policy.
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

std::vector<std::string> add_own_acls(acl_table& consul, const acl_table& local,
                                      const std::vector<std::string>& ids) {
  auto indexes = consul.indexes();
  indexes.tokens = indexes.policies = indexes.roles =
      std::max(consul.changed(), local.changed());
  consul.restore(indexes);
  std::vector<std::string> added;
  for (const auto& id : ids) {
    auto token = local.token(id);
    auto policy = local.policy(id);
    auto role = local.role(id);
    bool has_added_token = token && consul.restore(*token);
    if ((policy && add_under_free_name(consul, *policy)) ||
        (role && add_under_free_name(consul, *role)) || has_added_token)
      added.push_back(id);
  }
  return added;
}

std::vector<model::change>
direct_writes(const state& local, const state& consul, modify_index equal_at) {
  std::vector<model::change> records;
  // Consul has a newer version, or lacks a record that is unchanged here.
  for (const auto& record : unexplained_differences(local, consul))
    if ((last_modified(record) > equal_at) == (record.after != nullptr) &&
        !is_expired_contender(record, equal_at) &&
        !follows_from_fence(record, consul, equal_at))
      records.push_back(record);
  for (const auto& session : consul.catalog.sessions())
    if (session->modified > equal_at &&
        session->node != model::consul_fence_name)
      records.push_back(record_change(change_kind::session, nullptr, session));
  return records;
}

std::vector<std::string> unrestored_records(const state& local,
                                            const state& consul,
                                            modify_index restored_at) {
  PRAETOR_ASSERT(restored_at > 0);
  std::vector<std::string> labels;
  // Consul updates its built-in ACLs, and drops fields that it does not know.
  for (const auto& record : unexplained_differences(local, consul))
    if (!record.after || (record.kind == change_kind::key &&
                          last_modified(record) <= restored_at))
      labels.push_back(record_label(record));
  if (consul.catalog.sessions_changed() <= restored_at)
    for (const auto& session : local.catalog.sessions())
      if (!consul.catalog.session(session->id))
        labels.push_back("a session of node " + session->node);
  return labels;
}

std::string record_label(const model::change& record) {
  // The ID of a session is enough to release its locks.
  if (record.kind == change_kind::session)
    return "a session of node " + record.any<model::session>().node;
  return std::string(name_of(record.kind)) + " \"" + name_of(record) + "\"";
}

} // namespace praetor::storage
