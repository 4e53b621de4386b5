#pragma once

// Runs systemctl and other programs for the commands that set up a host.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <string>
#include <vector>

namespace praetor::http::cli {

struct program_result {
  std::string failure; // empty after exit code 0, else "exit status N"
  std::string output;  // without surrounding whitespace
  std::string errors;  // likewise, of standard error
};

/// Finds the program on the PATH and waits for it. Fails only if it cannot be
/// started, or is killed after the timeout.
result<program_result> run_program(const std::vector<std::string>& words,
                                   span timeout);

/// Returns the output. An exit code other than 0 is an error.
result<std::string> systemctl(std::vector<std::string> arguments);

} // namespace praetor::http::cli
