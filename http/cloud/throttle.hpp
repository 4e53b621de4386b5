#pragma once

#include "http/client/external.hpp"

namespace praetor::http::cloud {

/// Runs auto-join lookups, and honors the Retry-After header of a failed one.
class lookup_throttle {
public:
  /// Like `cloud::discover`, but fails without a request during the delay.
  result<std::vector<std::string>> discover(const std::string& entry,
                                            const client::external_io& io);

private:
  struct delay {
    std::int64_t start = 0; // Unix time in seconds
    std::int64_t end = 0;
  };
  std::map<std::string, delay> delays_; // by configured entry
};

} // namespace praetor::http::cloud
