#include "storage/state/restore/restore_preview.hpp"

#include "storage/state/clients/limits.hpp"
#include "storage/state/enrollment/host_tokens.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::storage {
namespace {

using model::change_kind;

template <class Record>
std::string preview_label(change_kind kind,
                          const std::shared_ptr<const Record>& record) {
  auto name = model::name_of(model::change{.after = record, .kind = kind});
  // The history names these by their IDs, which an operator does not know.
  if constexpr (std::is_same_v<Record, model::acl_token>)
    name += " (" + record->description + ")";
  else if constexpr (std::is_same_v<Record, model::acl_policy> ||
                     std::is_same_v<Record, model::acl_role>)
    name = record->name;
  return std::string(model::name_of(kind)) + " " + name;
}

template <class Record>
bool survives_restore(const Record& current, const Record& archived) {
  if constexpr (std::is_same_v<Record, model::client_limit>)
    return current.rate == archived.rate && current.expires == archived.expires;
  else
    return is_same(current, archived);
}

// `archived` is null if the snapshot lacks the record.
template <class Record>
void preview_record(change_kind kind,
                    const std::shared_ptr<const Record>& current,
                    const std::shared_ptr<const Record>& archived,
                    restore_plan& plan) {
  if (!archived) {
    ++plan.removed;
    plan.name_deleted(preview_label(kind, current));
  } else if (survives_restore(*current, *archived)) {
    ++plan.unchanged;
  } else {
    plan.name_overwritten(preview_label(kind, current));
  }
}

restore_plan preview_keys(const state& archived, const state& current) {
  restore_plan plan;
  for (const auto& shard : current.shards)
    shard.each("", [&](const kv_table::entry_ptr& entry) {
      preview_record(change_kind::key, entry,
                     archived.shard_for(entry->key).get(entry->key), plan);
      return true;
    });
  for (const auto& shard : archived.shards)
    plan.written += shard.size();
  plan.written -= plan.unchanged;
  return plan;
}

template <class Tree>
restore_plan preview_tree(change_kind kind, const Tree& archived,
                          const Tree& current) {
  restore_plan plan;
  current.each("", [&](const auto& key, const auto& record) {
    preview_record(kind, record, archived.get(key), plan);
    return true;
  });
  plan.written = archived.size() - plan.unchanged;
  return plan;
}

// The record of a peering changes with its connection, so only its ID counts.
restore_plan preview_peerings(const state& archived, const state& current) {
  restore_plan plan;
  for (const auto& peer : all_peers(current))
    if (find_peer_by_id(archived, peer->peering->id)) {
      ++plan.unchanged;
    } else {
      ++plan.removed;
      plan.name_deleted("peering " + peer->peering->name);
    }
  plan.written = all_peers(archived).size() - plan.unchanged;
  return plan;
}

} // namespace

std::vector<restored_kind> preview_restore(const state& archived,
                                           const state& current) {
  std::vector<restored_kind> kinds{{"keys", preview_keys(archived, current)}};
  auto add = [&](const char* name, change_kind kind, const auto& from,
                 const auto& onto) {
    kinds.push_back({name, preview_tree(kind, from, onto)});
  };
  const auto saved = archived.catalog.records();
  const auto catalog = current.catalog.records();
  add("nodes", change_kind::node, saved.nodes, catalog.nodes);
  add("services", change_kind::service, saved.services, catalog.services);
  add("checks", change_kind::check, saved.checks, catalog.checks);
  add("sessions", change_kind::session, saved.sessions, catalog.sessions);
  add("queries", change_kind::query, archived.queries.records(),
      current.queries.records());
  add("config entries", change_kind::config_entry,
      mesh_of(archived).entry_records(), mesh_of(current).entry_records());
  add("intentions", change_kind::intention,
      mesh_of(archived).intention_records(),
      mesh_of(current).intention_records());
  const auto acl = acl_with_current_hosts(archived, current);
  add("tokens", change_kind::token, acl.tokens(), current.acl.tokens());
  add("policies", change_kind::policy, acl.policies(), current.acl.policies());
  add("roles", change_kind::role, acl.roles(), current.acl.roles());
  add("auth methods", change_kind::auth_method, acl.auth_methods(),
      current.acl.auth_methods());
  add("binding rules", change_kind::binding_rule, acl.binding_rules(),
      current.acl.binding_rules());
  add("rate limits", change_kind::rate_limit,
      client_limits_of(archived).records, client_limits_of(current).records);
  kinds.push_back({"peerings", preview_peerings(archived, current)});
  std::erase_if(kinds, [](const restored_kind& kind) {
    return kind.plan.written + kind.plan.removed + kind.plan.unchanged == 0;
  });
  return kinds;
}

} // namespace praetor::storage
