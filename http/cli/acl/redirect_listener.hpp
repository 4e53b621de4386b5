#pragma once

// Receives the redirect of a browser at the end of an OIDC login. Browsers open
// connections that they never use, so it reads from several at once.

#include "http/message.hpp"
#include "protocol/base/result.hpp"

#include <chrono>
#include <optional>
#include <vector>

namespace praetor::http::cli {

class redirect_listener {
public:
  redirect_listener() = default;
  redirect_listener(const redirect_listener&) = delete;
  redirect_listener& operator=(const redirect_listener&) = delete;
  ~redirect_listener();

  /// Listens on all addresses of HOST:PORT.
  status listen(const std::string& address);
  /// Returns the path and query of a GET request, or nothing at the deadline.
  std::optional<request>
  next_request(std::chrono::steady_clock::time_point deadline);
  /// Responds to the last request with plain text.
  void respond(const char* status_line, const std::string& text);

private:
  struct peer {
    int socket = -1;
    std::string received;
  };

  void accept_from(int listener);
  std::optional<request> read_from(std::size_t index);
  void close_peer(std::size_t index);

  std::vector<int> listeners_;
  std::vector<peer> peers_;
  std::size_t current_ = 0; // the peer that waits for `respond`
};

} // namespace praetor::http::cli
