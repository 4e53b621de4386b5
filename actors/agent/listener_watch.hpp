#pragma once

// Tells health checkers when the listener of their target appears or
// disappears. It polls only while a check has a target on this host. The agent
// and its checkers share it on their loop.

#include "actors/messages/job_board.hpp"
#include "actors/probes/listener_source.hpp"

#include <functional>

namespace praetor::actors {

class listener_watch {
public:
  using watcher = health::listener_table::watcher;
  using callback = std::function<void(bool is_listening)>;

  /// `schedule` must have `poll` called after the delay.
  listener_watch(std::shared_ptr<praetor::io::listener_source> source,
                 std::shared_ptr<job_board> jobs,
                 std::function<void(span)> schedule)
      : source_(std::move(source)), jobs_(std::move(jobs)),
        schedule_(std::move(schedule)) {}

  /// Replaces the watcher's targets. Returns whether one has a listener.
  bool watch(watcher id, const health::tcp_addresses& targets,
             callback on_change);
  void unwatch(watcher id);
  void poll();

private:
  void read_listeners();

  std::shared_ptr<praetor::io::listener_source> source_;
  std::shared_ptr<job_board> jobs_;
  std::function<void(span)> schedule_;
  health::listener_table table_;
  std::map<watcher, callback> callbacks_;
  int extra_reads_ = 0;
  bool is_polling_ = false;
  bool has_failed_ = false;
};

} // namespace praetor::actors
