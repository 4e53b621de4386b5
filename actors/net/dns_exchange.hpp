#pragma once

// Sends one DNS query to name servers, one after another, until one settles it.
// Recursors are asked so on behalf of clients, and the machine's own name
// servers on behalf of this node.

#include "dns/answer.hpp"
#include "dns/message.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <netinet/in.h>
#include <uv.h>

namespace praetor::io {

using socket_addresses = std::vector<sockaddr_storage>;

/// "10.0.0.1:53" or "[::1]:53".
std::string name_of(const sockaddr_storage& address);

/// Reads an IP address, with a zone ("fe80::1%eth0") if it has one; false when
/// the host is a name.
bool read_ip_address(const std::string& host, int port, sockaddr_storage& out);

/// Reads "host", "[host]", "host:port" or "[host]:port", where the host is an
/// IP address; false when the text is none of these. Without a port it is that
/// of DNS.
bool read_server_address(const std::string& text, sockaddr_storage& out);

struct dns_exchange_options {
  std::shared_ptr<const socket_addresses> servers;
  span timeout{};         // of each server
  std::size_t rounds = 1; // how often all servers are asked
  dns::transport via = dns::transport::udp;
  /// What a server truncates over UDP is fetched again by TCP. If that fails
  /// or is longer than this, the truncated reply counts.
  std::size_t reply_bytes_max = dns::message_size_max;
};

/// Owns itself until libuv has closed all that it opened.
class dns_exchange : public std::enable_shared_from_this<dns_exchange> {
public:
  /// Gets the reply, with the id of the query, or nothing and why. Called once,
  /// and never before `start` has returned.
  using callback = std::function<void(std::string reply, std::string failure)>;

  dns_exchange(uv_loop_t* loop, dns_exchange_options options, std::string query,
               callback done);
  ~dns_exchange();

  void start();
  /// Ends it without a callback; harmless when it is over.
  void cancel();

private:
  struct attempt;

  void start_timer(std::uint64_t ms);
  void on_timer();
  void ask_next();
  bool ask(dns::transport via);
  int open_udp(const sockaddr* to);
  int open_tcp(const sockaddr* to);
  void on_connected(int error);
  void on_bytes(ssize_t size, const char* bytes);
  void on_reply(std::string reply);
  void on_failure(std::string why);
  void close_attempt();
  void finish(std::string reply);

  uv_loop_t* loop_;
  dns_exchange_options options_;
  std::string query_; // with an id of its own
  std::uint16_t client_id_;
  callback done_;
  uv_timer_t timer_{};
  std::shared_ptr<dns_exchange> self_;
  std::size_t asked_ = 0; // servers, in all rounds
  attempt* attempt_ = nullptr;
  std::string truncated_; // the reply that is being fetched again
  std::string failure_;
  bool is_over_ = false;
};

} // namespace praetor::io
