#include "actors/enrollment/admission.hpp"

#include "http/pki/host_certificates.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/enrollment/join_token.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

bool has_raft_peer_at(const std::vector<std::string>& raft_addresses,
                      const std::string& host) {
  return std::ranges::any_of(raft_addresses, [&](const std::string& address) {
    return address.starts_with(health::join_host_port(host, ""));
  });
}

// Gossip notices a loss only after some time. A host must wait for that if it
// probably replaces the member, or if no operator would repeat its command.
bool may_be_successor(const storage::state& state,
                      const model::host_request& request,
                      const name_holder& member,
                      const std::vector<std::string>& raft_addresses) {
  auto token = token_of_join_secret(state, request.join_secret);
  auto host = storage::find_host_by_name(state, request.node);
  return std::ranges::count(request.addresses, member.address) > 0 ||
         (host && host->role == model::host_role::server &&
          !has_raft_peer_at(raft_addresses, member.address)) ||
         model::is_generated_secret(request.join_secret) ||
         (token && token->forget_after != span{});
}

} // namespace

storage::join_token_ptr token_of_join_secret(const storage::state& state,
                                             std::string_view secret) {
  auto token = storage::find_join_token(state, http::join_token_id(secret));
  return token && token->secret_hash == http::join_secret_hash(secret)
             ? token
             : nullptr;
}

result<storage::host_ptr> authenticate_host(const storage::state& current,
                                            const model::host_request& request,
                                            bool may_be_outdated) {
  if (const auto* trust = storage::trust_of(current);
      trust != nullptr && !request.cluster_id.empty() &&
      request.cluster_id != trust->cluster_id)
    return fail(errc::conflict, "its servers have another cluster ID");
  auto host =
      storage::find_host(current, http::host_id_for(request.credential));
  if (!host)
    return fail(may_be_outdated ? errc::unavailable : errc::not_found,
                "the server has no record of this host");
  if (host->revoked_at != 0)
    return fail(errc::denied,
                std::string("this host was revoked") +
                    (host->is_replaced ? " while it was absent" : "") +
                    "; to enroll it again, empty its data directory and use a "
                    "new join token");
  return host;
}

bool is_join_rejection(const error& failure) {
  return failure.code == errc::denied || failure.code == errc::conflict ||
         failure.code == errc::bad_input || failure.code == errc::not_found;
}

status check_join_token(const storage::state& state,
                        const model::host_record& host, wall_ns host_clock) {
  auto ok = storage::check_enrollment(state, host);
  auto token = storage::find_join_token(state, host.join_token_id);
  if (ok || !token || token->is_revoked || host.enrolled_at < token->expires_at)
    return ok;
  auto failure = ok.failure();
  failure.text += ". The server's clock shows " +
                  format_time(host.enrolled_at / std::nano::den);
  if (host_clock <= 0)
    return failure;
  failure.text += ", and the joining host's clock " +
                  format_time(host_clock / std::nano::den);
  if (host_clock < token->expires_at)
    failure.code = disputed_expiry;
  return failure;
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
                          "; set another one with -node, or retry in a minute "
                          "if that host has just failed");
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
      return in_use(is_same_node || may_be_successor(state, request, *member,
                                                     raft_addresses)
                        ? errc::unavailable
                        : errc::conflict,
                    "a live node");
  }
  if (is_enrolled && host->generation == 0 &&
      host->enrolled_at > now - startup_time.count() &&
      host->enrolled_at - startup_time.count() < now)
    return in_use(errc::unavailable, "a host that is starting");
  // After a restore or `recover`, the catalog still shows lost servers as
  // alive.
  auto node = state.catalog.node(request.node);
  if (member == nullptr && node && is_enrolled &&
      host->role == model::host_role::server &&
      !has_raft_peer_at(raft_addresses, node->address))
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
  if (host.role == model::host_role::client) {
    identity.trust.rotation.clear();
    identity.restored_cas = restored_ca_pins(identity.trust);
    std::erase_if(identity.trust.authorities,
                  [](const model::agent_ca& ca) { return ca.key.empty(); });
    for (auto& ca : identity.trust.authorities)
      ca.key.clear();
  }
  for (const auto& server : table.revoked_servers.values(""))
    identity.revoked_servers.push_back(server->id);
  return identity;
}

} // namespace praetor::actors
