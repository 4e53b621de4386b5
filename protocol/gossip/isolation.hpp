#pragma once

// Tells an agent that is cut off from one whose servers, or fellow servers, are
// down. In doubt it is not cut off: all agents would make the same mistake at
// once.

#include "protocol/base/time.hpp"

#include <algorithm>

namespace praetor::gossip {

class isolation {
public:
  /// After a failed probe, any member in reach responds to the next one or
  /// repeats the suspicion within this time.
  static constexpr span echo_time = std::chrono::milliseconds(1500);

  /// Any packet or stream of a member.
  void on_contact() {
    silent_at_ = instant::max();
    has_refusal_ = false;
  }
  /// A host without an agent shows that the network works.
  void on_refused_connection() {
    silent_at_ = instant::max();
    has_refusal_ = true;
  }
  /// The silence of servers alone may be their own failure.
  void on_failed_probe(bool has_other_clients, instant now) {
    if (has_other_clients)
      on_missing_route(now);
  }
  /// A restarted agent probes no one until a member has responded.
  void on_rejoin_of_clients(instant now) { on_missing_route(now); }
  void on_missing_route(instant now) {
    if (!has_refusal_)
      silent_at_ = std::min(silent_at_, now + echo_time);
  }
  /// A relayed ack shows that other members reach a server that we do not.
  void on_server_ack(bool is_relayed) {
    relayed_acks_ =
        is_relayed ? std::min(relayed_acks_ + 1, relayed_acks_min) : 0;
  }
  void on_server_failure() { relayed_acks_ = 0; }

  /// The agent counts as cut off from this time on.
  instant cut_off_at() const {
    return relayed_acks_ == relayed_acks_min ? instant::min() : silent_at_;
  }

private:
  static constexpr int relayed_acks_min = 2; // one may be a lost packet

  instant silent_at_ = instant::max();
  bool has_refusal_ = false; // since the last contact
  int relayed_acks_ = 0;     // in a row
};

} // namespace praetor::gossip
