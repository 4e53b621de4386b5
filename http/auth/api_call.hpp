#pragma once

// Requests to other services, by which a server checks credentials, and their
// answers. Who makes them sends nothing: an actor does.

#include "protocol/base/fair/client_id.hpp"

#include <cstddef>
#include <string>

namespace praetor::http {

/// Longer answers are refused; reviews and key sets have some kilobytes.
inline constexpr std::size_t api_answer_bytes_max = std::size_t{1} << 20;

/// How a request uses the `key_cache`.
enum class cache_mode {
  bypass,
  prefer,  // a fresh cached response is enough
  refetch, // the cached response lacks a key; subject to a rate limit
  replace, // always sent, and its failure is reported
};

struct api_call {
  std::string method = "GET";
  std::string url;
  std::string bearer; // the token that we show; empty: none
  std::string body;   // JSON
  /// PEM of the only authority that may vouch for the service; empty: those
  /// that the system trusts.
  std::string authority;
  cache_mode cache = cache_mode::bypass;
  client_id client{};
  bool is_form = false; // the body is URL-encoded instead
  std::string basic =
      {}; // credentials for HTTP basic authentication, in base64
};

struct api_answer {
  int status = 0;
  std::string body;
  /// Which request has no answer, and why; empty: there is one.
  std::string failure;
  bool is_cached = false;
  /// Why a cached document is returned although the request was sent.
  std::string refresh_failure = {};
};

} // namespace praetor::http
