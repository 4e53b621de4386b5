#pragma once

// Checks safety after every step of a run: a term has one leader, whose log has
// all entries that were ever applied (Raft paper, figure 3); all servers apply
// the same entries with the same result; no server would serve an older state
// than before; and clients hear of their writes what the log says.

#include "actors/sim/check/watches.hpp"
#include "actors/sim/node.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::actors::sim {

class auditor final : public witness {
public:
  /// All servers have journals with these bounds.
  auditor(std::size_t nodes, const storage::journal_bounds& remembered,
          timeline& time, trace& kept)
      : time_(time), trace_(kept), servers_(nodes), served_(nodes) {
    reference_.journal.set_bounds(remembered);
  }

  /// The first violation; empty while there is none.
  const std::string& violation() const { return violation_; }
  [[gnu::cold]] void violate(std::string what);

  // -- what servers do
  void on_start(std::size_t which, modify_index applied) override;
  void on_commit(std::size_t which, const committed& what,
                 term in_term) override;
  void on_adopt(std::size_t which, const state_ptr& what) override;
  /// After every step of this server.
  void look_at(const node& one);
  /// All servers were replaced, so a new log begins.
  void forget_history(const storage::journal_bounds& remembered);
  /// Called when `reference` has applied an entry.
  std::function<void()> on_entry;

  // -- what clients were told
  /// A write was answered. `bytes` is the proposed command.
  void on_acknowledged(const std::string& bytes, const model::outcome& told);
  /// All changes of a key, in order.
  std::vector<applied_change> changes(const std::string& key) const;
  /// The changes of all keys below a prefix, by index.
  std::vector<applied_change> all_changes(const std::string& prefix) const;
  /// Whether the key ever had this value.
  bool was_written(const std::string& key, const std::string& value) const;
  /// The index of a key's last change.
  modify_index last_change(const std::string& key) const;

  /// The last index that was applied anywhere.
  modify_index reached() const { return entries_.size(); }
  const storage::state& reference() const { return reference_; }

private:
  struct known {
    raft::entry entry;
    term committed_by; // committed in this term or an earlier one
    bool accepted = false;
    errc failure = errc::ok;
    modify_index shown_index = 0; // a restore can raise it above the log's
  };
  struct server {
    modify_index next = 1; // to be applied
    modify_index looked_at = 0;
    std::uint64_t state_version = 0;
    term seen_term;
    bool led = false;
    std::uint64_t looks = 0;
    log_index commit;
  };

  /// The newest state that a server was ready to serve, in any of its runs.
  struct served_state {
    node_id server; // changes when the disk is lost
    modify_index applied = 0;
  };

  void learn(const raft::entry& one, term in_term);
  void apply(known& one);
  void note_keys(const model::change_set& changes, modify_index at);
  void check_locks();
  void check_leader(std::size_t which, const raft::core& core);
  void check_state(std::size_t which, const state_ptr& state);
  void check_served(const node& server);

  timeline& time_;
  trace& trace_;
  std::vector<server> servers_;
  std::vector<served_state> served_;
  std::vector<known> entries_; // the first is at index 1
  storage::state reference_;
  std::map<modify_index, std::uint64_t> digests_;
  std::map<std::uint64_t, std::size_t> leaders_; // by term
  std::map<std::string, std::vector<applied_change>> changes_;
  std::string violation_;
};

/// A checksum that is equal for equal states.
std::uint64_t digest(const storage::state& of);

/// Keys below this are locks.
inline constexpr const char* lock_prefix = "lock/";

} // namespace praetor::actors::sim
