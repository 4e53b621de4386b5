#pragma once

// A response of the HTTP API as praetor's own components receive it, whether
// from a server, from their own agent or over a socket.

#include "http/rendered.hpp"
#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"

namespace praetor::http {

struct api_response {
  int status = 0; // 0: there was no response, and `body` has the cause
  std::string body = {};
  modify_index index = 0;
  std::vector<header> headers = {};
  /// Replaces the body in some responses to the queries of proxies.
  std::shared_ptr<const model::record_set> records = {};

  bool is_ok() const { return status == 200; }
  /// The body as an error, with `errc::denied` for status 403.
  error failure() const;
  /// Empty if the header is absent.
  std::string header_value(std::string_view name) const;
  /// Takes the place of the index for a local service.
  std::string content_hash() const;

  /// Fails for every status other than 200.
  template <class T>
  result<T> decode(result<T> (*decoder)(std::string_view)) const {
    return is_ok() ? decoder(body) : failure();
  }
};

} // namespace praetor::http
