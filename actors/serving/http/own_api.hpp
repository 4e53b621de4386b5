#pragma once

// A connection to this agent's HTTP API without a socket. It has an HTTP
// session of its own, so it gets what any client with the same token would get,
// on servers and on client agents. A request on behalf of a remote client names
// that client's address in `client_header`.

#include "actors/runtime/api_client.hpp"

namespace praetor::actors {

class own_api {
public:
  using opener = std::function<http_session_actor()>;

  /// A response with a longer body becomes a failure.
  explicit own_api(std::size_t body_bytes_max = SIZE_MAX)
      : body_bytes_max_(body_bytes_max) {}

  /// Cancels the pending request, as the destructor does. The callback of a
  /// canceled request is not called.
  void call(caf::scheduled_actor* self, const opener& open, api_request query,
            api_callback done);
  bool is_pending() const;

private:
  struct connection;

  std::size_t body_bytes_max_;
  std::shared_ptr<connection> connection_;
};

} // namespace praetor::actors
