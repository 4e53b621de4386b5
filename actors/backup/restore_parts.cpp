#include "actors/backup/snapshot_archiver.hpp"

#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "storage/state/quota/growth.hpp"
#include "storage/state/restore/partial_restore.hpp"
#include "storage/state/restore/restore_preview.hpp"
#include "storage/state/restore/restore_rehearsal.hpp"

namespace praetor::actors {
namespace {

struct part_job {
  std::vector<model::command> waiting;
  model::stamp when;
  std::size_t next = 0;
  std::string report; // JSON, once all is done
  std::vector<std::string> findings;
  bool pretty = false;
  caf::typed_response_promise<http::rendered_ptr> promise;
};
using part_job_ptr = std::shared_ptr<part_job>;

void give_up(const part_job_ptr& job, const std::string& cause) {
  log::error("agent.snapshot: failed to complete a partial restore: {}", cause);
  job->promise.deliver(http::error_reply(
      500, "the restore is incomplete: failed to apply " +
               std::to_string(job->waiting.size() - job->next) +
               " changes; the last error was: " + cause));
}

void go_on(snapshot_archiver_ptr self, const part_job_ptr& job) {
  if (job->next == job->waiting.size()) {
    job->promise.deliver(with_findings(
        *http::json_reply(std::move(job->report), job->pretty), job->findings));
    return;
  }
  submit_restore(self, std::move(job->waiting[job->next]), job->when,
                 [=](const model::outcome& outcome) {
                   if (auto ok = storage::status_of(outcome); !ok)
                     return give_up(job, ok.failure().text);
                   ++job->next;
                   go_on(self, job);
                 });
}

void report_part(http::json_writer& json, const std::string& name,
                 const storage::restore_plan& plan, bool is_dry_run) {
  json.begin_object();
  json.field("Part", name);
  json.field("Written", plan.written);
  json.field("Removed", plan.removed);
  json.field("Unchanged", plan.unchanged);
  auto report_names = [&](const auto& field, const auto& rest_field,
                          const std::vector<std::string>& names,
                          std::uint64_t unnamed) {
    if (!is_dry_run || names.empty())
      return;
    json.key(field);
    json.begin_array();
    for (const auto& record : names)
      json.string(record);
    json.end_array();
    json.field(rest_field, unnamed);
  };
  report_names("Deleted", "DeletedUnnamed", plan.deleted, plan.deleted_unnamed);
  report_names("Overwritten", "OverwrittenUnnamed", plan.overwritten,
               plan.overwritten_unnamed);
  json.end_object();
}

// A prefix or service that matches nothing on either side is probably mistyped.
bool is_unknown_part(const storage::state_part& part,
                     const storage::restore_plan& plan) {
  return !part.name.empty() &&
         plan.written + plan.removed + plan.unchanged == 0;
}

status check_restore_quota(const shared_state& server,
                           const storage::state& restored) {
  const std::uint64_t quota = server.quota.lowest;
  auto needed = storage::state_memory(restored);
  auto newest = server.state.newest();
  if (quota == 0 || needed <= std::max(quota, storage::state_memory(*newest)))
    return {};
  return fail(errc::unavailable,
              fmt::format("storage quota exceeded: the restored state needs {} "
                          "bytes, but the lowest limits.storage_quota_bytes of "
                          "the servers is {}; nothing was changed",
                          needed, quota));
}

// The commands of all parts, or the answer that refuses the request.
http::rendered_ptr plan_parts(const part_request& asked,
                              const opened_archive& archive,
                              const shared_state& server, part_job& job) {
  auto features = server.gossip.features();
  std::vector<storage::state_part> parts;
  for (auto& name : asked.only) {
    auto part = storage::parse_state_part(name);
    if (!part)
      return http::error_reply(400, part.failure().text);
    parts.push_back(*std::move(part));
  }
  http::json_writer json(job.report, asked.pretty);
  json.begin_array();
  storage::restore_rehearsal rehearsal(
      *asked.now, [=](model::command& command, const storage::state& state) {
        auto write =
            admit(command, {command_origin::restore_plan, state, features});
        return write ? status() : write.failure();
      });
  std::vector<std::string> summaries;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    auto plan = storage::plan_restore(archive.state, rehearsal.current(),
                                      parts[i], {asked.secret, asked.time});
    // An earlier part of the request may have removed all records of this one.
    if (is_unknown_part(parts[i], plan) &&
        is_unknown_part(parts[i], storage::plan_restore(
                                      archive.state, *asked.now, parts[i], {})))
      return http::error_reply(
          400, "failed to restore \"" + asked.only[i] +
                   "\": it matches no restorable record in the snapshot or in "
                   "the cluster; nothing was changed");
    report_part(json, asked.only[i], plan, asked.is_dry_run);
    summaries.push_back(fmt::format("{}: written={} removed={} unchanged={}",
                                    asked.only[i], plan.written, plan.removed,
                                    plan.unchanged));
    rehearsal.add(asked.only[i], std::move(plan.commands));
  }
  json.end_array();
  if (auto ok = check_restore_quota(server, rehearsal.current()); !ok)
    return http::error_reply(503, ok.failure().text);
  auto commands = std::move(rehearsal).finish();
  if (!commands)
    return http::error_reply(commands.failure().code == errc::unavailable ? 503
                                                                          : 409,
                             commands.failure().text + "; nothing was changed");
  if (asked.is_dry_run)
    return nullptr;
  for (const auto& summary : summaries)
    log::info("agent.snapshot: restoring {}", summary);
  job.waiting = *std::move(commands);
  job.when = asked.when;
  return nullptr;
}

} // namespace

caf::typed_response_promise<http::rendered_ptr>
restore_parts(snapshot_archiver_ptr self, const part_request& asked,
              const opened_archive& archive) {
  auto job = std::make_shared<part_job>();
  job->promise = self->make_response_promise<http::rendered_ptr>();
  job->pretty = asked.pretty;
  job->findings = archive.findings;
  auto promise = job->promise;
  if (auto refused =
          plan_parts(asked, archive, *self->state.parts.cluster_state, *job))
    promise.deliver(refused);
  else
    go_on(self, job);
  return promise;
}

http::rendered_ptr render_restore_preview(const part_request& request,
                                          const storage::state& archived) {
  std::string body;
  http::json_writer json(body, request.pretty);
  json.begin_array();
  for (const auto& kind : storage::preview_restore(archived, *request.now))
    report_part(json, kind.name, kind.plan, true);
  json.end_array();
  return http::json_reply(std::move(body), request.pretty);
}

} // namespace praetor::actors
