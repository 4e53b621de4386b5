// Makes and restores archives of the state. A restored state goes through the
// log in pieces, so that every server adopts it at the same index. The archive
// is decoded and checked as a whole before the first piece is proposed.

#include "actors/backup/snapshot_archiver.hpp"

#include "actors/backup/restore_enrollment.hpp"
#include "actors/backup/restore_memory.hpp"
#include "actors/backup/restore_spool.hpp"
#include "actors/backup/restore_undo.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/records/operator/render_restore.hpp"
#include "http/replies.hpp"
#include "storage/state/kv/key_restorer.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/quota/growth.hpp"
#include "storage/state/restore/generation.hpp"

#include <caf/actor_system.hpp>

#include <charconv>

namespace praetor::actors {
namespace {

void schedule_sweep(snapshot_archiver_ptr self) {
  auto& state = self->state;
  if (!state.transfers.empty() && !std::exchange(state.is_sweep_due, true))
    self->delayed_send(self, transfer_sweep_interval, at::tick::value);
}

void sweep_transfers(snapshot_archiver_ptr self) {
  self->state.is_sweep_due = false;
  self->state.transfers.sweep();
  schedule_sweep(self);
}

http::rendered_ptr save(snapshot_archiver_ptr self,
                        const archive_request& asked) {
  auto response =
      self->state.transfers.send(asked, self->state.parts.wall_clock());
  schedule_sweep(self);
  return response;
}

// Takes a chunk of an archive, and calls `install` after the last one.
template <class Request, class Install>
caf::typed_response_promise<http::rendered_ptr>
receive_archive(snapshot_archiver_ptr self, const Request& upload,
                Install install) {
  auto received = self->state.transfers.receive(upload.step, *upload.archive);
  schedule_sweep(self);
  if (auto* archive = std::get_if<opened_archive>(&received))
    return install(self, upload, std::move(*archive));
  auto promise = self->make_response_promise<http::rendered_ptr>();
  promise.deliver(std::get<http::rendered_ptr>(received));
  return promise;
}

bool is_feature_enabled(snapshot_archiver_ptr self,
                        gossip::feature_id feature) {
  return self->state.parts.cluster_state->gossip.allows(feature);
}

struct restoring {
  std::string id;
  std::unique_ptr<restore_spool> spool;
  std::optional<restore_undo> undo; // once the spool is written
  std::string left_out;             // reported to the client
  std::vector<std::string> findings;
  std::uint64_t state_bytes = 0;
  std::uint64_t next = 0;
  model::stamp when;
  caf::typed_response_promise<http::rendered_ptr> promise;
};
using restoring_ptr = std::shared_ptr<restoring>;

void send_next(snapshot_archiver_ptr self, const restoring_ptr& job);

void give_up(snapshot_archiver_ptr self, const restoring_ptr& job,
             const std::string& why, bool may_be_applied = false) {
  log::error("agent.snapshot: failed to restore the snapshot: {}", why);
  if (may_be_applied)
    job->undo->complete(job->next);
  else
    job->undo->discard();
  submit_restore(self, model::restore_abort{job->id}, {}, [](auto&) {});
  job->promise.deliver(
      http::error_reply(500, may_be_applied ? why + job->undo->advice() : why));
}

std::string interruption(const std::string& cause, bool is_last_part) {
  return std::string("the restore was interrupted and ") +
         (is_last_part ? "may still be applied: " : "changed nothing: ") +
         cause;
}

// Clients expect an empty body, so headers say what was left out and saved.
http::rendered_ptr with_left_out(const http::rendered& response,
                                 const std::string& left_out) {
  auto answer = std::make_shared<http::rendered>(response);
  if (!left_out.empty())
    answer->headers.push_back({left_out_header, left_out});
  return answer;
}

void report_restore(const restoring_ptr& job) {
  log::info("agent.snapshot: restored a snapshot of {} compressed bytes",
            job->spool->compressed_bytes());
  if (!job->left_out.empty())
    log::warn("agent.snapshot: the restore skipped record types that praetor "
              "does not support: {}",
              job->left_out);
  job->spool.reset();
  job->undo->complete(job->next);
  auto response = *with_left_out(*http::empty_reply(200), job->left_out);
  response.headers.push_back(job->undo->header());
  job->promise.deliver(with_findings(response, job->findings));
}

// A follower may learn of the outcome before it has applied the last part.
void finish(snapshot_archiver_ptr self, const restoring_ptr& job) {
  request(self, self->state.parts.cluster, at::read::value, read_mode::quorum)
      .then([=](const read_index_reply&) { report_restore(job); },
            [=](caf::error&) { report_restore(job); });
}

void send_next(snapshot_archiver_ptr self, const restoring_ptr& job) {
  model::restore_part part;
  part.id = job->id;
  part.number = job->next++;
  auto bytes = job->spool->read_part();
  if (!bytes)
    return give_up(self, job, bytes.failure().text);
  part.bytes = *std::move(bytes);
  part.last = job->spool->is_read();
  bool last = part.last;
  auto write = admit(std::move(part), command_origin::restore,
                     *self->state.parts.cluster_state, job->when);
  if (!write)
    return give_up(self, job, write.failure().text);
  // By then, the leader has aborted the restore.
  constexpr std::chrono::seconds part_timeout(60);
  self->request(self->state.parts.cluster, part_timeout, at::propose::value,
                *std::move(write))
      .then(
          [=](const model::outcome& done) {
            if (done.failure.code == errc::in_doubt && !last)
              give_up(self, job,
                      interruption(done.failure.text.substr(
                                       0, done.failure.text.find(';')),
                                   last));
            else if (done.failure.code != errc::ok)
              give_up(self, job, done.failure.text,
                      done.failure.code == errc::in_doubt);
            else if (last)
              finish(self, job);
            else
              send_next(self, job);
          },
          [=](caf::error& why) {
            give_up(self, job,
                    interruption(why == caf::sec::request_timeout
                                     ? "the servers commit no writes; their "
                                       "disks may be full"
                                     : self->system().render(why),
                                 last),
                    last);
          });
}

void spool_next(snapshot_archiver_ptr self, const restoring_ptr& job) {
  auto reject = [&](int code, const std::string& cause) {
    job->promise.deliver(
        http::error_reply(code, "failed to restore the snapshot: " + cause +
                                    "; nothing was changed"));
  };
  if (auto ok = job->spool->write_part(); !ok) {
    auto cause =
        "server " + self->state.parts.server_id + ": " + ok.failure().text;
    // They are not deleted here, because the restore might fail all the same.
    auto& earlier = *self->state.parts.undo_files;
    if (auto files = earlier.list();
        ok.failure().code == errc::disk_full && files && !files->empty())
      cause += "; you may delete the files in " + earlier.path();
    return reject(500, cause);
  }
  if (job->spool->is_written()) {
    self->state.parts.release_memory();
    if (auto ok = check_restore_memory(*self->state.parts.cluster_state,
                                       job->state_bytes,
                                       job->spool->compressed_bytes());
        !ok)
      return reject(500, ok.failure().text);
    // The leader aborts a restore whose parts pause, so this comes first.
    job->undo.emplace(self->state.parts, job->id, job->spool->needed_bytes());
    return send_next(self, job);
  }
  request(self, snapshot_archiver_actor(self), at::flush::value)
      .then([=](bool) { spool_next(self, job); },
            [=](caf::error& why) { job->promise.deliver(why); });
}

// A server without the feature could not decode such a state.
std::string closed_gate_of(snapshot_archiver_ptr self,
                           const storage::state& archived) {
  if (!is_feature_enabled(self, gossip::feature_id::release_0_7) &&
      std::ranges::any_of(all_peers(archived), [](const auto& peer) {
        return peer->peering->dialer_generation != 0;
      }))
    return "peerings require the release-0.7";
  return {};
}

// Returns 0 unless the archive's ID ends with a time in milliseconds.
wall_ns time_of(const http::archive_facts& facts) {
  constexpr wall_ns nanoseconds_per_millisecond = 1'000'000;
  const auto digits = facts.id.substr(facts.id.rfind('-') + 1);
  wall_ns time = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), time);
  return std::min(time, INT64_MAX / nanoseconds_per_millisecond) *
         nanoseconds_per_millisecond;
}

