// Wires the enrollment of `praetor cluster` into a node.

#include "actors/base/wall_clock.hpp"
#include "actors/config/adoption_check.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/enrollment/adoption.hpp"
#include "actors/enrollment/identity_keeper.hpp"
#include "actors/enrollment/renewal.hpp"
#include "actors/enrollment/server.hpp"
#include "actors/node/parts.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::actors {

status node::parts::open_identity() {
  const bool is_required = config.tls.enrollment.enabled;
  if (config.dev_mode && !is_required)
    return {};
  auto identity = load_host_identity(config.data_dir);
  if (!identity && identity.failure().code != errc::not_found)
    return identity.failure();
  if (!identity && !is_required)
    return {};
  if (!identity || !config.tls.enrollment.is_applied)
    return bad_input("enrollment.enabled is set, but data_dir is not enrolled; "
                     "run 'praetor cluster init' or 'praetor cluster join'");
  auto credential = load_host_credential(config.data_dir);
  if (!credential)
    return credential.failure();
  // The saved certificate may have expired, or have another address.
  if (config.server)
    if (auto ok =
            renew_server_certificate(*identity, make_host_request(config, {}),
                                     config.domain, wall_now());
        !ok)
      return ok;
  enrolled = std::make_shared<identity_keeper_parts>();
  enrolled->identity = *std::move(identity);
  enrolled->credential = *std::move(credential);
  enrolled->use = [this](const model::host_identity& current) {
    certificates.links()->set_revoked_servers(current.revoked_servers);
    auto chain = current.certificate;
    if (config.server)
      certificates.links()->set_restored_cas(restored_ca_pins(current.trust));
    else // as on servers, programs that have an earlier CA can then verify it
      chain += join_with(current.trust.lineage, "");
    return certificates.use_enrolled(
        {.certificate = chain,
         .key = current.key,
         .authorities = http::ca_bundle_of(current.trust)},
        http);
  };
  return enrolled->use(enrolled->identity);
}

caf::actor node::parts::serve_enrollment() {
  auto adoption = std::make_shared<const adoption_parts>(
      adoption_parts{.config = serving.live_config, .lan = gossip.lan});
  for (auto& loop : serving.per_loop)
    loop->services.adoption = adoption;
  const auto& services = serving.per_loop.front()->services;
  enrollment_server_parts setup;
  setup.config = {serving.facts, &serving.facts->config};
  setup.shared = core.readers;
  setup.node = services.node_context;
  setup.metrics = measured;
  setup.cluster = core.cluster;
  setup.lan = gossip.lan;
  setup.access = serving.access.on(0);
  setup.audit = services.audit;
  setup.time = loops.front().get();
  if (!enrolled)
    setup.use_trust = [this](const model::cluster_trust& trust) {
      // A restored backup must not change the TLS of an unrelated cluster.
      if (auto ok = check_adoption(*serving.live_config->load(),
                                   trust.authorities[0]);
          !ok)
        return ok;
      certificates.links()->set_restored_cas(restored_ca_pins(trust));
      signed_identity adopted;
      adopted.authorities = http::ca_bundle_of(trust);
      return certificates.use_enrolled(adopted, http);
    };
  auto endpoint = caf::actor_cast<caf::actor>(
      spawn_enrollment_server(system, loops.front().get(), std::move(setup)));
  carrier->offer(enrollment_server_name, endpoint);
  return endpoint;
}

void node::parts::spawn_enrollment() {
  auto endpoint = config.server ? serve_enrollment() : caf::actor();
  if (!enrolled)
    return;
  enrolled->config = {serving.facts, &serving.facts->config};
  enrolled->shared = core.readers;
  enrolled->cluster = core.cluster;
  enrolled->own_server = caf::actor_cast<enrollment_actor>(endpoint);
  enrolled->pools = {gossip.lan};
  if (gossip.wan)
    enrolled->pools.push_back(gossip.wan);
  enrolled->carrier = carrier.get();
  enrolled->time = loops.front().get();
  spawn_identity_keeper(system, *loops.front(), std::exchange(enrolled, {}));
}

} // namespace praetor::actors
