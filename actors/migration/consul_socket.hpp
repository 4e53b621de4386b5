#pragma once

// One keep-alive HTTP/1.1 connection to Consul. libcurl is no option here: it
// silently repeats a request, even a write, if a reused connection breaks.

#include "actors/migration/consul_client.hpp"

namespace praetor::actors {

/// Destroying it closes the connection. Only for use on its loop.
class consul_socket {
public:
  /// Gets each response, or the failure that has ended the connection.
  using receiver = std::function<void(consul_response)>;

  consul_socket(io::loop& loop, const model::consul_connection& settings,
                const std::string& address, receiver receive);
  consul_socket(const consul_socket&) = delete;
  consul_socket& operator=(const consul_socket&) = delete;
  ~consul_socket();

  /// Sends the request once the connection is established.
  void submit(const consul_request& request, const std::string& token);
  /// Whether Consul may have received the last submitted request.
  bool has_sent() const;

private:
  class connection;
  std::shared_ptr<connection> connection_;
};

} // namespace praetor::actors
