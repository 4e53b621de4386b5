#include "actors/node/auto_config_client.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/certificates/keeper.hpp"
#include "actors/config/auto_config_data.hpp"
#include "actors/config/intro_token.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/node/certificates.hpp"
#include "actors/node/system_config.hpp"
#include "actors/offline/consul_folder.hpp"
#include "http/cloud/throttle.hpp"
#include "http/pki/agent_certificates.hpp"
#include "storage/disk/posix_disk.hpp"

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>

namespace praetor::actors {
namespace {

/// Covers the server's requests for signing keys, and a leader election.
constexpr span auto_config_timeout = std::chrono::seconds(30);

/// The node's actor system cannot be used, because it depends on the settings.
struct auto_config_runtime {
  explicit auto_config_runtime(const agent_config& config) : settings(config) {}
  system_config settings;
  caf::actor_system system{settings};
  io::loop loop{system};
};

struct auto_config_response {
  signed_identity identity;
  std::string settings;
};

template <class Reply, class... Message>
Reply call_auto_config(caf::actor_system& system, const caf::actor& server,
                       const Message&... message) {
  Reply reply;
  const caf::scoped_actor self(system);
  self->request(server, auto_config_timeout, message...)
      .receive([&](const Reply& received) { reply = received; },
               [&](const caf::error& cause) {
                 reply.failure = fail(errc::unavailable,
                                      cause == caf::sec::remote_lookup_failed
                                          ? "the server does not have "
                                            "auto_config.authorization enabled"
                                          : system.render(cause));
               });
  return reply;
}

result<auto_config_response> request_auto_config(const agent_config& config,
                                                 caf::actor_system& system,
                                                 const caf::actor& server) {
  const auto& settings = config.tls.auto_config;
  auto token = read_intro_token(settings);
  if (!token)
    return token.failure();
  auto csr = http::make_signing_request();
  if (!csr)
    return csr.failure();
  const certificate_request client{.node = config.node_name,
                                   .datacenter = config.datacenter,
                                   .token = *token,
                                   .request = csr->request,
                                   .dns_names = settings.dns_sans,
                                   .addresses = settings.ip_sans};
  // The certificate comes first, so that its rejection leaves no unused token.
  auto issued = call_auto_config<certificate_reply>(system, server, client);
  if (issued.failure.code != errc::ok)
    return issued.failure;
  auto reply =
      call_auto_config<remote_reply>(system, server, at::join::value, client);
  if (reply.failure.code != errc::ok)
    return reply.failure;
  return auto_config_response{
      .identity = {.certificate = issued.certificate,
                   .key = csr->key,
                   .authorities = issued.authorities,
                   .names_servers = issued.names_servers},
      .settings = reply.body};
}

result<auto_config_response> retry_auto_config(const agent_config& config,
                                               caf::actor_system& system,
                                               io::carrier& carrier,
                                               agent_events& events) {
  auto is_interrupted = [&](span timeout) {
    auto event = events.wait(timeout);
    return event == agent_event::interrupt || event == agent_event::terminate;
  };
  auto interrupted = fail(errc::unavailable, "interrupted by a signal");
  http::cloud::lookup_throttle throttle;
  for (auto pause = certificate_retry_min;;
       pause = std::min(pause * 2, certificate_retry_max)) {
    auto servers = discover_join_addresses(
        config.tls.auto_config.server_addresses, "LAN", throttle);
    for (const auto& address : join_addresses(servers, config.ports.server)) {
      auto response =
          request_auto_config(config, system,
                              carrier.reach(address, auto_config_server_name,
                                            io::priority::control));
      if (response)
        return response;
      log::error("agent.auto_config: failed to retrieve the configuration: "
                 "addr={} error=\"{}\"",
                 address, response.failure().text);
      if (is_interrupted({}))
        return interrupted;
    }
    if (is_interrupted(pause))
      return interrupted;
  }
}

} // namespace

status with_early_carrier(const agent_config& config,
                          std::shared_ptr<const io::link_tls> tls,
                          const carrier_user& use,
                          const carrier_user& prepare) {
  // Never destroyed, because CAF's shutdown has known races.
  static auto* const runtime =
      std::make_unique<auto_config_runtime>(config).release();
  auto carrier = make_carrier(runtime->system, runtime->loop, config,
                              make_uuid(), std::move(tls));
  if (!carrier)
    return carrier.failure();
  if (prepare)
    prepare(runtime->system, **carrier);
  (*carrier)->start();
  runtime->loop.start();
  use(runtime->system, **carrier);
  (*carrier)->stop();
  runtime->loop.stop();
  return {};
}

status fetch_auto_config(const agent_config& config, agent_events& events) {
  if (auto ok = claim_data_dir(config.data_dir); !ok)
    return ok;
  auto lock = storage::directory_lock::take(config.data_dir);
  if (!lock)
    return lock.failure();
  if (auto saved = load_auto_settings(config);
      !saved && saved.failure().code != errc::not_found)
    log::warn("agent.auto_config: failed to load the saved settings: {}",
              saved.failure().text);
  if (auto token = read_intro_token(config.tls.auto_config); !token)
    return token.failure();
  node_certificates certificates;
  if (auto ok = certificates.open(config); !ok)
    return ok;
  log::info("agent.auto_config: retrieving the initial configuration");
  result<auto_config_response> response(std::in_place);
  auto fetch = [&](caf::actor_system& system, io::carrier& carrier) {
    response = retry_auto_config(config, system, carrier, events);
  };
  if (auto ok = with_early_carrier(config, certificates.links(), fetch); !ok)
    return ok;
  if (!response)
    return response.failure();
  // The settings are saved last, because they mark the exchange as complete.
  if (auto ok = save_auto_certificate(config.data_dir, response->identity); !ok)
    return ok;
  return save_auto_settings(config, response->settings);
}

} // namespace praetor::actors
