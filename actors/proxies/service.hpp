#pragma once

// The gRPC listeners of a node, where proxies get their configuration.

#include "actors/messages/proxy_board.hpp"
#include "actors/serving/http/http_service.hpp"

namespace praetor::actors {

struct proxy_session_parts;

/// Another service on `ports.grpc_tls`. Both functions run on the first loop.
struct tls_port_guest {
  /// Takes each new socket, and gives back those of proxies.
  std::function<void(int socket, const std::function<void(int)>& give_back)>
      take;
  std::function<void()> stop;
};

class proxy_service {
public:
  /// Binds the addresses, if there is a port.
  /// `https` has the certificates.
  status open(const agent_config& config, http_service& https);

  const std::shared_ptr<proxy_board>& board() const { return board_; }

  /// Must be called before `start`.
  void share_tls_port(tls_port_guest guest) { guest_ = std::move(guest); }

  /// Starts to accept connections, which these loops serve.
  void start(caf::actor_system& system, std::vector<http_loop> loops,
             const dns_responder_actor& dns);

  /// Any thread.
  void limit_connections(int per_client) { counts_->set_limit(per_client); }

  /// Adds a TCP listener after `start`; not concurrently with `stop`.
  status listen(const std::string& address, int port, bool is_secure);

  /// Stops accepting and has every session send GOAWAY; on the first loop's
  /// thread.
  void stop();

private:
  status open_some(const agent_config& config, bool is_secure);
  void on_accept(bool is_secure, int socket, std::string peer);
  void on_socket(int socket, std::string peer, bool is_secure);
  void begin(std::size_t where, int socket, const std::string& peer,
             bool is_secure);

  http_service* https_ = nullptr;
  tls_port_guest guest_;
  std::shared_ptr<proxy_board> board_ = std::make_shared<proxy_board>();
  caf::actor_system* system_ = nullptr;
  std::vector<http_loop> loops_;
  std::vector<std::shared_ptr<const proxy_session_parts>> parts_; // by loop
  std::vector<std::vector<caf::weak_actor_ptr>> sessions_; // each on its loop
  std::size_t next_loop_ = 0;
  std::shared_ptr<io::connection_counts> counts_;
  std::vector<std::unique_ptr<io::listener>> listeners_;
  std::vector<std::string> greetings_; // for the log, once they accept
  std::string datacenter_;
  std::string domain_;
  std::string address_; // of this agent
  model::locality location_;
  bool allows_by_default_ = true;
  bool checks_tokens_ = false;
  bool may_listen_ = false; // now, or when an interface appears
  bool is_server_ = false;
  bool balances_streams_ = true;
};

} // namespace praetor::actors
