// Reports the bridge's jobs, and the records that the mirror skips.

#include "actors/base/log_line.hpp"
#include "actors/migration/mirror/mirror_state.hpp"
#include "storage/consul/findings.hpp"

namespace praetor::actors::mirror {
namespace {

constexpr const char* bridge_advice =
    "See 'praetor migrate status', and check Consul's servers. To change their "
    "addresses or the token, run 'praetor migrate start' again.";

constexpr job_kind catalog_mirror_job{.name = "migration-mirror",
                                      .problem = "Failed to mirror the catalog",
                                      .advice = bridge_advice,
                                      .level = health::severity::error,
                                      .is_leader_only = true};
constexpr job_kind consul_replica_job{
    .name = "migration-replication",
    .problem = "Failed to replicate Consul's ACLs and configuration",
    .advice = bridge_advice,
    .level = health::severity::error,
    .is_leader_only = true};
constexpr job_kind skipped_records_job{
    .name = "migration-skipped-records",
    .problem = "The migration cannot copy some records",
    .advice =
        "Change or delete them. To list them, run: praetor migrate status",
    .grace = {},
    .is_leader_only = true};

void list_skipped_records(const mirror_state& state, model::mirror_side target,
                          model::sync_progress& progress) {
  storage::finding_list findings;
  for (const auto& [name, tracked] : state.nodes) {
    if (tracked.is_rejected && tracked.error_target == target)
      findings.add("node " + name,
                   tracked.error.substr(node_error_prefix(name).size()));
    if (target == model::mirror_side::praetor)
      for (const auto& record : tracked.skipped)
        findings.add("node " + name, record);
  }
  auto lines = findings.lines();
  if (!lines.empty() && progress.skipped.empty())
    log::warn("agent.server.migration: failed to copy {}", lines.front());
  progress.skipped = std::move(lines);
}

} // namespace

std::string node_error_prefix(const std::string& name) {
  return "failed to mirror node \"" + name + "\": ";
}

mirror_state::~mirror_state() {
  if (shared)
    for (const auto& job :
         {catalog_mirror_job, consul_replica_job, skipped_records_job})
      shared->jobs.forget(job);
}

void report_jobs(const mirror_state& state) {
  auto& progress = *state.progress;
  list_skipped_records(state, model::mirror_side::praetor,
                       progress.from_consul);
  list_skipped_records(state, model::mirror_side::consul, progress.to_consul);
  auto report = [&](const job_kind& job, const std::string& failure) {
    auto& jobs = state.shared->jobs;
    failure.empty() ? jobs.succeed(job) : jobs.fail(job, failure);
  };
  auto mirror_error = connection_error(state);
  for (const auto& [name, tracked] : state.nodes)
    if (mirror_error.empty() && !tracked.is_rejected)
      mirror_error = tracked.error;
  report(catalog_mirror_job, mirror_error);
  report(consul_replica_job, progress.replica.error);
  std::string first_skipped;
  for (const auto* copy :
       {&progress.replica, &progress.from_consul, &progress.to_consul})
    if (first_skipped.empty() && !copy->skipped.empty())
      first_skipped = copy->skipped.front();
  report(skipped_records_job, first_skipped);
}

} // namespace praetor::actors::mirror
