#pragma once

// The core's output, in the order in which the shell carries it out.

#include "protocol/gossip/member.hpp"

#include <variant>

namespace praetor::gossip {

/// A datagram. It may be lost.
struct packet {
  endpoint to;
  std::string bytes;
  friend bool operator==(const packet&, const packet&) = default;
};

/// Identifies a stream that we opened.
using ticket = std::uint64_t;

/// A request over a stream: connect, send these bytes, wait for the answer,
/// close. The shell passes the answer, or the failure, to `core::on_answer`.
struct exchange {
  ticket which = 0;
  endpoint to;
  std::string bytes;
  span timeout{};
  friend bool operator==(const exchange&, const exchange&) = default;
};

/// Why a stream gave no answer.
struct exchange_failure {
  /// The host is up, but nothing listens on that port.
  bool refused = false;
  std::string text;
};

using exchange_answer = std::variant<std::string, exchange_failure>;

// -- events -------------------------------------------------------------------

enum class change : std::uint8_t {
  joined,
  updated,
  leaving,
  left,
  failed,
  reaped
};

struct member_change {
  change what = change::joined;
  member who;
  /// After a failure that a refused connection has hastened: how much longer
  /// ordinary suspicion would have lasted.
  span unconfirmed_for{};
  friend bool operator==(const member_change&, const member_change&) = default;
};

/// Two members claim the same name; or the same id, if `id` is set.
struct conflict {
  std::string name;
  endpoint ours; // the one that is kept
  endpoint theirs;
  std::string id;
  std::string other; // the other name with that id
  bool about_us = false;
  friend bool operator==(const conflict&, const conflict&) = default;
};

/// A join has ended, in success or failure.
struct join_ended {
  ticket which = 0;
  endpoint whom;
  std::string failure; // empty: success
  friend bool operator==(const join_ended&, const join_ended&) = default;
};

/// Our leave is complete: the shell may stop.
struct leave_ended {
  friend bool operator==(const leave_ended&, const leave_ended&) = default;
};

/// A line for the log.
struct note {
  enum class level : std::uint8_t { debug, info, warning, error };
  level how = level::info;
  std::string text;
  friend bool operator==(const note&, const note&) = default;
};

using event = std::variant<member_change, user_event, conflict, join_ended,
                           leave_ended, note>;

struct output {
  std::vector<packet> packets;
  std::vector<exchange> exchanges;
  std::vector<event> events;
  friend bool operator==(const output&, const output&) = default;
};

} // namespace praetor::gossip
