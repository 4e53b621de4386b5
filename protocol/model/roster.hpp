#pragma once

// The Raft servers as their leader knows them. Raft's own entries have neither
// names nor times, so the leader tells the journal by a command.

#include "protocol/base/ids.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::model {

struct raft_server {
  std::string id;
  std::string name; // of its node; empty: not known
  std::string address;
  bool is_voter = false;
  std::uint64_t in_term = 0; // of a leader; 0 in the list of servers
  friend bool operator==(const raft_server&, const raft_server&) = default;
};

struct roster {
  raft_server leader; // without an id: none is known
  std::vector<raft_server> servers;
  friend bool operator==(const roster&, const roster&) = default;
};

/// Changes nothing but the journal.
struct journal_note {
  roster now;
  bool is_kept = true; // false: the journal ends, as the leader's settings say
  friend bool operator==(const journal_note&, const journal_note&) = default;
};

} // namespace praetor::model
