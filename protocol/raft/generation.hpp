#pragma once

// Keeps the servers of different logs apart. A recovery replaces the members
// without a quorum, so the lost servers can later elect a leader of their own.
// Terms cannot order two such logs. Each therefore has a generation, and a
// server ignores the Raft messages of every other one.

#include "protocol/model/cluster_identity.hpp"
#include "protocol/raft/configuration.hpp"

#include <map>
#include <optional>

namespace praetor::raft {

/// The generation that these servers found by recovering `parent`. Each of them
/// computes the same one, which is never 0. `nonce` tells apart two recoveries
/// of the same data.
std::uint64_t child_generation(std::uint64_t parent,
                               const configuration& founders,
                               std::string_view nonce = {});

/// Appends the sender's generation to the recipient of a message, as in
/// "ID@0123456789abcdef". A server of 0.6.0 ignores such a message.
void append_generation(node_id& recipient,
                       std::optional<std::uint64_t> generation);
/// Removes and returns it.
std::optional<std::uint64_t> take_generation(node_id& recipient);

/// An address at which each server has been seen running, by its ID. A server
/// with that ID at another address may be a copy of its data directory.
using server_homes = std::map<node_id, std::string>;

/// What a server says about its log when another one asks.
struct generation_report {
  node_id server;
  std::optional<std::uint64_t> generation = {}; // none: its log is empty
  /// Present once a leader has committed this generation.
  std::optional<model::cluster_identity> identity = {};
  server_homes homes = {};
  bool operator==(const generation_report&) const = default;
};

std::string encode(const generation_report& report);
result<generation_report> decode_generation_report(std::string_view bytes);

/// What another server's log is to that of this server.
enum class log_relation : std::uint8_t {
  empty,
  same,
  unnamed,   // both are of generation zero, and one lacks the cluster's ID
  later,     // a recovery of this log, which has had a leader
  earlier,   // this log continues it, by a recovery or a restore
  unrelated, // or a restored copy, which may be a rehearsal
};

/// `own` must have a log.
log_relation relation_of(const generation_report& other,
                         const generation_report& own);

} // namespace praetor::raft
