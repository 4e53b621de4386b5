#pragma once

// The kinds of messages between nodes, as stories choose them and pictures draw
// them.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caf {
class type_erased_tuple;
}

namespace praetor::actors::sim {

enum class traffic : std::uint8_t {
  vote,      // votes, pre-votes and their answers
  heartbeat, // appends without entries, and the answers to all appends
  append,
  snapshot,
  forward, // requests that another node carries out, and their answers
  gossip,  // is not drawn
};

/// "votes", "heartbeats", ..., "gossip".
std::string_view plural_of(traffic kind);
std::optional<traffic> traffic_named(std::string_view plural);
/// All of these names, for errors.
std::string all_traffic();

/// Chooses messages; a part that is not set takes all.
struct message_filter {
  std::optional<std::size_t> from;
  std::optional<std::size_t> to;
  std::optional<traffic> kind;

  bool matches(std::size_t sender, std::size_t recipient, traffic of) const {
    return from.value_or(sender) == sender &&
           to.value_or(recipient) == recipient && kind.value_or(of) == of;
  }
};

// -- raft_traffic.cpp: of messages between actors -----------------------------

traffic traffic_of(const caf::type_erased_tuple& content);
/// Terms and indexes of a message of Raft; empty for others.
std::string describe_message(const caf::type_erased_tuple& content);

} // namespace praetor::actors::sim
