#include "actors/enrollment/secrets.hpp"

#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "http/pki/host_certificates.hpp"

namespace praetor::actors {

model::host_record make_host_record(const model::host_request& request,
                                    const std::string& datacenter) {
  auto new_token = [] {
    return model::host_token{.accessor = make_uuid(), .secret = make_uuid()};
  };
  model::host_record host;
  host.id = http::host_id_for(request.credential);
  host.node = request.node;
  host.datacenter = datacenter;
  host.role = request.role;
  host.agent_token = new_token();
  host.dns_token = new_token();
  if (host.role == model::host_role::server)
    host.admin_token = new_token();
  host.enrolled_at = wall_now();
  return host;
}

model::cluster_trust make_cluster_trust(const model::agent_ca& ca,
                                        const std::string& gossip_key,
                                        span certificate_ttl) {
  model::cluster_trust trust;
  trust.cluster_id = make_uuid();
  trust.authorities = {ca};
  trust.lineage = {ca.certificate};
  if (!gossip_key.empty())
    trust.gossip_keys = {gossip_key};
  trust.certificate_ttl = certificate_ttl;
  return trust;
}

} // namespace praetor::actors
