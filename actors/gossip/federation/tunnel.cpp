#include "actors/gossip/federation/tunnel.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "protocol/gossip/settings.hpp"

#include <caf/send.hpp>

namespace praetor::actors {

struct gossip_tunnel_parts {
  io::carrier* carrier = nullptr;
  gossip::gateway_address own_address;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_tunnel_parts)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::gossip::packet)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::gossip::exchange)

namespace praetor::actors {
namespace {

using gossip_tunnel_actor = caf::typed_actor<
    // From other servers: the sender's gateway address, and the bytes.
    caf::reacts_to<at::received, std::string, std::string>,
    caf::replies_to<at::call, std::string, std::string>::with<std::string>,
    // From the local prober.
    caf::reacts_to<at::adopt, caf::actor>,
    caf::reacts_to<at::publish, gossip::packet>,
    caf::reacts_to<at::execute, gossip::exchange>,
    caf::reacts_to<at::report, pool_event>>;

struct gossip_tunnel_state : gossip_tunnel_parts {
  gossip_tunnel_state() = default;
  static constexpr const char* name = "gossip_tunnel";

  gossip_prober_actor prober;
  /// By member name. Holding a handle keeps its connection open, so that
  /// handshakes do not distort the round-trip times.
  std::map<std::string, gossip_tunnel_actor> connected;

  [[nodiscard]] gossip_tunnel_actor reach(const std::string& address) const {
    return caf::actor_cast<gossip_tunnel_actor>(
        carrier->reach(address, gossip_tunnel_name, io::priority::control));
  }
  [[nodiscard]] bool accepts(const std::string& sender) const {
    return prober && sender.size() <= gossip::host_bytes_max &&
           gossip::parse_gateway_address(sender);
  }
};

using gossip_tunnel_ptr =
    io::pinned_ptr<gossip_tunnel_actor, gossip_tunnel_state>;

class tunnel_reply final : public gossip_reply_port {
public:
  explicit tunnel_reply(caf::typed_response_promise<std::string> promise)
      : promise_(std::move(promise)) {}
  void send(std::string bytes) override { promise_.deliver(std::move(bytes)); }

private:
  caf::typed_response_promise<std::string> promise_;
};

// No timer is needed: the carrier fails the requests to a silent peer.
void exchange_through_tunnel(gossip_tunnel_ptr self,
                             const gossip::exchange& exchange) {
  auto report = [self,
                 ticket = exchange.which](gossip::exchange_answer answer) {
    self->send(self->state.prober, at::report::value,
               gossip_answer{.which = ticket, .what = std::move(answer)});
  };
  request(self, self->state.reach(exchange.to.host), at::call::value,
          to_text(self->state.own_address), exchange.bytes)
      .then(
          [report](const std::string& response) {
            if (response.empty())
              report(gossip::exchange_failure{
                  .text = "the server rejected the message; check that all "
                          "datacenters use the same gossip encryption key"});
            else
              report(response);
          },
          [self, report](caf::error& cause) {
            report(
                gossip::exchange_failure{.text = self->system().render(cause)});
          });
}

void update_tunnel_peers(gossip_tunnel_state& state, const pool_event& event) {
  const auto* change = std::get_if<gossip::member_change>(&event.what);
  if (change == nullptr)
    return;
  auto address = gateway_address_of(change->who, state.own_address.datacenter);
  if (address && is_present(change->who) &&
      change->what != gossip::change::reaped)
    state.connected[change->who.name] = state.reach(to_text(*address));
  else
    state.connected.erase(change->who.name);
}

gossip_tunnel_actor::behavior_type gossip_tunnel(gossip_tunnel_ptr self,
                                                 gossip_tunnel_parts parts) {
  static_cast<gossip_tunnel_parts&>(self->state) = std::move(parts);
  self->set_default_handler(caf::drop);
  return {
      [self](at::received, const std::string& sender,
             const std::string& bytes) {
        if (self->state.accepts(sender) &&
            bytes.size() <= gossip::datagram_bytes_max)
          self->send(self->state.prober, at::received::value,
                     gossip_datagram{.from = {.host = sender}, .bytes = bytes});
      },
      [self](at::call, const std::string& sender, const std::string& bytes) {
        auto promise = self->make_response_promise<std::string>();
        if (self->state.accepts(sender))
          self->send(
              self->state.prober, at::call::value,
              gossip_call{.from = {.host = sender},
                          .bytes = bytes,
                          .reply = std::make_shared<tunnel_reply>(promise)});
        else
          promise.deliver(std::string());
        return promise;
      },
      [self](at::adopt, const caf::actor& prober) {
        self->state.prober = caf::actor_cast<gossip_prober_actor>(prober);
        self->send(self->state.prober, at::subscribe::value,
                   caf::actor_cast<gossip_listener_actor>(self));
      },
      [self](at::publish, const gossip::packet& packet) {
        self->send(self->state.reach(packet.to.host), at::received::value,
                   to_text(self->state.own_address), packet.bytes);
      },
      [self](at::execute, const gossip::exchange& exchange) {
        exchange_through_tunnel(self, exchange);
      },
      [self](at::report, const pool_event& event) {
        update_tunnel_peers(self->state, event);
      },
  };
}

class tunnel_port final : public gossip_port {
public:
  tunnel_port(gossip_tunnel_actor tunnel, std::unique_ptr<gossip_port> sockets)
      : tunnel_(std::move(tunnel)), sockets_(std::move(sockets)) {}

  void open(gossip_prober_actor prober) override {
    caf::anon_send(tunnel_, at::adopt::value,
                   caf::actor_cast<caf::actor>(prober));
    sockets_->open(std::move(prober));
  }
  void send(const gossip::endpoint& target, std::string bytes) override {
    if (gossip::parse_gateway_address(target.host))
      caf::anon_send(tunnel_, at::publish::value,
                     gossip::packet{.to = target, .bytes = std::move(bytes)});
    else
      sockets_->send(target, std::move(bytes));
  }
  void exchange(gossip::exchange stream) override {
    if (gossip::parse_gateway_address(stream.to.host))
      caf::anon_send(tunnel_, at::execute::value, std::move(stream));
    else
      sockets_->exchange(std::move(stream));
  }

private:
  gossip_tunnel_actor tunnel_;
  std::unique_ptr<gossip_port> sockets_;
};

} // namespace

std::unique_ptr<gossip_port>
spawn_gossip_tunnel(caf::actor_system& system, io::loop& loop,
                    io::carrier& carrier,
                    const gossip::gateway_address& own_address,
                    std::unique_ptr<gossip_port> sockets) {
  auto tunnel = io::spawn_main(
      system, &loop, gossip_tunnel,
      gossip_tunnel_parts{.carrier = &carrier, .own_address = own_address});
  carrier.offer(gossip_tunnel_name, caf::actor_cast<caf::actor>(tunnel));
  return std::make_unique<tunnel_port>(std::move(tunnel), std::move(sockets));
}

} // namespace praetor::actors
