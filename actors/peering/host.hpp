#pragma once

// The sockets, certificate and Raft requests of `peering_manager`. Peers
// connect to the configured `grpc_tls` port, which they share with proxies, or
// to the default port. A follower relays their connections to the leader
// without decrypting them. Used on one loop's thread.

#include "actors/certificates/ca_runner.hpp"
#include "actors/net/sockets.hpp"
#include "actors/peering/manager.hpp"
#include "actors/peering/sockets.hpp"
#include "actors/server/server.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"

namespace praetor::actors {

class peering_host final : private peering_io {
public:
  /// All three must outlive the host's work.
  peering_host(io::loop& on, const agent_config& config, const server& core)
      : manager(*this, config, *core.readers), loop_(on), config_(config),
        core_(core), signer_(config.connect.ca_config_json) {}

  peering_manager manager;

  // These run in the actor.
  void start(caf::scheduled_actor* self) { self_ = self; }
  /// Adapts the port and the certificate to the state and the leadership.
  void refresh();
  void on_tick();

  /// Takes over a connection to the configured `grpc_tls` port.
  void classify(int socket, const std::function<void(int socket)>& on_proxy);
  void stop();

private:
  struct connection {
    std::unique_ptr<io::raw_connection> raw;
    instant accepted;
    std::string relayed_to; // empty while it is being classified
  };

  instant now() const override { return loop_.now(); }
  void post(std::function<void()> work) override;
  void propose(const model::command& command, handler done) override;
  void confirm_leadership(handler done) override;
  result<int> listen() override;
  void dial(connection_id id, const std::string& address,
            const model::peering& record, std::string greeting) override;
  std::optional<std::size_t> send(connection_id id,
                                  std::string_view bytes) override;
  void set_reading(connection_id id, bool on) override {
    sockets_.at(id)->set_reading(on);
  }
  void close(connection_id id) override;

  bool is_listening() const;
  void arm_tick();
  void renew_certificate();
  io::raw_connection& add(int socket, const std::string& relayed_to);
  void relay(int socket, const std::string& leader_address);
  void accept(int socket);
  void attach(connection_id id, int socket, praetor::io::tls_ptr ssl,
              std::string greeting);

  io::loop& loop_;
  const agent_config& config_;
  const server& core_;
  caf::scheduled_actor* self_ = nullptr;
  instant next_listen_;
  bool is_used_ = false;
  bool is_tick_armed_ = false;

  ca_runner signer_;
  std::shared_ptr<const io::tls_server> tls_;
  model::mesh_authority_ptr signed_by_;
  instant next_renewal_;

  std::vector<std::unique_ptr<io::listener>> listeners_;
  std::map<std::uint64_t, connection> connections_;
  std::uint64_t last_id_ = 0;
  std::map<connection_id, praetor::io::probe> dials_;
  std::map<connection_id, std::shared_ptr<io::peer_socket>> sockets_;
};

/// Spawns the actor of `host` on `on`, and subscribes it to the server.
peering_actor spawn_peering(caf::actor_system& system, io::loop& on,
                            io::loop& apply_loop, const server& core,
                            std::shared_ptr<peering_host> host);

} // namespace praetor::actors
