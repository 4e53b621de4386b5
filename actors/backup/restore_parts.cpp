#include "actors/backup/restore_parts.hpp"

#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "protocol/model/acl/acl_gate.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/partial_restore.hpp"

namespace praetor::actors {
namespace {

struct part_job {
  std::vector<proposal> waiting;
  std::size_t next = 0;
  std::vector<proposal> failed; // of this round
  error last_failure{errc::ok, {}};
  std::string report; // JSON, once all is done
  bool pretty = false;
  caf::typed_response_promise<http::rendered_ptr> promise;
};
using part_job_ptr = std::shared_ptr<part_job>;

// What a record's own conditions refuse may pass after another record is there.
bool may_pass_later(errc code) {
  return code == errc::bad_input || code == errc::not_found ||
         code == errc::conflict || code == errc::denied;
}

error fault_of(const model::outcome& done) {
  if (done.failure.code != errc::ok || done.failures.empty())
    return done.failure;
  return fail(errc::conflict, done.failures.front().text);
}

void give_up(const part_job_ptr& job, std::size_t left) {
  log::error("agent.snapshot: failed to complete a partial restore: {}",
             job->last_failure.text);
  job->promise.deliver(http::error_reply(
      500, "the restore is incomplete: failed to apply " +
               std::to_string(left) +
               " changes; the last error was: " + job->last_failure.text));
}

void go_on(snapshot_archiver_ptr self, const part_job_ptr& job);

void note(snapshot_archiver_ptr self, const part_job_ptr& job, error why) {
  if (why.code != errc::ok) {
    job->failed.push_back(job->waiting[job->next]);
    job->last_failure = std::move(why);
    if (!may_pass_later(job->last_failure.code))
      return give_up(job,
                     job->waiting.size() - job->next - 1 + job->failed.size());
  }
  ++job->next;
  go_on(self, job);
}

void go_on(snapshot_archiver_ptr self, const part_job_ptr& job) {
  if (job->next == job->waiting.size()) {
    if (job->failed.empty()) {
      job->promise.deliver(
          http::json_reply(std::move(job->report), job->pretty));
      return;
    }
    if (job->failed.size() == job->waiting.size())
      return give_up(job, job->failed.size());
    job->waiting = std::exchange(job->failed, {});
    job->next = 0;
  }
  request(self, self->state.parts.cluster, at::propose::value,
          proposal(job->waiting[job->next]))
      .then(
          [=](const model::outcome& done) { note(self, job, fault_of(done)); },
          [=](caf::error& why) {
            note(self, job, fail(errc::in_doubt, self->system().render(why)));
          });
}

void report_part(http::json_writer& json, const std::string& name,
                 const storage::restore_plan& plan) {
  json.begin_object();
  json.field("Part", name);
  json.field("Written", plan.written);
  json.field("Removed", plan.removed);
  json.field("Unchanged", plan.unchanged);
  json.end_object();
}

// A prefix or service that matches nothing on either side is probably mistyped.
bool is_unknown_part(const storage::state_part& part,
                     const storage::restore_plan& plan) {
  return !part.name.empty() &&
         plan.written + plan.removed + plan.unchanged == 0;
}

// The commands of all parts, or the answer that refuses the request.
http::rendered_ptr plan_parts(const part_request& asked, part_job& job) {
  std::vector<storage::state_part> parts;
  for (auto& name : asked.only) {
    auto part = storage::parse_state_part(name);
    if (!part)
      return http::error_reply(400, part.failure().text);
    parts.push_back(*std::move(part));
  }
  auto archive = open_archive(*asked.archive);
  if (!archive)
    return http::error_reply(500, archive.failure().text);
  http::json_writer json(job.report, asked.pretty);
  json.begin_array();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    auto plan = storage::plan_restore(archive->state, *asked.now, parts[i],
                                      {asked.secret, asked.time});
    if (is_unknown_part(parts[i], plan))
      return http::error_reply(
          400, "failed to restore \"" + asked.only[i] +
                   "\": it matches no restorable record in the snapshot or in "
                   "the cluster; nothing was changed");
    if (plan.is_of_later_release && asked.has_older_servers)
      return http::error_reply(500,
                               "\"" + asked.only[i] +
                                   "\" contains entries that some servers "
                                   "cannot read: upgrade all servers first");
    for (auto& command : plan.commands)
      if (auto* change = std::get_if<model::acl_change>(&command))
        if (auto ok = pass_acl_gate(*change, asked.allows_current_api); !ok)
          return http::error_reply(503, ok.failure().text);
    for (auto& command : plan.commands)
      if (auto* mesh = std::get_if<model::mesh_command>(&command);
          mesh && !asked.allows_current_api)
        if (auto ok = adapt_to_older_servers(*mesh); !ok)
          return http::error_reply(503, ok.failure().text);
    report_part(json, asked.only[i], plan);
    if (asked.is_dry_run)
      continue;
    log::info(
        "agent.snapshot: restoring {}: written={} removed={} unchanged={}",
        asked.only[i], plan.written, plan.removed, plan.unchanged);
    for (auto& command : plan.commands)
      job.waiting.push_back({std::make_shared<const std::string>(
          asked.when ? model::encode(asked.when, command)
                     : model::encode(command))});
  }
  json.end_array();
  return nullptr;
}

} // namespace

caf::typed_response_promise<http::rendered_ptr>
restore_parts(snapshot_archiver_ptr self, const part_request& asked) {
  auto job = std::make_shared<part_job>();
  job->promise = self->make_response_promise<http::rendered_ptr>();
  job->pretty = asked.pretty;
  auto promise = job->promise;
  if (auto refused = plan_parts(asked, *job))
    promise.deliver(refused);
  else
    go_on(self, job);
  return promise;
}

} // namespace praetor::actors
