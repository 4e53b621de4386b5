#pragma once

// Identifies the client of a request and counts its usage. The node that
// executes a request counts it; one that forwards it adds only its own time.

#include "actors/serving/clients/usage.hpp"
#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::http {
struct routed;
}

namespace praetor::actors {

/// Returns the token's ID and gives it a row, if this node has verified it.
/// Requires `with.usage`.
std::optional<client_id> verified_client(const serving_parts& with,
                                         const std::string& token);

/// The rows of a client at `host`. `sender` is called if the host needs a row.
template <class Sender>
usage_key identify_client(const serving_parts& with, const std::string& token,
                          client_id host, Sender sender) {
  auto verified = verified_client(with, token);
  if (verified)
    host = client_id{~static_cast<std::uint64_t>(host)};
  if (with.usage->find(host) == nullptr) {
    usage_label label = sender();
    label.kind = verified ? usage_kind::token_host : usage_kind::address;
    with.usage->insert(host, label);
  }
  return {verified.value_or(host), host};
}

/// Follows the requests of one connection, or one forwarded request.
class request_usage {
public:
  /// Starts a request.
  void begin(const open_request& call, const serving_parts& with,
             const std::string& token);
  /// Determines the client again, after its token has been resolved.
  void identify(const open_request& call, const serving_parts& with,
                const std::string& token);
  /// The next request may come from another address.
  void forget_host() { host_ = {}; }
  /// Counts the request, unless another node executes it.
  void count(const serving_parts& with, const http::request& request,
             const http::routed& routed, bool is_executed_here);
  /// Counts a request that is not an HTTP request.
  void count(const serving_parts& with, std::size_t bytes);
  void end(const serving_parts& with, int status, std::size_t bytes);
  void end(const serving_parts& with, const http::rendered& response) {
    end(with, response.status, response.body ? response.body->size() : 0);
  }
  client_id client() const { return key_.client; }

private:
  enum class stage : std::uint8_t { idle, identified, counted, forwarded };

  usage_key key_;
  client_id host_{}; // cached for the connection
  stage stage_ = stage::idle;
  bool reports_health_ = false; // then 429 and 503 are not rejections
};

} // namespace praetor::actors
