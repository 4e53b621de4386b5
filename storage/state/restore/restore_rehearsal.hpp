#pragma once

// Applies the commands of a partial restore to a copy of the state. This finds
// an order in which all of them succeed, or the reason why there is none,
// before the first one is proposed.

#include "storage/state/store.hpp"

#include <functional>

namespace praetor::storage {

/// The error of a command, or that of a transaction's first failed operation.
status status_of(const model::outcome& outcome);

class restore_rehearsal {
public:
  /// Validates a command as a client's write, and may adapt it.
  using write_check = std::function<status(model::command&, const state&)>;

  restore_rehearsal(state current, write_check prepare);

  /// The state after the commands that have succeeded so far.
  const state& current() const { return current_; }
  /// A command that fails is retried in `finish`, because it may depend on a
  /// later command or part.
  void add(const std::string& part, std::vector<model::command> commands);
  /// All commands, in the order in which to propose them.
  result<std::vector<model::command>> finish() &&;

private:
  struct failed_command {
    std::string part;
    model::command command;
    error cause;
  };

  status try_apply(model::command command);
  void attempt(const std::string& part, model::command command);

  state current_;
  write_check prepare_;
  std::vector<model::command> applied_;
  std::vector<failed_command> failed_;
};

} // namespace praetor::storage
