#pragma once

// What nodes add to a forwarded request and to its response. Only
// transport/envelope_codec.cpp knows how these fields are transmitted.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace praetor::actors {

/// Identifies a version of a token's permissions.
struct token_grant {
  static constexpr std::uint64_t revoked = 0;
  static constexpr std::uint64_t no_acls = 1;

  std::uint64_t rights = revoked;
  std::optional<span> lifetime = {}; // of a token that expires
};

/// Names a token whose secret the agent has lost in a restart, in order to
/// refresh a copy. It is no credential: the server requires a witness, which is
/// a token that may itself see the whole result.
struct hashed_token {
  static constexpr std::size_t witnesses_max = 8;
  static constexpr std::size_t node_id_bytes_max = 64;
  static constexpr int refused_status = 401;

  std::string node_id = {};
  std::string digest = {};                 // see `notices::token_digest`
  std::uint32_t topic = 0;                 // of its notices; 0: unknown
  std::vector<std::string> witnesses = {}; // their secrets
};

enum class server_tag : std::uint32_t {};

/// The generation that a client agent uses; see `generation_id::key`. Servers
/// of other datacenters ignore it.
struct expected_generation {
  server_tag datacenter{}; // the tag of a server without a name
  std::uint64_t key = 0;
};

struct request_terms {
  /// The highest log index that the sender's responses have come from.
  std::optional<modify_index> min_index = {};
  bool wants_grant = false;
  /// A server may pass a request on to the leader or to another datacenter. So
  /// the remaining terms name their server, and any other ignores them.
  std::optional<server_tag> server = {};
  bool requires_current = false;
  std::uint64_t held_body = 0; // the `body_tag` of the sender's copy
  std::string service = {};    // that a DNS query is about
  std::shared_ptr<const hashed_token> hashed = {};
  /// Also applies to a server with another name, which may be a replacement.
  std::optional<expected_generation> generation = {};
};

/// All indexes are those of the Raft log.
struct reply_facts {
  /// The state of a read was not newer than this.
  std::optional<modify_index> state_index = {};
  std::optional<token_grant> grant = {};
  /// Nor was it older than this. 0: unknown.
  modify_index read_from = 0;
  /// The last change of the result, or the index of a write. 0: unknown.
  modify_index changed_at = 0;
  modify_index ahead = 0;    // by which the indexes that clients see are higher
  bool is_unchanged = false; // the body is omitted, because the sender has it
  /// Set if the reply, with its grant, is for the request's `hashed_token`.
  std::optional<std::uint32_t> token_topic = {};

  // -- set by a client agent
  modify_index min_index = 0; // of the request
  std::uint64_t serial = 0;   // the order of arrival
  bool is_outage = false;     // the request has failed, and a copy may answer
};

/// How a client agent treats a request. It is not transmitted.
struct request_plan {
  enum class copy_state : std::uint8_t { none, outdated, current };
  enum class purpose : std::uint8_t { client, refresh, poll, waiting_poll };

  purpose sent_for = purpose::client;
  /// What the store can offer in an outage.
  copy_state copy = copy_state::none;
  /// How long a blocking query waits before it takes the copy.
  span wait{};
  /// It fails this long after a server has first refused it; 0: as any other.
  span refusal_wait{};
  /// Without a copy, a request waits `rpc_hold_timeout` for a server and then
  /// fails. This one fails at once if the outage is already older than that.
  bool fails_early = false;
  bool may_be_stale = false; // a default read, while there is no leader
  /// Without a leader, a server may respond if it has reached this index.
  std::optional<modify_index> subject_index = {};
  std::uint64_t held_body = 0;
  std::shared_ptr<const hashed_token> hashed = {};

  friend bool operator==(const request_plan&, const request_plan&) = default;
};

} // namespace praetor::actors
