#pragma once

// The events that the main thread of an agent waits for: signals from outside,
// and notifications from the agent's other threads.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <deque>
#include <mutex>

namespace praetor::actors {

enum class agent_event : unsigned char {
  none,
  interrupt,    // SIGINT
  terminate,    // SIGTERM
  reload,       // SIGHUP
  dump_metrics, // SIGUSR1
  files_changed,
  leave_requested,
  left,
};

/// Lives as long as the process, because any thread may post until the end.
class agent_events {
public:
  /// Takes over the signals. Call it before any other thread starts: threads
  /// inherit the signal mask.
  status open();

  /// Any thread.
  void post(agent_event event);

  /// Main thread only. May return `none` before the timeout is over.
  agent_event wait(span timeout);

private:
  agent_event take_posted();
  agent_event take_signal();

  int signals_ = -1; // signalfd
  int wakeup_ = -1;  // eventfd
  std::mutex mutex_; // guards `posted_`
  std::deque<agent_event> posted_;
};

} // namespace praetor::actors
