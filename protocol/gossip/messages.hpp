#pragma once

// The messages that members exchange. Names and states are those of the SWIM
// paper. A claim about a member carries the incarnation that it refers to.

#include "protocol/gossip/coordinate.hpp"
#include "protocol/gossip/settings.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace praetor::gossip {

/// A member's address, for datagrams and streams alike.
struct endpoint {
  std::string host; // an IP address; a name only in a join
  std::uint16_t port = 0;

  friend auto operator<=>(const endpoint&, const endpoint&) = default;
};

/// "10.0.0.1:8301", "[::1]:8301".
std::string to_text(const endpoint& where);

/// A member's tags: role, dc, id, build, ports and so on.
using tag_map = std::map<std::string, std::string>;

/// Encodes tags. Members keep them in this form, since most are never read.
std::string pack_tags(const tag_map& tags);
/// Whether the bytes are encoded tags. Every rumour about a member has some, so
/// this check does not decode them.
bool are_tags(std::string_view bytes);
/// Decodes tags; nothing if the bytes are not valid.
std::optional<tag_map> unpack_tags(std::string_view bytes);
/// Decodes tags and applies changes, in which an empty value removes a tag.
tag_map merge_tags(std::string_view packed, const tag_map& changes);
/// The value of one tag; empty if there is none.
std::string tag_of(std::string_view packed, std::string_view key);

/// Asks whether a member is alive. It answers with an ack of the same number.
struct ping {
  std::uint32_t number = 0;
  std::string target; // another member at that address must not answer
  friend bool operator==(const ping&, const ping&) = default;
};

/// Asks the receiver to ping the target for us.
struct ping_request {
  std::uint32_t number = 0;
  std::string target;
  endpoint at;
  friend bool operator==(const ping_request&, const ping_request&) = default;
};

struct ack {
  std::uint32_t number = 0;
  std::optional<coordinate> place; // of the member that was probed
  friend bool operator==(const ack&, const ack&) = default;
};

/// A helper's answer to a `ping_request` if the target is silent. It proves
/// that the helper itself is alive.
struct nack {
  std::uint32_t number = 0;
  friend bool operator==(const nack&, const nack&) = default;
};

/// Claims with a higher incarnation are rejected, so that a member can always
/// refute with a higher one. Honest members never come near it.
inline constexpr std::uint64_t incarnation_max = UINT64_MAX / 2;

struct alive {
  std::uint64_t incarnation = 0;
  std::string name;
  endpoint at;
  std::string tags; // packed
  friend bool operator==(const alive&, const alive&) = default;
};

struct suspect {
  std::uint64_t incarnation = 0;
  std::string name;
  std::string from;
  /// The target's host refused the connection: nothing listens there.
  bool refused = false;
  friend bool operator==(const suspect&, const suspect&) = default;
};

/// The member has failed; or it has left, if the claim is its own.
struct dead {
  std::uint64_t incarnation = 0;
  std::string name;
  std::string from;
  friend bool operator==(const dead&, const dead&) = default;
};

/// The member is about to leave; or an operator forces a failed one to leave.
struct leave_intent {
  std::uint64_t incarnation = 0;
  std::string name;
  std::string from;
  bool prune = false; // also forget the member
  friend bool operator==(const leave_intent&, const leave_intent&) = default;
};

struct user_event {
  std::uint64_t time = 0; // Lamport time among events
  std::string name;
  std::string payload;
  friend auto operator<=>(const user_event&, const user_event&) = default;
};

/// Begins a packet for one member, whose address another host may have by now.
struct recipient {
  std::uint32_t name_hash = 0;
  std::uint32_t id_hash = 0;
  friend bool operator==(const recipient&, const recipient&) = default;
};

/// The answer to a ping whose `recipient` is not at this address.
struct wrong_recipient {
  std::uint32_t number = 0;
  friend bool operator==(const wrong_recipient&,
                         const wrong_recipient&) = default;
};

/// Any message of a packet.
using message =
    std::variant<ping, ping_request, ack, nack, alive, suspect, dead,
                 leave_intent, user_event, recipient, wrong_recipient>;

// -- over streams: one request, one answer ------------------------------------

/// The state that one member reports of another.
enum class claim : std::uint8_t { alive, suspect, leaving, failed, left };

struct member_claim {
  alive what;
  claim state = claim::alive;
  friend bool operator==(const member_claim&, const member_claim&) = default;
};

/// All that a member knows. The receiver answers with its own state.
struct push_pull {
  bool join = false;
  std::uint64_t event_time = 0;
  std::vector<member_claim> members;
  std::vector<user_event> events;
  friend bool operator==(const push_pull&, const push_pull&) = default;
};

struct refusal {
  std::string why;
  friend bool operator==(const refusal&, const refusal&) = default;
};

/// An operation on a keyring. Keys have 16, 24 or 32 raw bytes.
enum class key_verb : std::uint8_t { list, install, use, remove };

/// Changes the receiver's keyring. An operator's command goes to every member.
struct key_request {
  key_verb verb = key_verb::list;
  std::string key;
  friend bool operator==(const key_request&, const key_request&) = default;
};

/// The keyring after the request; its first key encrypts.
struct key_answer {
  std::string failure; // empty: done
  std::vector<std::string> keys;
  friend bool operator==(const key_answer&, const key_answer&) = default;
};

using stream_message =
    std::variant<push_pull, ping, ack, refusal, key_request, key_answer>;

} // namespace praetor::gossip
