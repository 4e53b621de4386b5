#pragma once

// Runs programs for script checks, watches and `praetor exec`, each in a
// process group of its own, with limits on its time and its output. Exit code 0
// is passing, 1 is warning, any other critical.

#include "actors/probes/probe.hpp"

#include <vector>

namespace praetor::io {

struct process_options {
  std::vector<std::string> args; // the program first; no shell is involved
  span timeout = health::script_timeout_default;
  int output_max_size = health::output_max_size_default;
  std::string input;                  // standard input; empty: none
  std::vector<std::string> variables; // "NAME=value", added to our environment
  /// Gets all output as it arrives, before the result. May be empty.
  std::function<void(std::string_view)> on_output;
  /// Gets the exit code, or -1 after a signal. Not called if the program did
  /// not start or had to be killed. May be empty.
  std::function<void(int)> on_exit;
};

/// Runs the program once. Standard output and error are captured together. When
/// the time is up, or when the probe is destroyed, the whole process group is
/// killed. Programs that a script leaves running in the background do not delay
/// its result.
probe start_process(uv_loop_t* loop, process_options options,
                    probe_callback done);

} // namespace praetor::io
