#include "storage/state/enrollment/table.hpp"

#include "protocol/base/uuid.hpp"
#include "protocol/model/enrollment/rotation.hpp"
#include "storage/state/enrollment/host_tokens.hpp"

#include <algorithm>
#include <tuple>

namespace praetor::storage {
namespace {

/// For this long after its expiry, a join token gets a precise error.
constexpr span expired_token_retention = std::chrono::hours(30 * 24);

bool is_older_than(wall_ns event, span age, wall_ns now) {
  return now > age.count() && event < now - age.count();
}

/// Changes copies of the tables, which the caller discards after an error.
struct enrollment_changer {
  const state* before = nullptr;
  modify_index at = 0;
  enrollment_table table;
  acl_table acl;

  status operator()(const model::trust_create& change) {
    if (table.trust)
      return fail(errc::conflict, "the cluster already has an agent CA");
    auto ok = set_trust(change.trust);
    return ok && change.founder ? add_host(*change.founder) : ok;
  }

  status operator()(const model::trust_update& change) {
    if (change.trust.generation != table.trust->generation + 1)
      return fail(errc::conflict,
                  "the cluster's keys were changed concurrently; try again");
    return set_trust(change.trust);
  }

  status operator()(const model::join_token_create& change) {
    const bool is_full = table.tokens.size() >= join_tokens_max;
    auto now = change.token.created_at;
    for (const auto& token : table.tokens.values(""))
      if (is_older_than(token->expires_at, expired_token_retention, now) ||
          (is_full && !model::check_usable(*token, now)))
        table.tokens.erase(token->id);
    if (table.tokens.size() >= join_tokens_max)
      return fail(errc::conflict, "the limit of " +
                                      std::to_string(join_tokens_max) +
                                      " active join tokens is reached");
    if (table.tokens.get(change.token.id))
      return fail(errc::conflict, "the join token's ID is in use; try again");
    table.put(change.token);
    return {};
  }

  status operator()(const model::join_token_revoke& change) {
    auto found = table.tokens.get(change.id);
    if (!found)
      return fail(errc::not_found, "no join token has this ID");
    auto token = *found;
    token.is_revoked = true;
    table.put(token);
    // The operator cannot see these hosts, so they must not outlive the token.
    for (const auto& host : table.forgotten.values(""))
      if (host->join_token_id == token.id)
        revoke(*host, host->forgotten_at, true);
    return {};
  }

  status operator()(const model::host_enroll& change) {
    auto host = change.host;
    if (find_host(*before, host.id))
      return {};
    if (auto ok = check_enrollment(*before, host); !ok)
      return ok;
    auto holder = find_host_by_name(*before, host.node);
    if ((holder ? holder->id : "") != change.replaces)
      return fail(errc::conflict,
                  "another host has just joined as \"" + host.node + "\"");
    if (holder && holder->revoked_at == 0)
      revoke(*holder, host.enrolled_at, true);
    if (auto gone = table.forgotten_names.get(model::fold(host.node));
        gone && gone->id != host.id)
      revoke(*gone, host.enrolled_at, true);
    auto token = *table.tokens.get(host.join_token_id);
    host.forget_after = token.forget_after;
    ++token.uses;
    table.put(token);
    return add_host(host);
  }

  status operator()(const model::host_confirm& change) {
    auto found = table.hosts.get(change.id);
    if (found && change.generation > found->generation &&
        change.generation <= table.trust->generation) {
      auto host = *found;
      host.generation = change.generation;
      table.put(host);
    }
    return {};
  }

  status operator()(const model::host_revoke& change) {
    auto host = find_host(*before, change.id);
    if (!host)
      return fail(errc::not_found, "no enrolled host has this ID");
    // Only `revoke -absent` bypasses this list. It frees the name, as a
    // replacement does.
    auto by_name = model::rotation_of(*table.trust).revoking;
    if (host->revoked_at == 0)
      revoke(*host, change.now,
             host->role == model::host_role::client &&
                 std::ranges::count(by_name, host->id) == 0);
    return {};
  }

