#pragma once

// Reports the replication from the primary datacenter to the job board.

#include "actors/messages/job_board.hpp"

namespace praetor::actors {

/// The advice of a replication job depends on the cause of its failure.
constexpr job_kind replication_job(const char* name, const char* problem,
                                   errc cause) {
  job_kind job{
      .name = name,
      .problem = problem,
      .advice = "If the error names an invalid record, correct it in the "
                "primary datacenter. Otherwise check the disks of the servers "
                "here, and that their release is as new as the primary's.",
      .level = health::severity::error,
      .is_leader_only = true};
  if (cause == errc::denied) {
    job.advice = "Create a token in the primary with acl = \"write\" operator "
                 "= \"write\" service_prefix \"\" { policy = \"read\" "
                 "intentions = \"read\" }. On each server here, run: praetor "
                 "acl set-agent-token replication TOKEN";
    job.grace = std::chrono::seconds(3);
  } else if (cause == errc::unavailable || cause == errc::no_leader ||
             cause == errc::in_doubt || cause == errc::timed_out) {
    job.advice = "Run doctor in the primary datacenter, and check that its "
                 "servers are reachable: praetor members -wan";
  }
  return job;
}

/// `outcome` has the code `errc::ok` for a success.
inline void report_replication(job_board& jobs, const char* name,
                               const char* problem, const error& outcome) {
  auto job = replication_job(name, problem, outcome.code);
  if (outcome.code == errc::ok)
    jobs.succeed(job);
  else
    jobs.fail(job, outcome.text);
}

} // namespace praetor::actors
