#pragma once

// The state of a node's background jobs: the source of the job metrics and of
// the findings that `doctor` and the web UI show. Any thread can use it.

#include "protocol/base/query_watch.hpp"
#include "protocol/doctor/severity.hpp"

#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

namespace praetor::actors {

class clock;

/// Describes a job, as a constant next to its code. `doctor` prints
/// "PROBLEM on HOSTS: ERROR", followed by the advice.
struct job_kind {
  const char* name = "";    // a metric label, and the name of doctor's check
  const char* problem = ""; // such as "Failed to sync with the catalog"
  const char* advice = "";  // must be safe, and work while the job fails
  health::severity level = health::severity::warning;
  /// A shorter failure is not a finding. The default outlasts an election.
  span grace = std::chrono::seconds(15);
  /// If set, a failure is forgotten unless it recurs within this time. This is
  /// for jobs that may never run again.
  span expiry{};
  bool is_leader_only = false; // forgotten when this node is not the leader
  /// If set, an attempt must fail again after `grace`. This is for jobs that do
  /// not retry promptly, whose single failures are harmless.
  bool must_recur = false;
};

struct job_record {
  std::string name;     // a metric label: no secrets, and few distinct values
  std::string instance; // tells jobs of one kind apart; not shown
  job_kind kind;
  std::optional<instant> last_success;
  std::optional<instant> failing_since;
  instant last_failure{};
  std::optional<instant> deadline; // of the next report
  std::string last_error;

  bool is_problem(instant now) const {
    auto until = kind.must_recur ? last_failure : now;
    return failing_since && until - *failing_since >= kind.grace;
  }
};

/// Logs a failure, unless the previous attempt had the same error.
void log_job_failure(const job_status& job);

class job_board {
public:
  static constexpr std::size_t instances_max = 64; // of one kind
  static constexpr std::size_t error_bytes_max = 512;

  /// These do not log. `cause` is shown to tokens with operator:read and is
  /// sent to the servers, so it must not contain secrets.
  void fail(const job_kind& kind, std::string_view cause,
            std::string_view instance = {});
  void succeed(const job_kind& kind, std::string_view instance = {});
  /// Calls one of the two for a `status` or a `result`.
  template <class Result>
  void report(const job_kind& kind, const Result& outcome,
              std::string_view instance = {}) {
    if (outcome)
      succeed(kind, instance);
    else
      fail(kind, outcome.failure().text, instance);
  }
  /// Detects a hung job: it fails unless it reports within `limit`.
  void expect_report(const job_kind& kind, span limit,
                     std::string_view instance = {});
  /// For a job that has stopped. Removes all its instances.
  void forget(const job_kind& kind);
  /// For a condition: an empty `cause` forgets the job.
  void set_problem(const job_kind& kind, std::string_view cause);
  void forget_leader_jobs();

  /// Each copy of the result represents one job, which is listed from its first
  /// report until the copy is destroyed. It must not be called after the board
  /// is destroyed. `log_failure` is called only for failures. The job has the
  /// name of its `job_status`.
  job_reporter reporter(const clock& time, const job_kind& kind,
                        job_reporter log_failure = log_job_failure);
  job_reporter reporter(const clock& time,
                        job_reporter log_failure = log_job_failure);

  /// Applies deadlines and expiries. Reports get the time of the latest call,
  /// so that threads without a clock can report.
  void advance(instant now);
  std::vector<job_record> records() const;

private:
  job_record* find_or_add(const job_kind& kind, std::string_view instance);

  mutable std::mutex mutex_;
  std::optional<instant> now_;
  std::vector<job_record> owned_;
  std::vector<std::weak_ptr<job_record>> watched_;
};

/// For code that serves the whole process and has no `shared_state`, such as
/// the log and the listeners. The agent reports these jobs with its own.
job_board& process_jobs();

} // namespace praetor::actors
