#pragma once

// Cleans up when SIGINT or SIGTERM ends a command in the middle of a transfer.

#include <string>

namespace praetor::http::cli {

/// Only one may exist at a time. It leaves a signal alone if the command
/// handles or ignores it.
class interrupt_guard {
public:
  struct actions {
    std::string file_to_remove;
    std::string notice; // for the standard error
  };

  explicit interrupt_guard(actions on_interrupt);
  ~interrupt_guard();
  interrupt_guard(const interrupt_guard&) = delete;
  interrupt_guard& operator=(const interrupt_guard&) = delete;

private:
  actions actions_;
};

} // namespace praetor::http::cli
