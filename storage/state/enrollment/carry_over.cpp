// Combines the enrollment records of a backup with those of the running
// cluster.

#include "storage/state/enrollment/host_tokens.hpp"
#include "storage/state/enrollment/table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

/// Hosts ignore older generations, and may have seen some after the backup.
constexpr std::uint64_t restore_generation_gap = 1000;

template <class T>
void append_distinct(std::vector<T>& list, const std::vector<T>& more,
                     std::size_t size_max) {
  for (const auto& item : more)
    if (list.size() < size_max && std::ranges::count(list, item) == 0)
      list.push_back(item);
}

// The backup's keys become the active ones, because its hosts know no others.
// The proposer has usually put the running CA first (`succeed_agent_cas`).
model::cluster_trust merge_trust(model::cluster_trust backup,
                                 const model::cluster_trust& running) {
  // A rotation needs one free place in each list.
  append_distinct(backup.authorities, running.authorities,
                  model::agent_cas_max - 1);
  append_distinct(backup.gossip_keys, running.gossip_keys,
                  model::cluster_gossip_keys_max - 1);
  backup.generation =
      std::max(backup.generation, running.generation) + restore_generation_gap;
  backup.rotation.clear();
  return backup;
}

void merge_backup_host(enrollment_table& table, model::host_record host) {
  if (table.hosts.get(host.id) || table.revoked.get(host.id) ||
      table.forgotten.get(host.id))
    return;
  const auto name = model::fold(host.node);
  for (const auto& holder :
       {table.names.get(name), table.forgotten_names.get(name)})
    if (holder && holder->revoked_at == 0) {
      host.revoked_at = std::max(holder->enrolled_at, wall_ns{1});
      host.is_replaced = true;
    }
  table.put(host);
}

// New servers store their generated tokens again, as valid ones. A client agent
// that has used one in spite of its revocation must not get the backup's keys.
void merge_backup_tokens(enrollment_table& table,
                         const enrollment_table& backup) {
  for (const auto& token : backup.tokens.values(""))
    if (!table.tokens.get(token->id) || token->is_revoked)
      table.put(*token);
  for (const auto* hosts : {&table.hosts, &table.forgotten})
    for (const auto& enrolled : hosts->values(""))
      if (const auto token = backup.tokens.get(enrolled->join_token_id);
          token && token->is_revoked &&
          enrolled->role == model::host_role::client)
        table.revoke_as_replaced(*enrolled);
}

void merge_backup(enrollment_table& table, const enrollment_table& backup) {
  if (backup.trust->cluster_id != table.trust->cluster_id) {
    table.trust = std::make_shared<const model::cluster_trust>(
        merge_trust(*backup.trust, *table.trust));
    merge_backup_tokens(table, backup);
  }
  for (const auto& host : backup.revoked.values(""))
    if (!table.revoked.get(host->id))
      table.put(*host);
  for (const auto* hosts : {&backup.hosts, &backup.forgotten})
    for (const auto& saved : hosts->values(""))
      merge_backup_host(table, *saved);
}

// What is older than the cluster's own backup, but not in it, has come from
// another cluster. It is not revoked, so that the other backup can be restored
// again.
void drop_foreign_records(enrollment_table& table, const enrollment_table& own,
                          wall_ns saved_at) {
  for (const auto& token : table.tokens.values(""))
    if (token->created_at < saved_at && !token->is_revoked &&
        !own.tokens.get(token->id))
      table.tokens.erase(token->id);
  for (const auto* hosts : {&table.hosts, &table.forgotten})
    for (const auto& host : hosts->values(""))
      if (host->role == model::host_role::client &&
          host->enrolled_at < saved_at && !own.hosts.get(host->id) &&
          !own.forgotten.get(host->id) && !own.tokens.get(host->join_token_id))
        table.erase(*host);
}

} // namespace

void carry_over_enrollment(const state& running, state& restored,
                           wall_ns saved_at) {
  if (!running.enrollment)
    return;
  auto table = *running.enrollment;
  if (restored.enrollment) {
    if (saved_at > 0)
      drop_foreign_records(table, *restored.enrollment, saved_at);
    merge_backup(table, *restored.enrollment);
  }
  for (const auto* gone : {&table.revoked, &table.forgotten})
    for (const auto& host : gone->values(""))
      delete_host_tokens(restored.acl, restored.restored, *host);
  // One conflicting record must not fail the restore. `doctor` reports the
  // agent whose token is missing.
  for (const auto& host : table.hosts.values(""))
    static_cast<void>(
        create_host_tokens(restored.acl, restored.restored, *host));
  restored.enrollment =
      std::make_shared<const enrollment_table>(std::move(table));
}

acl_table acl_with_current_hosts(const state& backup, const state& running) {
  auto adjusted = backup;
  adjusted.restored = std::max(newest_index(backup), backup.acl.changed()) + 1;
  if (auto saved = std::exchange(adjusted.enrollment, nullptr))
    for (const auto& host : saved->hosts.values(""))
      if (!find_host(running, host->id))
        delete_host_tokens(adjusted.acl, adjusted.restored, *host);
  carry_over_enrollment(running, adjusted);
  return adjusted.acl;
}

} // namespace praetor::storage