// Adapts the archived state to this cluster. Returns the response if the
// cluster cannot restore it.
http::rendered_ptr prepare_whole(snapshot_archiver_ptr self,
                                 const model::stamp& when,
                                 opened_archive& archive) {
  auto& archived = archive.state;
  // Servers that record no history may be unable to read it.
  if (!when && archived.journal.is_kept())
    archived.journal.end();
  if (auto cause = closed_gate_of(self, archived); !cause.empty())
    return http::error_reply(503,
                             "failed to restore the snapshot: its " + cause +
                                 " feature (see 'praetor operator features')");
  const auto running = self->state.parts.cluster_state->state.newest();
  if (auto ok = prepare_enrollment(archived, *running, time_of(archive.facts));
      !ok)
    return http::error_reply(400, "failed to restore the snapshot: " +
                                      ok.failure().text);
  return nullptr;
}

caf::typed_response_promise<http::rendered_ptr>
preview_whole(snapshot_archiver_ptr self, const part_request& request,
              opened_archive archive) {
  auto promise = self->make_response_promise<http::rendered_ptr>();
  auto response = prepare_whole(self, request.when, archive);
  if (!response)
    response = with_findings(
        *with_left_out(*render_restore_preview(request, archive.state),
                       archive.left_out),
        archive.findings);
  promise.deliver(response);
  return promise;
}

