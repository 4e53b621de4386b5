#include "actors/config/adoption_check.hpp"

#include "actors/config/tls_files.hpp"
#include "http/pki/host_certificates.hpp"

#include <openssl/err.h>

#include <algorithm>

namespace praetor::actors {

status check_adoption(const agent_config& server, const model::agent_ca& ca) {
  if (server.datacenter != server.primary_datacenter)
    return fail(errc::conflict, "a secondary datacenter cannot use enrollment");
  if (!server.acl.enabled)
    return fail(errc::conflict, "enable ACLs first: without them, any client "
                                "can download the CA's key in a snapshot");
  if (!server.tls.rpc.verify_incoming || !server.tls.verify_server_hostname)
    return fail(errc::conflict,
                "enable verify_incoming and verify_server_hostname for RPC "
                "first, because enrolled hosts require both");
  auto files = read_rpc_tls_files(server.tls);
  if (!files)
    return files.failure();
  const bool is_issuer =
      !files->own.chain.empty() &&
      std::ranges::any_of(files->authorities, [&](const auto& trusted) {
        return http::pin_of(*trusted) == ca.pin &&
               X509_verify(files->own.chain.front().get(),
                           X509_get0_pubkey(trusted.get())) == 1;
      });
  ERR_clear_error();
  if (!is_issuer)
    return bad_input("this is not the cluster's CA: it must be in the servers' "
                     "ca_file, and must have signed their cert_file");
  return {};
}

} // namespace praetor::actors
