#pragma once

// Divides a rate, or the rejections of an overload, among clients.

#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/time.hpp"

#include <vector>

namespace praetor {

/// Counts the recent events of any number of clients in constant space. Clients
/// whose IDs collide share a counter, so a count is never too low.
class recent_shares {
public:
  /// All counts are halved after every `period` events.
  explicit recent_shares(double period) : period_(period) {}

  void add(client_id client);
  /// The client's count relative to the highest one, from 0 to 1.
  double share_of(client_id client) const;

private:
  std::vector<float> counts_; // allocated at the first event
  float highest_ = 0;
  double period_;
  double events_ = 0;
};

/// A token bucket that clients can overdraw: the less of it a client has used,
/// the further. The heaviest client cannot, so it pays for the others, and the
/// total rate stays the same. A single client sees a plain token bucket.
class fair_rate {
public:
  fair_rate(double rate, int burst);

  /// Counts a request if it is allowed. Time never goes back.
  bool take(client_id client, instant now);
  bool has_limits_of(const fair_rate& other) const {
    return rate_ == other.rate_ && burst_ == other.burst_;
  }

private:
  double rate_;
  double burst_;
  double tokens_;
  instant refilled_at_;
  recent_shares admitted_;
};

/// Moves the rejections of an overloaded queue to the heaviest clients.
class fair_shedding {
public:
  /// Takes a request that the queue would reject, and returns true if it should
  /// be served anyway. At most half are, so that the overload still ends.
  bool spares(client_id client);

private:
  static constexpr double period = 4096;

  recent_shares excess_{period};
  double credit_ = 0;
};

} // namespace praetor
