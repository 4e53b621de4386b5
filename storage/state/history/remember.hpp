#pragma once

// Finds out what a command has changed, for the journal. Keys and the local
// catalog report their changes. Of all other records, the tables before and
// after the command are compared.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// Begins the journal if it has to, and says whether changes are remembered.
bool is_remembered(state& on, modify_index at, const model::stamp& when);

/// When a change was made. An entry of the log without a stamp comes from a
/// server that cannot tell, at about the time of the last change.
wall_ns time_of(const journal& in, const model::stamp& when);

/// Takes the versions of keys from `changes` and adds them to `to`, unless
/// there is no stamp.
void note_keys(model::change_set& changes, modify_index at,
               const model::stamp& when, std::vector<model::change>& to);

/// The tables as they were before one command.
class memory {
public:
  /// `at` is the index of the command's changes.
  memory(state& on, modify_index at, const model::command& command,
         const model::stamp& when);

  /// Adds the changes to the journal of the state; takes the versions of keys
  /// from `changes`.
  void note(state& on, const catalog_edits& edits, model::change_set& changes);

private:
  template <class Tree>
  void compare(const Tree& before, const Tree& now, model::change_kind kind);
  template <class Record>
  void add_edits(const record_edits<Record>& edits, model::change_kind kind);
  void compare_catalog(const catalog_table::record_trees& before,
                       const catalog_table::record_trees& now);
  void compare_imports(const state& now);
  void compare_tables(const state& now, const catalog_edits& edits);
  void compare_roster(const model::roster& before, const model::roster& now);
  void begin_anew(state& on);
  void add(model::change_kind kind, std::shared_ptr<const void> before,
           std::shared_ptr<const void> after);

  bool is_active_ = false;
  bool compares_ = false;
  modify_index at_;
  model::stamp when_;
  query_table queries_;
  acl_table acl_;
  std::shared_ptr<const mesh_table> mesh_;
  std::shared_ptr<const peering_table> peerings_;
  model::autopilot_ptr autopilot_;
  radix_tree<std::shared_ptr<const model::client_limit>> client_limits_;
  journal_bounds bounds_;
  std::optional<model::roster> roster_; // if the command may change it
  modify_index restored_ = 0;
  bool is_recovery_ = false; // unlike a restore, it keeps the history
  std::vector<model::change> found_;
};

} // namespace praetor::storage
