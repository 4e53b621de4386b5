// The operator's requests: generate a token, establish and delete a peering.

#include "actors/base/random.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/peering/manager.hpp"
#include "http/records/peering/token.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/peering/addresses.hpp"
#include "storage/state/peering/trust.hpp"

namespace praetor::actors {
namespace {

// A new cluster needs a moment to elect a leader and to create its CA.
constexpr span peering_startup_wait = std::chrono::seconds(5);
// Long enough for a mesh gateway to learn its route, or for an election.
constexpr span establishment_timeout = std::chrono::seconds(8);

// The stored or a new record, if the peering has the role that is required.
result<model::peering> requested_peering(const model::peering_ptr& stored,
                                         const peering_request& call,
                                         bool is_dialer) {
  if (stored && stored->is_dialer() != is_dialer)
    return bad_input("cannot create peering with name: \"" + call.name +
                     "\"; there is " +
                     (is_dialer ? "an existing peering expecting to be dialed"
                                : "already an established peering"));
  auto record = stored ? *stored : model::peering{make_uuid(), call.name};
  if (!call.meta.empty())
    record.meta = call.meta;
  return record;
}

// A configured port binds `client_addr`, which is loopback by default. Other
// addresses may be reachable through NAT.
status check_peers_can_connect(const agent_config& config) {
  const auto& advertised = config.addresses.advertise;
  auto is_unreachable = [&](const auto& listener) {
    return listener.host != advertised &&
           (listener.host.starts_with("127.") || listener.host == "::1");
  };
  if (config.ports.grpc_tls <= 0 ||
      !std::ranges::all_of(config.addresses.grpc_tls, is_unreachable))
    return {};
  return bad_input("ports.grpc_tls listens only on loopback: add " +
                   advertised + " to addresses.grpc_tls");
}

// A crash leaves this record behind, so it must still open the previous stream
// if the token turns out to be that of another peering in the same cluster.
model::peering gateway_route(model::peering dialer,
                             const model::peering_ptr& previous) {
  if (previous && !previous->secrets.active.empty() &&
      previous->peer_server_name == dialer.peer_server_name) {
    dialer.peer_id = previous->peer_id;
    dialer.peer_roots = previous->peer_roots;
    dialer.secrets = previous->secrets;
  }
  return dialer;
}

peering_manager::write_handler
reply_when_written(const peering_manager::reply_handler& reply,
                   const std::string& token = {}) {
  return [=](const status& written) {
    if (written)
      reply(token);
    else
      reply(named("failed to write the peering", written.failure()));
  };
}

} // namespace

void peering_manager::execute(const peering_request& request,
                              reply_handler reply) {
  waiting_.push_back(
      {request, std::move(reply), io_.now() + peering_startup_wait});
  on_leadership();
  refresh();
}

void peering_manager::start_requests() {
  using verb = peering_request::verb_of;
  for (auto& call : std::exchange(waiting_, {})) {
    bool is_starting = is_leader_ ? config_.connect.enabled &&
                                        !storage::own_trust_bundle(*newest())
                                  : leader_address().empty();
    if (is_starting && io_.now() < call.deadline)
      waiting_.push_back(std::move(call));
    else if (!is_leader_)
      call.reply(no_leader());
    else
      enqueue(model::fold(call.request.name), [this, call](peer& remote) {
        if (remote.establishing)
          call.reply(fail(errc::conflict, "the peering \"" + remote.name +
                                              "\" is being established"));
        else if (call.request.verb == verb::generate_token)
          generate_token(remote, call);
        else if (call.request.verb == verb::establish)
          establish(remote, call);
        else
          remove(remote, call.reply);
      });
  }
}

// The new secret revokes an unused token, and leaves a stream alone.
void peering_manager::generate_token(peer& remote,
                                     const waiting_request& call) {
  auto state = newest();
  auto bundle = storage::own_trust_bundle(*state);
  if (!bundle)
    return call.reply(
        fail(errc::unavailable, "CA has not finished initializing"));
  auto record = requested_peering(record_of(remote), call.request, false);
  if (!record)
    return call.reply(record.failure());
  auto& manual = call.request.external_addresses;
  auto ready = peering::check_addresses("ServerExternalAddresses", manual);
  if (ready && manual.empty())
    ready = check_peers_can_connect(config_);
  auto port = ready ? io_.listen() : ready.failure();
  if (!port)
    return call.reply(port.failure());
  auto addresses = storage::advertised_peering_addresses(*state);
  if (addresses.empty() && !storage::peers_through_gateways(*state))
    addresses = {advertised_peering_address(config_)};
  if (addresses.empty() && manual.empty())
    return call.reply(bad_input("PeerThroughMeshGateways is set, but no mesh "
                                "gateway is registered"));
  record->secrets.establishment = make_uuid();
  if (record->state == model::peering_state::terminated)
    record->state = model::peering_state::pending;
  auto token = http::encode_peering_token(
      {bundle->roots, manual, addresses,
       peering::server_name(config_.datacenter, bundle->trust_domain),
       record->id, record->secrets.establishment, config_.datacenter});
  put(remote, *record, reply_when_written(call.reply, token));
}

void peering_manager::establish(peer& remote, const waiting_request& call) {
  auto token = http::decode_peering_token(call.request.token);
  if (!token)
    return call.reply(token.failure());
  auto state = newest();
  if (auto own = storage::own_trust_bundle(*state);
      own && token->server_name ==
                 peering::server_name(config_.datacenter, own->trust_domain))
    return call.reply(
        bad_input("cannot create a peering within the same cluster \"" +
                  token->server_name + "\""));
  auto previous = record_of(remote);
  auto record = requested_peering(previous, call.request, true);
  if (!record)
    return call.reply(record.failure());
  // The wrong token would send this peer's exports to another cluster.
  if (record->state == model::peering_state::active &&
      record->peer_server_name != token->server_name)
    return call.reply(bad_input("the peering \"" + remote.name +
                                "\" is active with another cluster: delete it "
                                "first, or choose another name"));
  auto dialer = peering::with_token(*record, *token);
  // Local mesh gateways route only to the peers in the state.
  bool writes_ahead =
      storage::peers_through_gateways(*state) && !remote.status.is_connected;
  remote.establishing = std::make_unique<establishment>(
      establishment{dialer, token->secret, previous, writes_ahead, call.reply,
                    io_.now() + establishment_timeout});
  remote.establishing->record.secrets.active =
      peering::next_stream_secret(dialer.secrets.active, make_uuid());
  remote.failures = 0;
  remote.next_dial = {};
  if (writes_ahead)
    put(remote, gateway_route(dialer, previous), log_failure(remote));
}

void peering_manager::finish_establishment(peer& remote,
                                           const status& exchanged) {
  std::shared_ptr exchange = std::move(remote.establishing);
  PRAETOR_ASSERT(exchange);
  auto replaced = fail(errc::unavailable, "the peering was established again");
  close(exchange->attempt, replaced);
  enqueue(remote.name, [=, this](peer& same) {
    auto stored = record_of(same);
    auto overwrite = [&](model::peering record, const write_handler& done) {
      record.modified = stored ? stored->modified : 0;
      put(same, std::move(record), done);
    };
    if (exchanged) {
      close(std::exchange(same.link, 0), replaced);
      same.status = {};
      same.failures = 0;
      return overwrite(exchange->record, [=, this, &same](auto& written) {
        // Consul's clients expect to see the state ESTABLISHING first.
        same.next_dial = io_.now() + peering::redial_delay(0, 1);
        reply_when_written(exchange->reply)(written);
      });
    }
    auto report = [=, &same](const status& undone) {
      log_failure(same)(undone);
      exchange->reply(
          named("failed to establish the peering", exchanged.failure()));
    };
    if (!exchange->is_written_ahead || !stored)
      report({});
    else if (exchange->previous)
      overwrite(*exchange->previous, report);
    else
      write(same, model::peering_remove{stored->id}, report);
  });
}

void peering_manager::remove(peer& remote, const reply_handler& reply) {
  auto record = record_of(remote);
  if (!record)
    return reply(std::string());
  write(remote, model::peering_remove{record->id},
        [this, &remote, reply](const status& written) {
          if (written) {
            close_with(std::exchange(remote.link, 0), peering::deleted());
            remote.status = {};
          }
          reply_when_written(reply)(written);
        });
}

} // namespace praetor::actors
