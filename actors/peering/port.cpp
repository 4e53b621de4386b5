#include "actors/peering/port.hpp"

#include "actors/base/log_line.hpp"
#include "protocol/model/peering/peering_change.hpp"
#include "storage/state/peering/addresses.hpp"

#include <unistd.h>

namespace praetor::actors {

bool peering_port::is_open() const {
  return config_.ports.grpc_tls > 0 || !listeners_.empty();
}

int peering_port::number() const {
  return config_.ports.grpc_tls > 0 ? config_.ports.grpc_tls
                                    : storage::default_peering_port;
}

status peering_port::open() {
  if (is_open())
    return {};
  if (config_.addresses.peering.empty())
    return bad_input("failed to listen for peers: ports.grpc_tls is disabled");
  std::vector<std::unique_ptr<io::listener>> bound;
  for (auto& address : config_.addresses.peering) {
    auto listener = io::listener::tcp(
        address.host, number(),
        [this](int socket, const std::string&) { on_peer_(socket); });
    if (!listener)
      return fail(errc::io,
                  "failed to listen for peers: " + listener.failure().text +
                      "; set ports.grpc_tls to a free port");
    bound.push_back(*std::move(listener));
  }
  listeners_ = std::move(bound);
  for (auto& listener : listeners_)
    listener->start_here(loop_);
  log::info("agent.server.peering: listening for peers: port={}", number());
  return {};
}

void peering_port::close() {
  listeners_.clear();
  connections_.clear();
}

io::raw_connection& peering_port::add(int socket,
                                      const std::string& relayed_to) {
  auto& added = connections_[++last_id_];
  added = {std::make_unique<io::raw_connection>(loop_, socket), loop_.now(),
           relayed_to};
  return *added.raw;
}

void peering_port::classify(int socket, const socket_handler& on_proxy) {
  if (connections_.size() >= model::peerings_max)
    return on_proxy(socket);
  auto& raw = add(socket, {});
  raw.classify([this, &raw, id = last_id_, on_proxy](bool is_peer) {
    int released = raw.release();
    connections_.erase(id);
    (is_peer ? on_peer_ : on_proxy)(released);
  });
}

void peering_port::relay(int socket, const std::string& leader_address) {
  if (leader_address.empty() || connections_.size() >= model::peerings_max) {
    ::close(socket);
    return;
  }
  auto& raw = add(socket, leader_address);
  raw.relay(leader_address, [this, id = last_id_](const status& relayed) {
    if (!relayed)
      log::warn("agent.server.peering: failed to relay a peer's connection to "
                "the leader: {}",
                relayed.failure().text);
    connections_.erase(id);
  });
}

void peering_port::expire(const std::string& leader_address) {
  std::erase_if(connections_, [&](const auto& entry) {
    auto& [raw, accepted, relayed_to] = entry.second;
    return relayed_to.empty() ? loop_.now() - accepted > peering_handshake_max
                              : relayed_to != leader_address;
  });
}

} // namespace praetor::actors
