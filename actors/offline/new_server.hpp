#pragma once

// Writes what a server starts from, for one that begins with the state of
// another time or place.

#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"
#include "storage/state/store.hpp"

#include <string>

namespace praetor::actors {

/// "1 key", "2 keys".
std::string counted(std::uint64_t count, const std::string& one,
                    const std::string& many);

/// What a state has, for a person: "12 keys, 3 nodes, ...".
std::string contents_of(const storage::state& state);

struct beginning {
  const storage::state& state; // as of `last`
  log_index last;
  term last_term;
  term current;
  /// The generation that the server recovers; none for data of Consul.
  std::optional<std::uint64_t> parent = {};
};

/// Writes the folder `raft` of a server that is the only one with a vote.
/// Raft's term comes last: without it no agent starts on a folder that was left
/// half written.
status write_server(const beginning& with, const node_id& id,
                    const std::string& folder);

} // namespace praetor::actors
