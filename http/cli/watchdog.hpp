#pragma once

// A process that stops a command and its descendants if this process dies
// without destroying the watchdog, as it does on SIGKILL.

#include "protocol/base/result.hpp"

#include <memory>

namespace praetor::http::cli {

class command_watchdog {
public:
  static result<std::unique_ptr<command_watchdog>> start();
  /// Ends the watchdog, and leaves the command alone.
  ~command_watchdog();
  command_watchdog(const command_watchdog&) = delete;
  command_watchdog& operator=(const command_watchdog&) = delete;

  /// Call it in the process of the command, between fork and exec.
  void enroll() const;

private:
  command_watchdog(int pid, int pipe, bool has_own_group)
      : pid_(pid), pipe_(pipe), has_own_group_(has_own_group) {}

  int pid_;
  int pipe_; // the write end
  bool has_own_group_;
};

} // namespace praetor::http::cli