  status operator()(const model::host_forget& change) {
    auto found = table.hosts.get(change.id);
    auto revoking = model::rotation_of(*table.trust).revoking;
    if (!found || found->forget_after == span{} ||
        std::ranges::count(revoking, change.id) > 0)
      return {};
    auto host = *found;
    host.forgotten_at = std::max(change.now, wall_ns{1});
    table.put(host);
    delete_host_tokens(acl, at, host);
    return {};
  }

  status operator()(const model::host_readmit& change) {
    auto found = table.forgotten.get(change.id);
    if (!found)
      return {};
    auto host = *found;
    host.forgotten_at = 0;
    table.put(host);
    return create_host_tokens(acl, at, host);
  }

  status operator()(const model::host_purge& change) {
    table.erase_forgotten(change.id);
    return {};
  }

  status operator()(const model::host_release_name& change) {
    if (auto found = table.hosts.get(change.id)) {
      auto host = *found;
      host.is_replaced = true;
      table.put(host);
    }
    return {};
  }

  status set_trust(const model::cluster_trust& trust) {
    table.trust = std::make_shared<const model::cluster_trust>(trust);
    return model::check_trust(trust);
  }

  bool has_room_for_host() const {
    return table.hosts.size() + table.revoked.size() < enrolled_hosts_max;
  }

  status add_host(const model::host_record& host) {
    if (auto ok = check_host_record(host); !ok)
      return ok;
    if (!has_room_for_host())
      forget_revoked_hosts(host.enrolled_at);
    if (!has_room_for_host())
      return fail(errc::conflict,
                  "the limit of " + std::to_string(enrolled_hosts_max) +
                      " enrolled hosts is reached; revoke those that no "
                      "longer exist");
    table.put(host);
    return create_host_tokens(acl, at, host);
  }

  // Their certificates have expired, and an unknown credential is rejected too.
  void forget_revoked_hosts(wall_ns now) {
    for (const auto& host : table.revoked.values("")) {
      if (!is_older_than(host->revoked_at, table.trust->certificate_ttl, now))
        continue;
      table.revoked.erase(host->id);
      table.revoked_servers.erase(host->id);
      auto name = model::fold(host->node);
      for (auto* index : {&table.names, &table.last_revoked})
        if (index->get(name) == host)
          index->erase(name);
    }
  }

