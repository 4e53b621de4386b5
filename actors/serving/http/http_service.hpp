#pragma once

// The HTTP and HTTPS listeners of a node, and the sessions that begin there.

#include "actors/config/config.hpp"
#include "actors/config/tls_files.hpp"
#include "actors/net/sockets.hpp"
#include "actors/serving/http/http_session.hpp"

#include <memory>
#include <mutex>
#include <vector>

namespace praetor::actors {

/// Up to so many connections of a loop are few. Busy clients are served fastest
/// by no more threads than there are free cores. Thousands of connections are
/// mostly watchers, whom every core has to tell of a change.
inline constexpr std::size_t few_connections_max = 512;

/// A loop, and what its sessions share.
struct http_loop {
  io::loop* on = nullptr;
  const http_services* services = nullptr;
};

class http_service {
public:
  /// Binds every address and reads the certificates.
  status open(const agent_config& config);

  /// Deals new connections out over the loops, or over the first `for_few` of
  /// them while there are few. The listeners live on the first.
  void start(caf::actor_system& system, std::vector<http_loop> loops,
             std::size_t for_few);

  /// New connections are shown other certificates: those of the files, and
  /// what an authority has signed.
  status configure(const tls_settings& files, const signed_identity& more = {});

  /// Any thread.
  void limit_connections(const limit_settings& limits) {
    counts_->set_limit(limits.http_max_conns_per_client);
    limits_own_host_ = limits.has_http_max_conns;
  }

  /// Adds a TCP listener after `start`; not concurrently with `stop`.
  status listen(const std::string& address, int port, bool is_secure);

  /// Stops accepting; on the first lane's thread.
  void stop();

  using secure_ptr = std::shared_ptr<const io::tls_server>;
  /// The TLS configuration of ports.grpc_tls. Any thread.
  secure_ptr secure_for_grpc();

private:
  status open_some(const agent_config& config, bool is_secure);
  void on_socket(int socket, std::string peer, bool is_secure);
  void begin(const http_loop& where, int socket, const std::string& peer,
             const secure_ptr& secure);
  secure_ptr secure();

  caf::actor_system* system_ = nullptr;
  std::vector<http_loop> loops_;
  std::size_t loops_for_few_ = 1;
  std::size_t next_loop_ = 0;
  std::shared_ptr<io::connection_counts> counts_;
  std::shared_ptr<io::connection_counts> excess_counts_; // being rejected
  std::vector<std::unique_ptr<io::listener>> listeners_;
  std::vector<std::string> greetings_; // for the log, once they accept
  std::atomic<bool> limits_own_host_ = false;
  bool has_https_ = false;
  bool has_grpc_tls_ = false;
  std::mutex mutex_;  // guards what follows
  secure_ptr secure_; // null without an HTTPS listener
  secure_ptr secure_grpc_;
};

/// Adds a listener for each address, and returns their descriptions for the
/// log.
result<std::vector<std::string>>
open_listeners(const std::vector<endpoint>& addresses, int port,
               const unix_socket_settings& owner,
               const io::listener::accepted& accept,
               std::vector<std::unique_ptr<io::listener>>& listeners);

} // namespace praetor::actors
