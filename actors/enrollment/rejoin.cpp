#include "actors/enrollment/rejoin.hpp"

#include "http/pki/host_certificates.hpp"
#include "protocol/model/enrollment/identity_refresh.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// Earlier addresses remain, because they can be DNS names that still work.
void add_token_addresses(model::host_identity& identity,
                         const model::join_token& token) {
  auto& saved = identity.token_addresses;
  for (const auto& address : token.addresses)
    if (std::ranges::count(saved, address) == 0 &&
        std::ranges::count(identity.servers, address) == 0)
      saved.insert(saved.begin(), address);
  saved.resize(std::min(saved.size(), 2 * model::join_addresses_max));
}

// Another cluster must not get the host's credential, so this sends a dummy.
status check_same_cluster(const model::host_identity& identity,
                          const rejoin_calls& calls) {
  constexpr std::size_t credential_bytes = 64;
  model::host_request probe;
  probe.credential.assign(credential_bytes, '-');
  probe.cluster_id = identity.trust.cluster_id;
  auto reply = calls.query(probe);
  if (reply || reply.failure().code != errc::not_found)
    return fail(
        errc::conflict,
        "this host belongs to a different cluster than the join token, or the "
        "token's servers cannot confirm its cluster" +
            (reply ? "" : ": " + reply.failure().text) +
            ".\nIf they replace lost servers, restore the backup there first."
            "\nTo start this host unchanged, run 'praetor cluster join' "
            "without a token.\nTo start over, stop the agent and move its "
            "data directory to another place.");
  return {};
}

auto query_host(const std::string& credential, const rejoin_calls& calls) {
  model::host_request request;
  request.credential = credential;
  return calls.query(request);
}

result<model::host_identity> enroll_again(const model::host_identity& saved,
                                          const std::string& token_id,
                                          const rejoin_calls& calls) {
  auto joined = calls.enroll();
  if (joined) {
    joined->host.join_token_id = token_id;
    joined->token_addresses = saved.token_addresses;
    add_revoked_servers(*joined, saved.revoked_servers);
  }
  return joined;
}

} // namespace

result<model::host_identity> rejoin_cluster(model::host_identity identity,
                                            const std::string& credential,
                                            const model::join_token& token,
                                            const rejoin_calls& calls) {
  const auto token_id = http::join_token_id(token.secret);
  if (token_id == identity.host.join_token_id)
    return identity;
  add_token_addresses(identity, token);
  const bool is_trusted = trusts_ca(identity.trust, token.ca_pin);
  if (!is_trusted) {
    // A revoked server may have the key of a retired CA.
    if (http::is_in_lineage(identity.trust, token.ca_pin))
      return identity;
    if (auto ok = check_same_cluster(identity, calls); !ok)
      return ok.failure();
  }
  auto reply = query_host(credential, calls);
  const auto code = reply ? errc::ok : reply.failure().code;
  if (code == errc::denied)
    return reply;
  if (identity.host.role == model::host_role::server) {
    if (code == errc::not_found && !is_trusted)
      return fail(errc::conflict,
                  "this server's data is from before the restore; empty its "
                  "data directory and join again");
    return identity;
  }
  // The host must also start while the servers are down.
  if (is_trusted && code != errc::not_found)
    return identity;
  return enroll_again(identity, token_id, calls);
}

result<model::host_identity> rejoin_as_unknown(model::host_identity identity,
                                               const std::string& credential,
                                               const rejoin_calls& calls) {
  auto reply = query_host(credential, calls);
  if (reply || reply.failure().code != errc::not_found)
    return identity;
  auto joined = enroll_again(identity, identity.host.join_token_id, calls);
  // A host whose token has expired still starts with its saved answers.
  if (joined || joined.failure().cause == error_cause::data_dir_in_use)
    return joined;
  return identity;
}

} // namespace praetor::actors
