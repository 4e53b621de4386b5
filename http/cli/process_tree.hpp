#pragma once

#include <map>
#include <set>

namespace praetor::http::cli {

/// A process and its descendants. A shell that is terminated leaves its
/// commands running, and a process group would detach them from the terminal.
class process_tree {
public:
  explicit process_tree(int root);

  /// Adds new descendants and drops the processes that have exited.
  void refresh();
  /// Sends SIGTERM, once, to each process whose parent is not in the tree, so
  /// that a parent can stop its children in its own order.
  void terminate();
  void kill() const;
  bool empty() const { return parents_.empty(); }

private:
  std::map<int, int> parents_; // by process ID
  std::set<int> terminated_;
};

} // namespace praetor::http::cli
