#include "storage/state/migration/import.hpp"

#include "protocol/model/change_types.hpp"
#include "protocol/model/fields.hpp"
#include "protocol/model/migration/migration.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// Leaves room below the largest index that a snapshot may have.
constexpr modify_index imported_index_max = UINT64_MAX / 4;

const void* imported_version(const model::change& record) {
  return (record.after ? record.after : record.before).get();
}

void import_fields(model::archive::writer& out, const model::change& record) {
  out.small(record.kind, model::change_kind::auth_method);
  out.flag(record.after != nullptr);
  encode_record(out, record.kind, imported_version(record));
}

void import_fields(model::archive::reader& in, model::change& record) {
  in.small(record.kind, model::change_kind::auth_method);
  auto& version = in.in.boolean() ? record.after : record.before;
  if (!in.failed())
    version = decode_record(in, record.kind);
}

template <class Archive, model::archive::is_a<import_batch> T>
void import_fields(Archive& a, T& batch) {
  auto& [floor, records, tombstones, keys_changed, bootstrap, authority,
         migration] = batch;
  in_order(a, floor, keys_changed, bootstrap);
  a.list(records, [](auto& to, auto& record) { import_fields(to, record); });
  a.map(tombstones, [](auto& to, auto& index) { to.number(index); });
  in_order(a, authority, migration);
}

// Records pass the same checks as those of a snapshot. All tables but that of
// the keys get the local index, because clients already watch them here.
class record_importer {
public:
  record_importer(state& on, modify_index at) : on_(on), at_(at) {}

  status apply(const import_batch& batch) {
    if (std::max(batch.keys_changed, batch.acl_bootstrap) > at_ ||
        batch.index_floor > imported_index_max)
      return bad_input("an index is out of range");
    for (auto& shard : on_.shards)
      shard.raise_last_changed(batch.keys_changed);
    for (const auto& record : batch.records) {
      auto stored = model::with_type(record.kind, [&](auto type) {
        return replace(record.any<typename decltype(type)::type>(),
                       record.after != nullptr);
      });
      if (!stored)
        return stored;
    }
    for (const auto& [key, index] : batch.tombstones)
      if (auto stored = on_.shard_for(key).replace_tombstone(key, index);
          !stored)
        return stored;
    if (batch.acl_bootstrap != 0)
      set_acl_index(&acl_indexes::bootstrap, batch.acl_bootstrap);
    if (batch.index_floor > at_)
      on_.ahead += batch.index_floor - at_;
    return batch.authority.empty() ? status() : set_authority(batch.authority);
  }

private:
  using acl_indexes = acl_table::table_indexes;

  mesh_table& mesh() {
    if (!mesh_) {
      on_.mesh = mesh_ = std::make_shared<mesh_table>(mesh_of(on_));
      mesh_->restore(mesh_table::table_indexes{at_, at_, at_});
    }
    PRAETOR_ASSERT(on_.mesh == mesh_);
    return *mesh_;
  }

  void set_acl_index(modify_index acl_indexes::*table, modify_index index) {
    PRAETOR_ASSERT(index <= at_);
    auto indexes = on_.acl.indexes();
    indexes.*table = index;
    on_.acl.restore(indexes);
  }

  status set_authority(std::string_view bytes) {
    auto authority = model::decode_authority(bytes);
    if (!authority)
      return authority.failure();
    authority->modified = authority->roots_changed = at_;
    return mesh().replace(
        std::make_shared<model::mesh_authority>(*std::move(authority)), at_);
  }

  template <class Record>
  status replace_acl(const std::shared_ptr<const Record>& old,
                     modify_index acl_indexes::*table, const Record& record,
                     bool exists) {
    set_acl_index(table, at_);
    if (old)
      on_.acl.drop(*old);
    return exists ? on_.acl.restore(record) : status();
  }

  status replace(const model::acl_token& token, bool exists) {
    return replace_acl(on_.acl.token(token.accessor), &acl_indexes::tokens,
                       token, exists);
  }
  status replace(const model::acl_policy& policy, bool exists) {
    return replace_acl(on_.acl.policy(policy.id), &acl_indexes::policies,
                       policy, exists);
  }
  status replace(const model::acl_role& role, bool exists) {
    return replace_acl(on_.acl.role(role.id), &acl_indexes::roles, role,
                       exists);
  }
  status replace(const model::acl_binding_rule& rule, bool exists) {
    return replace_acl(on_.acl.binding_rule(rule.id),
                       &acl_indexes::binding_rules, rule, exists);
  }
  status replace(const model::acl_auth_method& method, bool exists) {
    if (!exists && !on_.acl.rules_of(method.name).empty())
      return bad_input("auth method " + method.name + " has binding rules");
    return replace_acl(on_.acl.auth_method(method.name),
                       &acl_indexes::auth_methods, method, exists);
  }

  status replace(const model::kv_entry& entry, bool exists) {
    auto& table = on_.shard_for(entry.key);
    table.erase(entry.key);
    return exists ? table.restore(entry) : status();
  }

