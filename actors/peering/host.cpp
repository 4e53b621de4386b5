#include "actors/peering/host.hpp"

#include "actors/base/wall_clock.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/peering/tls.hpp"
#include "http/ca/providers.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/addresses.hpp"

#include <unistd.h>

namespace praetor::actors {

constexpr job_kind peering_listener_job{
    .name = "peering-listener",
    .problem = "Failed to accept peers",
    .advice =
        "Check that the peering port is free, and that the Connect CA works.",
    .level = health::severity::error,
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::seconds(30),
    .must_recur = true};

bool peering_host::is_listening() const {
  return config_.ports.grpc_tls > 0 || !listeners_.empty();
}

result<int> peering_host::listen() {
  int port = config_.ports.grpc_tls > 0 ? config_.ports.grpc_tls
                                        : storage::default_peering_port;
  if (is_listening())
    return port;
  if (config_.addresses.peering.empty())
    return bad_input("failed to listen for peers: ports.grpc_tls is disabled");
  std::vector<std::unique_ptr<io::listener>> bound;
  for (auto& address : config_.addresses.peering) {
    auto listener = io::listener::tcp(
        address.host, port, [this](int socket, const std::string&) {
          post([this, socket] { accept(socket); });
        });
    if (!listener)
      return fail(errc::io,
                  "failed to listen for peers: " + listener.failure().text +
                      "; set ports.grpc_tls to a free port");
    bound.push_back(*std::move(listener));
  }
  listeners_ = std::move(bound);
  for (auto& listener : listeners_)
    listener->start_here(loop_);
  log::info("agent.server.peering: listening for peers: port={}", port);
  return port;
}

void peering_host::stop() {
  manager.stop();
  listeners_.clear();
  connections_.clear();
}

io::raw_connection& peering_host::add(int socket,
                                      const std::string& relayed_to) {
  arm_tick();
  auto& added = connections_[++last_id_];
  added = {std::make_unique<io::raw_connection>(loop_, socket), loop_.now(),
           relayed_to};
  return *added.raw;
}

void peering_host::classify(int socket,
                            const std::function<void(int)>& on_proxy) {
  if (!is_used_ || connections_.size() >= model::peerings_max)
    return on_proxy(socket);
  auto& raw = add(socket, {});
  raw.classify([this, &raw, id = last_id_, on_proxy](bool is_peer) {
    int released = raw.release();
    connections_.erase(id);
    if (!is_peer)
      return on_proxy(released);
    post([this, released] { accept(released); });
  });
}

void peering_host::relay(int socket, const std::string& leader_address) {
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

void peering_host::accept(int socket) {
  arm_tick();
  if (!manager.is_leader() && !manager.is_stopped())
    return relay(socket, manager.leader_address());
  renew_certificate();
  if (auto ssl = manager.is_leader() && tls_ ? tls_->accept() : nullptr)
    return attach(manager.on_accepted(), socket, std::move(ssl), {});
  ::close(socket);
}

void peering_host::dial(connection_id id, const std::string& address,
                        const model::peering& record, std::string greeting) {
  auto on_socket = [this, id, record, greeting](const result<int>& socket) {
    auto ssl = socket ? io::make_peering_client(record.peer_roots,
                                                record.peer_server_name)
                      : socket.failure();
    if (ssl)
      return attach(id, *socket, *std::move(ssl), greeting);
    if (socket)
      ::close(*socket);
    post([this, id, cause = ssl.failure()] { manager.on_input(id, cause); });
  };
  dials_[id] = io::dial_socket(loop_, address, on_socket);
}

void peering_host::attach(connection_id id, int socket,
                          praetor::io::tls_ptr ssl, std::string greeting) {
  sockets_[id] = std::make_shared<io::peer_socket>(
      loop_, socket, std::move(ssl), [this, id](const auto& input) {
        post([this, id, input] { manager.on_input(id, input); });
      });
  sockets_[id]->start(std::move(greeting));
}

std::optional<std::size_t> peering_host::send(connection_id id,
                                              std::string_view bytes) {
  auto found = sockets_.find(id);
  if (found == sockets_.end())
    return std::nullopt;
  found->second->write(bytes);
  return found->second->unsent();
}

void peering_host::close(connection_id id) {
  dials_.erase(id);
  if (auto entry = sockets_.extract(id))
    entry.mapped()->close();
}

void peering_host::arm_tick() {
  constexpr span interval = std::chrono::milliseconds(200);
  if (!manager.is_stopped() && !std::exchange(is_tick_armed_, true))
    loop_.remind(self_, interval, at::tick::value);
}

void peering_host::on_tick() {
  is_tick_armed_ = false;
  manager.on_tick();
  auto leader_address = manager.leader_address();
  std::erase_if(connections_, [&](const auto& entry) {
    auto& [raw, accepted, relayed_to] = entry.second;
    return relayed_to.empty() ? loop_.now() - accepted > peering_handshake_max
                              : relayed_to != leader_address;
  });
  refresh();
}

void peering_host::refresh() {
  if (manager.is_stopped())
    return;
  auto state = core_.readers->state.newest().shared();
  is_used_ |= config_.peering_enabled && state->peerings != nullptr;
  bool lacks_port = false;
  if (is_used_ && !is_listening() && !config_.addresses.peering.empty())
    for (auto& stored : storage::all_peers(*state))
      lacks_port |= !stored->peering->is_dialer();
  if (lacks_port && loop_.now() >= next_listen_) {
    next_listen_ = loop_.now() + peering_retry_delay;
    auto opened = listen();
    process_jobs().report(peering_listener_job, opened, "port");
    if (!opened)
      log::error("agent.server.peering: {}", opened.failure().text);
  }
  renew_certificate();
  if (lacks_port || manager.needs_tick() || !connections_.empty())
    arm_tick();
}

void peering_host::renew_certificate() {
  if (!manager.is_leader() || !is_used_ || !is_listening())
    return;
  auto ca =
      storage::mesh_of(*core_.readers->state.newest().shared()).authority();
  if (!ca || !http::ca::can_sign(*ca) ||
      (ca == signed_by_ && loop_.now() < next_renewal_))
    return;
  signed_by_ = ca;
  next_renewal_ = instant::max();
  auto now = static_cast<std::int64_t>(wall_now_ms() / 1000);
  signer_.run<http::issued_leaf>(
      self_, http::ca::uses_vault(*ca),
      [ca, now, datacenter = config_.datacenter](http::ca::providers& signer) {
        auto name = peering::server_name(datacenter, ca->trust_domain());
        auto settings = http::read_authority_settings(ca->config_json);
        return settings
                   ? signer.sign_leaf(
                         {*ca, datacenter, "server", settings->leaf_ttl, now,
                          std::vector{name}, peering::server_uri(name)})
                   : settings.failure();
      },
      [this, now](const result<http::issued_leaf>& leaf) {
        next_renewal_ = loop_.now() + peering_retry_delay;
        auto tls = leaf ? io::make_peering_server(*leaf) : leaf.failure();
        process_jobs().report(peering_listener_job, tls, "certificate");
        if (!tls)
          return log::error("agent.server.peering: failed to issue the server "
                            "certificate: {}",
                            tls.failure().text);
        tls_ = *tls;
        next_renewal_ += std::chrono::seconds(
            std::max<std::int64_t>(leaf->valid_before - now, 0) / 2);
      });
}

} // namespace praetor::actors
