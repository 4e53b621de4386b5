#include "storage/state/enrollment/revoked_nodes.hpp"

#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/enrollment/table.hpp"

#include <algorithm>

namespace praetor::storage {

void revoke_lost_servers(state& backup, const state& running) {
  if (!backup.enrollment || !running.enrollment)
    return;
  auto table = *backup.enrollment;
  for (const auto& saved : table.hosts.values("")) {
    // Revoking its name would evict a running server that is not enrolled.
    const bool has_namesake = server_instance(running.catalog, saved->node) &&
                              !find_host_by_name(running, saved->node);
    if (saved->role != model::host_role::server || has_namesake ||
        find_host(running, saved->id))
      continue;
    table.revoke_as_replaced(*saved);
  }
  for (const auto& saved : table.tokens.values("")) {
    auto token = *saved;
    // The new servers may have been built with the same generated token.
    token.is_revoked |= token.role == model::host_role::server &&
                        !find_join_token(running, token.id);
    table.put(token);
  }
  backup.enrollment =
      std::make_shared<const enrollment_table>(std::move(table));
}

bool is_node_revoked(const state& backup, const state& running,
                     const std::string& name) {
  auto node = backup.catalog.node(name);
  if (!node || !running.enrollment)
    return false;
  auto saved = find_host_by_name(backup, name);
  // An external node can have the name of a host that was revoked earlier.
  if ((!saved || saved->revoked_at != 0) && !member_check(backup.catalog, name))
    return false;
  if (saved && find_forgotten_host(running, saved->id))
    return true;
  auto holder = find_host_by_name(running, name);
  auto host = saved ? find_host(running, saved->id) : holder;
  const bool is_name_in_use = holder && holder->revoked_at == 0;
  // Applying the restore revokes an unknown host whose name is in use.
  const bool is_displaced = !host && is_name_in_use;
  if (!host)
    host = saved;
  if (!host || (host->revoked_at == 0 && !is_displaced))
    return false;
  // A host that was only reinstalled still runs its services at that address.
  auto current = running.catalog.node(name);
  return (host->revoked_at != 0 && !host->is_replaced) || !is_name_in_use ||
         !current || current->address != node->address;
}

void remove_revoked_nodes(state& backup, const state& running) {
  if (!running.enrollment)
    return;
  // Applying the restore rejects an index that leaves no room for more changes.
  if (backup.applied > UINT64_MAX / 2 || backup.ahead > UINT64_MAX / 4)
    return;
  for (const auto& node : backup.catalog.nodes()) {
    model::change_set changes;
    if (is_node_revoked(backup, running, node->name))
      apply(backup, backup.applied + 1,
            model::catalog_deregister{node->name, "", ""}, changes);
  }
}

} // namespace praetor::storage
