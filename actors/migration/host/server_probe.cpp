#include "actors/migration/host/server_probe.hpp"

#include "actors/base/random.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/config/intro_token.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/gossip_stream.hpp"
#include "actors/gossip/prober.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/node/system_config.hpp"
#include "http/client/json.hpp"
#include "http/pki/agent_certificates.hpp"
#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/memberlist.hpp"

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>
#include <future>

namespace praetor::actors::host_move {
namespace {

constexpr span gossip_probe_timeout = std::chrono::seconds(5);
constexpr span rpc_probe_timeout = std::chrono::seconds(15);

struct probe_runtime {
  explicit probe_runtime(const agent_config& config)
      : settings(config), tls(std::make_shared<io::link_tls>(config.domain)),
        carrier(make_carrier(system, loop, config, make_uuid(), tls)) {
    if (carrier)
      (*carrier)->start();
    loop.start();
  }

  system_config settings;
  caf::actor_system system{settings};
  io::loop loop{system};
  std::shared_ptr<io::link_tls> tls;
  result<std::unique_ptr<io::carrier>> carrier;
  bool has_identity = false;
};

// Never destroyed, because CAF's shutdown has known races.
probe_runtime& runtime_for(const agent_files& files) {
  static auto* const runtime =
      std::make_unique<probe_runtime>(files.config).release();
  return *runtime;
}

result<gossip::stream_message>
exchange_gossip(const agent_files& files, const std::string& address,
                const gossip::stream_message& message) {
  auto peer = parse_endpoint(address, default_lan_port);
  if (!peer)
    return peer.failure();
  const auto& config = files.config;
  gossip_seal seal(std::string(lan_pool) + "/" + config.datacenter,
                   files.gossip_keys);
  seal.must_encrypt = config.encryption.verify_outgoing;
  seal.must_verify = config.encryption.verify_incoming;
  const gossip::exchange exchange{0, *peer,
                                  seal.seal(gossip::encode_stream(message)),
                                  gossip_probe_timeout};
  auto promise = std::make_shared<std::promise<gossip::exchange_answer>>();
  auto future = promise->get_future();
  auto& loop = runtime_for(files).loop;
  loop.post([&loop, &exchange, promise] {
    io::gossip_stream::dial(loop, std::make_shared<io::gossip_stream_budget>(),
                            exchange,
                            [promise](gossip::exchange_answer response) {
                              promise->set_value(std::move(response));
                            });
  });
  auto response = future.get();
  const auto* failure = std::get_if<gossip::exchange_failure>(&response);
  if (failure != nullptr && failure->text != gossip::peer_closed_stream)
    return fail(errc::unavailable, failure->text);
  auto plain = failure != nullptr ? std::nullopt
                                  : seal.open(std::get<std::string>(response));
  if (!plain)
    return fail(errc::denied,
                address + " has another gossip key or datacenter; compare "
                          "`keyring -list` on both sides");
  auto decoded = gossip::decode_stream(*plain);
  if (decoded && std::holds_alternative<gossip::refusal>(*decoded))
    return fail(errc::denied, std::get<gossip::refusal>(*decoded).why);
  return decoded;
}

template <class Reply, class... Message>
Reply await_server(probe_runtime& runtime, const caf::actor& server,
                   const Message&... message) {
  Reply reply;
  const caf::scoped_actor self(runtime.system);
  self->request(server, rpc_probe_timeout, message...)
      .receive([&](const Reply& received) { reply = received; },
               [&](const caf::error& cause) {
                 const auto& context = cause.context();
                 reply.failure = fail(errc::unavailable,
                                      context.match_elements<std::string>()
                                          ? context.get_as<std::string>(0)
                                          : runtime.system.render(cause));
               });
  return reply;
}

// As the agent will do with auto_encrypt or auto_config. Nothing is saved.
result<signed_identity> request_trial_certificate(const agent_files& files,
                                                  const std::string& address) {
  const auto& config = files.config;
  bool has_intro = config.tls.auto_config.enabled;
  auto token =
      has_intro ? read_intro_token(config.tls.auto_config) : files.agent_token;
  auto csr = http::make_signing_request();
  if (!token || !csr)
    return token ? csr.failure() : token.failure();
  certificate_request request;
  request.node = config.node_name;
  request.datacenter = config.datacenter;
  request.token = *token;
  request.request = csr->request;
  auto& runtime = runtime_for(files);
  auto signer =
      (*runtime.carrier)
          ->reach(address,
                  has_intro ? auto_config_server_name : certificate_signer_name,
                  io::priority::control);
  auto issued = await_server<certificate_reply>(runtime, signer, request);
  if (issued.failure.code != errc::ok)
    return issued.failure;
  return signed_identity{issued.certificate, csr->key, issued.authorities,
                         issued.names_servers};
}

status load_probe_identity(const agent_files& files,
                           const std::string& address) {
  const auto& settings = files.config.tls;
  auto& tls = *runtime_for(files).tls;
  auto own = read_rpc_tls_files(settings);
  auto configured = own ? tls.configure(*own, settings) : own.failure();
  if (!configured || !settings.requests_certificate())
    return configured;
  auto issued = request_trial_certificate(files, address);
  if (auto ok = issued ? add_signed(*issued, *own) : issued.failure(); !ok)
    return named("failed to get a certificate with auto_encrypt or auto_config",
                 ok.failure());
  return tls.configure(*own, settings);
}

} // namespace

result<std::vector<probed_server>>
list_servers(const agent_files& files, const std::string& gossip_address) {
  auto response = exchange_gossip(files, gossip_address, gossip::push_pull());
  if (!response)
    return response.failure();
  std::vector<probed_server> servers;
  if (const auto* pool = std::get_if<gossip::push_pull>(&*response))
    for (const auto& [member, state] : pool->members)
      if (state == gossip::claim::alive &&
          gossip::tag_of(member.tags, "role") == "consul" &&
          gossip::tag_of(member.tags, "dc") == files.config.datacenter)
        servers.push_back(
            {member.name, gossip::to_text(member.at),
             host_and_port(member.at.host,
                           static_cast<int>(std::strtol(
                               gossip::tag_of(member.tags, "port").c_str(),
                               nullptr, 10)))});
  if (servers.empty())
    return fail(errc::not_found, gossip_address +
                                     " knows no server of the datacenter " +
                                     files.config.datacenter);
  return servers;
}

status ping_server(const agent_files& files, const probed_server& server) {
  auto response = exchange_gossip(files, server.gossip_address,
                                  gossip::ping{1, server.name});
  return response ? status() : response.failure();
}

result<boost::json::value> call_server(const agent_files& files,
                                       const probed_server& server,
                                       const std::string& target,
                                       const std::string& token) {
  auto& runtime = runtime_for(files);
  if (!runtime.carrier)
    return fail(errc::unavailable, runtime.carrier.failure().text);
  if (!runtime.has_identity)
    if (auto ok = load_probe_identity(files, server.rpc_address); !ok)
      return fail(errc::unavailable, ok.failure().text);
  runtime.has_identity = true;
  remote_request request{
      random_seed() | 1U, files.config.node_name, "GET", target, {}, {}};
  if (!token.empty())
    request.headers.push_back({"X-Consul-Token", token});
  auto reply = await_server<remote_reply>(
      runtime,
      (*runtime.carrier)
          ->reach(server.rpc_address, rpc_server_name, io::priority::bulk),
      at::call::value, request);
  if (reply.failure.code != errc::ok)
    return reply.failure;
  if (reply.status != 200)
    return fail(reply.status == 403 ? errc::denied : errc::conflict,
                reply.body);
  return http::parse_json_document(reply.body);
}

} // namespace praetor::actors::host_move
