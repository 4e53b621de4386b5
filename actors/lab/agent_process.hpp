#pragma once

// A real agent as a child of the lab, through crashes and restarts. It never
// outlives the lab.

#include "actors/base/lab_machine.hpp"
#include "protocol/base/result.hpp"

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

namespace praetor::actors::lab {

/// Runs `praetor agent` with these flags, and returns the exit code.
using agent_main = std::function<int(const std::vector<std::string>&)>;

class agent_process {
public:
  /// `flags` are those of `praetor agent`. Its output is added to the file
  /// `log`.
  static result<agent_process> make(std::vector<std::string> flags,
                                    std::string log);

  status start();
  /// Saves loading the program, which is half of an agent's start. Only a
  /// process without threads and event loops may be copied.
  status start_as_copy(const agent_main& run);
  /// As `kill -9`.
  void kill();
  void set_paused(bool on);

  /// Notices if the agent has ended by itself.
  bool is_up();
  bool is_paused() const { return is_paused_; }
  lab_machine& machine() const { return *machine_; }

private:
  agent_process() = default;
  status start_child(const std::function<int()>& run);
  void on_end();

  std::vector<std::string> flags_;
  std::string log_;
  // The machine's memory. Both stay until the lab's process ends.
  int memory_ = -1;
  lab_machine* machine_ = nullptr;
  pid_t pid_ = 0; // 0: it is down
  bool is_paused_ = false;
};

/// In the child, `praetor lab agent`: takes the machine that the lab has
/// passed.
status enter_machine();

} // namespace praetor::actors::lab
