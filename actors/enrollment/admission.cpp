#include "actors/enrollment/admission.hpp"

#include "http/pki/host_certificates.hpp"
#include "protocol/health/wording.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>

namespace praetor::actors {

storage::join_token_ptr token_of_join_secret(const storage::state& state,
                                             std::string_view secret) {
  auto token = storage::find_join_token(state, http::join_token_id(secret));
  return token && token->secret_hash == http::join_secret_hash(secret)
             ? token
             : nullptr;
}

status check_name_is_free(const storage::state& state,
                          const model::host_request& request,
                          const name_holder* member, bool may_write_node,
                          wall_ns now,
                          const std::vector<std::string>& raft_addresses) {
  constexpr span startup_time = std::chrono::seconds(30);
  auto in_use = [&](errc code, const char* holder) {
    return fail(code, "the node name \"" + request.node +
                          "\" is already in use by " + holder +
                          "; set another one with -node");
  };
  auto host = storage::find_host_by_name(state, request.node);
  const bool is_enrolled = host && host->revoked_at == 0;
  if (member != nullptr) {
    if (member->is_server && request.role == model::host_role::client)
      return in_use(errc::conflict, "a server");
    // A member that was configured by hand has just stopped, to enroll.
    const bool is_same_node =
        !is_enrolled && member->node_id == request.node_id;
    if (is_same_node && may_write_node)
      return {};
    if (member->is_alive)
      return in_use(is_same_node ? errc::unavailable : errc::conflict,
                    "a live node");
  }
  if (is_enrolled && host->generation == 0 &&
      host->enrolled_at > now - startup_time.count())
    return in_use(errc::unavailable, "a host that is starting");
  // After a restore or `recover`, the catalog still shows lost servers as
  // alive.
  auto node = state.catalog.node(request.node);
  if (member == nullptr && node && is_enrolled &&
      host->role == model::host_role::server &&
      std::ranges::none_of(raft_addresses, [&](const std::string& address) {
        return address.starts_with(health::join_host_port(node->address, ""));
      }))
    return {};
  // This server's gossip may be incomplete, so the leader must agree.
  auto liveness = storage::member_check(state.catalog, request.node);
  if (liveness && liveness->status != model::check_status::critical)
    return in_use(errc::unavailable, "a live node");
  if (!liveness && !host && member == nullptr && node)
    return in_use(errc::conflict, "an external node in the catalog");
  return {};
}

model::host_identity identity_for(const storage::enrollment_table& table,
                                  const model::host_record& host) {
  model::host_identity identity;
  identity.host = host;
  identity.trust = *table.trust;
  identity.trust.rotation.clear();
  if (host.role == model::host_role::client)
    for (auto& ca : identity.trust.authorities)
      ca.key.clear();
  for (const auto& server : table.revoked_servers.values(""))
    identity.revoked_servers.push_back(server->id);
  return identity;
}

} // namespace praetor::actors
