#include "actors/node/carrier.hpp"

#include "actors/backup/backup_exchange.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/random.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/federation/gateway_locator.hpp"
#include "actors/gossip/federation/tunnel.hpp"
#include "actors/leader/acl_copier.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/raft/bootstrapper.hpp"
#include "actors/raft/generation.hpp"
#include "actors/raft/leader_client.hpp"
#include "actors/raft/link_tester.hpp"
#include "actors/raft/peer.hpp"
#include "actors/transport/basp.hpp"
#include "actors/transport/link.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

template <class T>
result<std::unique_ptr<io::carrier>> as_carrier(result<T> made) {
  if (!made)
    return made.failure();
  return std::unique_ptr<io::carrier>(*std::move(made));
}

// A client agent has few handshakes, and a thread would cost it memory. There
// are thousands of agents, so they must be patient with a busy server.
void plan_handshakes(io::link_settings& settings, bool is_server) {
  constexpr unsigned workers_max = 8;
  if (is_server) {
    settings.handshake_workers =
        std::clamp(usable_cores() / 2, 1U, workers_max);
    return;
  }
  settings.handshake_workers = 0;
  settings.limits.connected_attempt_max = std::chrono::seconds(10);
  // Certificate requests use this lane, and pause for long after a failure.
  settings.limits.control_wait_min = std::chrono::seconds(3);
  settings.limits.busy_retry_max = std::chrono::seconds(4);
}

} // namespace

cluster_client_actor::behavior_type peer_gate(peer_gate_ptr self,
                                              cluster_client_actor to) {
  PRAETOR_ASSERT(to);
  self->set_default_handler(caf::drop);
  const model::outcome denied{.accepted = false,
                              .failure = permission_denied()};
  return {
      [=](at::propose, const proposal&) { return denied; },
      [=](at::lock, const proposal&) { return denied; },
      [](at::renew, const session_id&) {
        return read_index_reply{permission_denied(), {}};
      },
      [](at::members, bool) {
        return cluster_view{permission_denied(), {}};
      },
      [](at::remove, const node_id&) { return permission_denied(); },
      [](at::transfer, const node_id&) { return permission_denied(); },
      [=](at::read, read_mode proof) {
        return self->delegate(to, at::read::value, proof);
      },
      [=](at::probe) { return self->delegate(to, at::probe::value); },
      // These are asked of the `rpc_server`.
      [](at::call, const remote_request&) {
        remote_reply refused;
        refused.failure = permission_denied();
        return refused;
      },
      [](at::unwatch, std::uint64_t) {},
      [](at::resolve, const remote_question&) { return remote_packet{}; },
      [](at::execute, const remote_query&) {
        return remote_entries{permission_denied(), {}};
      },
      [](at::sync, const std::string&) { return permission_denied(); },
      // What a server tells its own actors, it does not hear from others.
      [](at::update, const server_list&) {},
      [](at::subscribe, const leadership_listener_actor&) {},
      [](at::lead, bool) {},
      [](at::publish, const state_update&) {},
      [](at::tick) {},
  };
}

result<std::unique_ptr<io::carrier>>
make_carrier(caf::actor_system& system, io::loop& on,
             const agent_config& config, const std::string& id,
             std::shared_ptr<const io::link_tls> tls,
             std::function<void()> on_accept) {
  auto& own = config.addresses;
  std::vector<std::string> listen, ours;
  if (config.server) {
    listen.push_back(host_and_port(own.bind, config.ports.server));
    ours.push_back(advertised_server_address(config));
  }
  if (config.node_transport == "basp" && (tls->dials() || tls->demands()))
    return fail(errc::bad_input,
                "node_transport = \"basp\" does not support TLS: "
                "verify_outgoing and verify_incoming_rpc require \"link\"");
  if (config.node_transport == "basp")
    return as_carrier(io::basp::make(system, {listen, ours, {}}));
  io::link_settings chosen;
  chosen.listen = std::move(listen);
  chosen.own_addresses = std::move(ours);
  chosen.bind_address = own.bind;
  // Servers of other datacenters are talked to, too; who is whose is gossip's
  // to know, and every message of Raft names its receiver.
  chosen.cluster = all_clusters;
  chosen.node = id;
  chosen.incarnation = random_seed();
  chosen.seed = random_seed();
  chosen.tls = std::move(tls);
  chosen.on_accept = std::move(on_accept);
  if (config.tls.enrollment.is_applied)
    chosen.on_unknown_ca = [] {
      process_jobs().fail(waiting_hosts_job,
                          "they reject this cluster's CA; the server's log has "
                          "their addresses");
    };
  chosen.for_servers = {raft_name,
                        sessions_name,
                        bootstrapper_name,
                        acl_copier_name,
                        quota_source_name,
                        link_tester_name,
                        generation_source_name,
                        backup_source_name};
  chosen.for_proven_servers = {gossip_tunnel_name, gateway_locator_name};
  chosen.for_strangers = {auto_config_server_name, enrollment_server_name};
  // With auto_config alone, the signer only renews certificates.
  if (config.tls.auto_encrypt_allow_tls)
    chosen.for_strangers.push_back(certificate_signer_name);
  chosen.limits.accepted_of_one_max = config.limits.rpc_max_conns_per_client;
  chosen.limits.handshake_max = config.limits.rpc_handshake_timeout;
  // Before a cluster exists, the servers have no certificates either, and
  // waiting client agents must not keep them from each other.
  if (config.tls.enrollment.enabled && !config.tls.enrollment.is_applied)
    chosen.limits.strangers_max = chosen.limits.accepted_max;
  plan_handshakes(chosen, config.server);
  return as_carrier(io::link::make(system, on, std::move(chosen)));
}

} // namespace praetor::actors
