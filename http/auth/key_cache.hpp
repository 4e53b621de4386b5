#pragma once

// Caches JSON Web Key Sets and OIDC discovery documents, so that a login needs
// no request to the key server and survives its outage.

#include "http/auth/api_call.hpp"
#include "protocol/base/time.hpp"

#include <map>
#include <optional>

namespace praetor::http {

/// How long a document is used without a request, and thus how long a key that
/// its server has withdrawn is still accepted.
inline constexpr span key_fresh_time = std::chrono::minutes(1);
/// How long a document is used while its server fails.
inline constexpr span key_stale_time_max = std::chrono::hours(1);
/// The least time between two requests for a cached document: a client without
/// a valid token must not be able to flood the key server.
inline constexpr span key_refetch_interval = std::chrono::seconds(3);
/// An auth method has at most two documents. The oldest one is evicted.
inline constexpr std::size_t key_documents_max = 256;

class key_cache {
public:
  /// The cached response, or nothing if the request has to be sent.
  std::optional<api_answer> find(const api_call& call, instant now);

  /// Stores a valid response. Returns the response to use, which is the cached
  /// one if the server has failed.
  api_answer on_response(const api_call& call, api_answer response,
                         instant now);

private:
  struct document {
    std::string body;
    instant fetched;
    std::optional<instant> refetched; // the last attempt
  };

  document* usable_document(const api_call& call, instant now);

  /// By URL and CA: a method must not get keys that another CA has verified.
  std::map<std::pair<std::string, std::string>, document> documents_;
};

} // namespace praetor::http
