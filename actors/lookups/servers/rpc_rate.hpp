#pragma once

// Divides a client agent's `limits.rpc_rate` among its clients. The agent does
// not resolve the tokens that it forwards, so a token gets its own share once a
// server has accepted it.

#include "actors/base/clock.hpp"
#include "actors/messages/remote.hpp"
#include "protocol/base/fair/fair_rate.hpp"

#include <set>

namespace praetor::actors {

class rpc_rate {
public:
  /// A negative rate means no limit. Changed values refill the bucket.
  void configure(double rate, int burst);
  bool take(client_id client, const clock& time) {
    return !bucket_ || bucket_->take(client, time.now());
  }
  client_id sender_of(const remote_request& request) const;
  /// Learns from a response whether the token exists. Requires enabled ACLs.
  void observe(const remote_request& request, int status);

private:
  std::optional<fair_rate> bucket_;
  std::set<client_id> verified_;
};

} // namespace praetor::actors