  status replace(const model::session& session, bool exists) {
    if (session.id.empty() || session.modified > at_)
      return bad_input("invalid session " + session.id);
    on_.catalog.apply(at_, model::session_destroy{session.id}, topics_);
    if (!exists)
      return {};
    auto indexes = on_.catalog.indexes();
    auto created = on_.catalog.apply(session.modified,
                                     model::session_create{session}, topics_);
    if (!created)
      return named("session " + session.id, created.failure());
    indexes.sessions = at_;
    on_.catalog.restore(indexes);
    return {};
  }

  status replace(const model::prepared_query& query, bool exists) {
    on_.queries.restore_changed(at_);
    if (on_.queries.get(query.id)) {
      auto removed = on_.queries.remove(at_, query.id, topics_);
      PRAETOR_ASSERT(removed);
    }
    return exists ? on_.queries.restore(query) : status();
  }

  status replace(const model::config_entry& entry, bool exists) {
    mesh().erase(entry);
    return exists ? mesh().restore(entry) : status();
  }

  status replace(const model::intention& intention, bool exists) {
    if (auto old = mesh().intention(intention.id))
      mesh().erase(*old);
    return exists ? mesh().restore(intention) : status();
  }

  template <class CatalogRecord>
  status replace(const CatalogRecord& /*record*/, bool /*exists*/) {
    return bad_input("catalog records are mirrored, not imported");
  }

  state& on_;
  modify_index at_;
  std::shared_ptr<mesh_table> mesh_; // null until the mesh changes
  model::change_set topics_;         // `apply_import` reports whole tables
};

} // namespace

std::string encode_import(const import_batch& batch) {
  return model::archive::written([&](auto& out) { import_fields(out, batch); });
}

result<import_batch> decode_import(std::string_view bytes) {
  model::archive::reader in{byte_reader(bytes)};
  import_batch batch;
  import_fields(in, batch);
  if (in.failed() || !in.in.at_end() ||
      (!batch.migration.empty() && !model::decode_migration(batch.migration)))
    return fail(errc::corrupt, "failed to decode the records from Consul");
  return batch;
}

status check_importable(model::change_kind kind, const void* record) {
  constexpr auto bytes_max = model::command_bytes_max - restore_part_bytes_max;
  // There can be millions of keys, and their encoding is trivial.
  if (kind == model::change_kind::key &&
      version_bytes(kind, record) < bytes_max)
    return {};
  auto bytes = model::archive::written(
      [&](auto& out) { encode_record(out, kind, record); });
  if (bytes.size() > bytes_max)
    return fail(errc::too_large, "it has " + std::to_string(bytes.size()) +
                                     " bytes; the limit is " +
                                     std::to_string(bytes_max));
  model::archive::reader in{byte_reader(bytes)};
  decode_record(in, kind);
  return in.failed() ? bad_input("praetor cannot encode it") : status();
}

std::vector<import_batch> split_import(import_batch whole) {
  // The first part has the indexes that the records of all parts rely on.
  auto records = std::exchange(whole.records, {});
  auto tombstones = std::exchange(whole.tombstones, {});
  std::vector<import_batch> parts{std::move(whole)};
  std::size_t used = 0;
  auto part_for = [&](std::size_t bytes) -> import_batch& {
    used += bytes;
    if (used > restore_part_bytes_max) {
      used = bytes;
      parts.emplace_back();
    }
    return parts.back();
  };
  for (const auto& record : records)
    part_for(version_bytes(record.kind, imported_version(record)))
        .records.push_back(record);
  for (const auto& tombstone : tombstones)
    part_for(sizeof tombstone + tombstone.first.size())
        .tombstones.insert(tombstone);
  return parts;
}

status apply_import(state& on, modify_index at, const import_batch& batch,
                    model::change_set& changes) {
  PRAETOR_ASSERT(at >= newest_index(on));
  auto next = on;
  if (auto applied = record_importer(next, at).apply(batch); !applied)
    return named("failed to store records from Consul", applied.failure());
  PRAETOR_ASSERT(next.ahead >= on.ahead);
  // Clients read no key or session here until the home changes.
  if (next.mesh != on.mesh)
    changes.everything = true;
  if (next.acl.changed() == at)
    changes.topics.emplace_back(model::topic::acl);
  if (next.queries.changed() == at)
    changes.topics.emplace_back(model::topic::all_queries);
  on = std::move(next);
  return {};
}

void apply_home_change(state& on, modify_index at, model::change_set& changes) {
  PRAETOR_ASSERT(on.migration && on.migration->modified == at);
  changes.everything = true;
  // Consul has no exact TTLs. After a rollback, the keys and sessions remain,
  // so that the blocking queries that end now return the correct result.
  on.session_limits = {};
  for (auto& shard : on.shards)
    shard.clear_limits();
  // The history does not have the writes at the other home. Starting it again
  // reports the gap to clients that follow it.
  if (on.journal.is_kept()) {
    auto roster = on.journal.roster();
    on.journal.begin(at);
    on.journal.set_roster(std::move(roster));
  }
}

} // namespace praetor::storage
