#pragma once

// The state of a node's background jobs, for the metrics and `doctor`. Any
// thread can use it.

#include "protocol/base/query_watch.hpp"

#include <memory>
#include <mutex>
#include <optional>
#include <vector>

namespace praetor::actors {

class clock;

struct job_record {
  std::string name; // a metric label: no secrets, and few distinct values
  std::optional<instant> last_success;
  std::optional<instant> failing_since;
  std::string last_error;
};

/// Logs a failure, unless the previous attempt had the same error.
void log_job_failure(const job_status& job);

class job_board {
public:
  /// Each copy of the result represents one job, which is listed from its first
  /// report until the copy is destroyed. It must not be called after the board
  /// is destroyed. `log_failure` is called only for failures.
  job_reporter reporter(const clock& time,
                        job_reporter log_failure = log_job_failure);
  std::vector<job_record> records() const;

private:
  mutable std::mutex mutex_;
  std::vector<std::weak_ptr<job_record>> records_;
};

} // namespace praetor::actors