caf::typed_response_promise<http::rendered_ptr>
restore_whole(snapshot_archiver_ptr self, const full_restore_request& given,
              opened_archive archive) {
  auto promise = self->make_response_promise<http::rendered_ptr>();
  if (auto rejection = prepare_whole(self, given.when, archive)) {
    promise.deliver(rejection);
    return promise;
  }
  const auto& parts = self->state.parts;
  storage::prepare_succession(
      archive.state, *parts.cluster_state->state.newest().shared(),
      is_feature_enabled(self, gossip::feature_id::release_0_7), wall_now());
  auto job = std::make_shared<restoring>();
  job->id = parts.make_id();
  job->state_bytes = storage::state_memory(archive.state);
  job->spool = std::make_unique<restore_spool>(std::move(archive.state),
                                               *parts.disk, parts.data_dir);
  job->left_out = std::move(archive.left_out);
  job->findings = std::move(archive.findings);
  job->when = given.when;
  job->promise = promise;
  spool_next(self, job);
  return promise;
}

struct keys_job {
  keys_request asked;
  storage::key_restorer plan;
  caf::typed_response_promise<http::rendered_ptr> promise;

  void answer(const model::outcome& done) {
    promise.deliver(http::render(*asked.asked, plan.then(), done));
  }
};
using keys_job_ptr = std::shared_ptr<keys_job>;

void attempt(snapshot_archiver_ptr self, const keys_job_ptr& job) {
  auto now = job->asked.source->newest();
  auto step = job->plan.next(*now);
  if (auto* known = std::get_if<model::outcome>(&step))
    return job->answer(*known);
  submit_restore(
      self, std::get<model::command>(std::move(step)), job->asked.when,
      [=](const model::outcome& done) {
        if (auto answer = job->plan.answer_to(done))
          job->answer(*answer);
        else
          attempt(self, job);
      },
      [=](caf::error& why) {
        job->promise.deliver(
            http::error_reply(500, self->system().render(why)));
      });
}

// Makes keys what they were at an earlier index, by one command. Answers what
// that has changed.
caf::typed_response_promise<http::rendered_ptr>
restore_keys(snapshot_archiver_ptr self, const keys_request& asked) {
  PRAETOR_ASSERT(asked.asked && asked.source);
  if (!asked.asked->asked.record_kind.empty())
    return restore_record(self, asked);
  auto promise = self->make_response_promise<http::rendered_ptr>();
  attempt(self,
          std::make_shared<keys_job>(keys_job{
              asked, {asked.asked->asked, asked.who, asked.when}, promise}));
  return promise;
}

} // namespace

snapshot_archiver_actor::behavior_type
snapshot_archiver(snapshot_archiver_ptr self,
                  std::shared_ptr<snapshot_archiver_parts> parts) {
  PRAETOR_ASSERT(parts && parts->cluster);
  self->state.parts = *parts;
  self->state.transfers = archive_transfers(
      [parts] { return parts->server_id + "/" + parts->make_id(); });
  return {
      [=](at::unwatch, const std::string& id) {
        self->state.transfers.cancel(id);
      },
      [=](at::tick) { sweep_transfers(self); },
      [](at::flush) { return true; },
      [=](at::save, const archive_request& asked) { return save(self, asked); },
      [=](at::install, const full_restore_request& given) {
        return receive_archive(self, given, restore_whole);
      },
      [=](at::install, const part_request& asked) {
        return asked.only.empty() ? receive_archive(self, asked, preview_whole)
                                  : receive_archive(self, asked, restore_parts);
      },
      [=](at::install, const keys_request& asked) {
        return restore_keys(self, asked);
      },
  };
}

void submit_restore(snapshot_archiver_ptr self, model::command command,
                    const model::stamp& when, outcome_handler done,
                    on_failure lost) {
  const auto& parts = self->state.parts;
  submit(self, parts.cluster,
         admit(std::move(command), command_origin::restore,
               *parts.cluster_state, when),
         std::move(done), std::move(lost));
}

std::shared_ptr<snapshot_archiver_parts>
make_archiver_parts(cluster_client_actor cluster,
                    const http::node_context& about, node_id server_id) {
  auto parts = std::make_shared<snapshot_archiver_parts>();
  parts->cluster = std::move(cluster);
  parts->server_id = std::move(server_id);
  parts->server_name = about.node_name;
  parts->make_id = about.make_id;
  parts->wall_clock = wall_now_ms;
  return parts;
}

} // namespace praetor::actors