  void revoke(model::host_record host, wall_ns now, bool is_replaced) {
    host.revoked_at = std::max(now, wall_ns{1});
    host.is_replaced |= is_replaced;
    table.put(host);
    delete_host_tokens(acl, at, host);
  }
};

} // namespace

void enrollment_table::put(const model::join_token_record& token) {
  tokens.put(token.id, std::make_shared<const model::join_token_record>(token));
}

void enrollment_table::revoke_as_replaced(model::host_record host) {
  host.revoked_at = std::max(host.enrolled_at, wall_ns{1});
  host.is_replaced = true;
  put(host);
}

void enrollment_table::erase_forgotten(const std::string& id) {
  if (auto host = forgotten.get(id)) {
    forgotten_names.erase(model::fold(host->node));
    forgotten.erase(id);
  }
}

// `names` must depend only on the records, because snapshots do not contain it.
void enrollment_table::put(const model::host_record& host) {
  auto record = std::make_shared<const model::host_record>(host);
  auto name = model::fold(host.node);
  auto rank = [](const model::host_record& x) {
    return std::tuple(x.revoked_at, x.id);
  };
  erase_forgotten(host.id);
  if (host.revoked_at == 0 && host.forgotten_at != 0) {
    erase(host);
    forgotten.put(host.id, record);
    forgotten_names.put(name, record);
    return;
  }
  if (host.revoked_at == 0) {
    hosts.put(host.id, record);
    names.put(name, record);
    return;
  }
  hosts.erase(host.id);
  revoked.put(host.id, record);
  if (host.role == model::host_role::server)
    revoked_servers.put(host.id, record);
  if (auto last = last_revoked.get(name); !last || rank(*last) <= rank(host))
    last_revoked.put(name, record);
  if (auto holder = names.get(name);
      !holder || holder->id == host.id || holder->revoked_at != 0)
    names.put(name, last_revoked.get(name));
}

void enrollment_table::erase(const model::host_record& host) {
  const auto name = model::fold(host.node);
  erase_forgotten(host.id);
  hosts.erase(host.id);
  names.erase(name);
  if (auto last = last_revoked.get(name))
    names.put(name, last);
}

const model::cluster_trust* trust_of(const state& from) {
  return from.enrollment ? from.enrollment->trust.get() : nullptr;
}

host_ptr find_host(const state& from, std::string_view id) {
  if (!from.enrollment)
    return nullptr;
  auto host = from.enrollment->hosts.get(id);
  return host ? host : from.enrollment->revoked.get(id);
}

host_ptr find_host_by_name(const state& from, std::string_view node) {
  return from.enrollment ? from.enrollment->names.get(model::fold(node))
                         : nullptr;
}

join_token_ptr find_join_token(const state& from, std::string_view id) {
  return from.enrollment ? from.enrollment->tokens.get(id) : nullptr;
}

host_ptr find_forgotten_host(const state& from, std::string_view id) {
  return from.enrollment ? from.enrollment->forgotten.get(id) : nullptr;
}

bool is_ephemeral_node(const state& from, std::string_view node) {
  if (!from.enrollment)
    return false;
  auto host = find_host_by_name(from, node);
  return (host && host->forget_after != span{}) ||
         from.enrollment->forgotten_names.get(model::fold(node));
}

status check_host_record(const model::host_record& host) {
  const auto& accessor = host.agent_token.accessor;
  if (host.id.empty() || !is_uuid(accessor) ||
      accessor.starts_with(model::reserved_id_prefix))
    return bad_input("the host has no ID or no agent token");
  return model::check_host_name(host.node);
}

status check_enrollment(const state& from, const model::host_record& host) {
  auto token = find_join_token(from, host.join_token_id);
  if (!token)
    return fail(errc::denied, "this cluster does not know the join token: it "
                              "was issued elsewhere, or has been deleted");
  if (auto ok = model::check_usable(*token, host.enrolled_at); !ok)
    return ok;
  if (token->role != host.role)
    return fail(errc::denied, std::string("a ") + to_text(token->role) +
                                  " token cannot enroll a " +
                                  to_text(host.role));
  if (auto ok = check_host_record(host); !ok)
    return ok;
  auto holder = find_host_by_name(from, host.node);
  if (holder && !holder->is_replaced && holder->revoked_at >= token->created_at)
    return fail(errc::denied, "host \"" + host.node +
                                  "\" was revoked after this join token was "
                                  "created; it needs a newer token");
  if (holder && holder->revoked_at == 0 && holder->role > host.role)
    return fail(errc::conflict, "the node name \"" + host.node +
                                    "\" is already in use by a server; set "
                                    "another one with -node");
  return {};
}

status apply_enrollment(state& on, modify_index at,
                        const model::enrollment_command& command,
                        model::change_set& changes) {
  auto change = model::decode_enrollment_change(command.bytes);
  if (!change)
    return change.failure();
  if (!on.enrollment && !std::holds_alternative<model::trust_create>(*change))
    return fail(errc::conflict, "the cluster has no agent CA");
  enrollment_changer changer{.before = &on,
                             .at = at,
                             .table = on.enrollment ? *on.enrollment
                                                    : enrollment_table(),
                             .acl = on.acl};
  if (auto ok = std::visit(changer, *change); !ok)
    return ok;
  if (changer.acl.changed() != on.acl.changed())
    changes.topics.emplace_back(model::topic::acl);
  changes.topics.emplace_back("enrollment");
  on.acl = std::move(changer.acl);
  on.enrollment =
      std::make_shared<const enrollment_table>(std::move(changer.table));
  return {};
}

} // namespace praetor::storage
