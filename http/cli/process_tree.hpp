#pragma once

#include <chrono>
#include <map>
#include <set>

namespace praetor::http::cli {

/// A process, the process group that it leads if any, and their descendants. A
/// shell that is terminated leaves its commands running.
class process_tree {
public:
  explicit process_tree(int root);

  /// Spares the root a second SIGTERM, which many programs take as an order to
  /// skip their cleanup.
  void assume_root_terminated() { terminated_.insert(root_); }
  /// Sends SIGTERM, and SIGKILL to the processes that remain after `grace`.
  void stop(std::chrono::nanoseconds grace);

private:
  /// Adds new members and drops the processes that have exited.
  void refresh();
  /// Sends SIGTERM, once, to each process whose parent is not in the tree, so
  /// that a parent can stop its children in its own order.
  void terminate();

  int root_;
  std::map<int, int> parents_; // by process ID
  std::set<int> terminated_;
};

} // namespace praetor::http::cli
