#include "actors/backup/backup_keeper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "storage/disk/posix_disk.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind backup_job{
    .name = "backups",
    .problem = "The latest backup failed",
    .advice = "Check the backup directory (the setting snapshot.path).",
    .level = health::severity::error,
    .grace = {},
    .is_leader_only = true};
constexpr span backup_patience = std::chrono::minutes(15);

void publish(backup_keeper_state& state) {
  state.report.makes_backups = state.leads;
  state.reports->store(std::make_shared<const backup_report>(state.report));
}

void wait(backup_keeper_ptr self, span pause) {
  auto& state = self->state;
  state.time->remind(self, pause, at::tick::value, ++state.timers);
}

void fail_backup(backup_keeper_ptr self, const std::string& why) {
  auto& state = self->state;
  state.is_busy = false;
  if (!state.leads)
    return;
  log::error("agent.snapshot: failed to create a backup: {}", why);
  state.readers->jobs.fail(backup_job, why);
  state.report.failure = why;
  state.report.failed_at = state.wall();
  publish(state);
  wait(self, std::min(backup_retry, state.interval));
}

void finish(backup_keeper_ptr self, const backup_outcome& done) {
  auto& state = self->state;
  if (done.failure.code != errc::ok)
    return fail_backup(self, done.failure.text);
  state.is_busy = false;
  if (!state.leads)
    return;
  std::optional<wall_ns> made;
  state.report.last = done.newest;
  state.report.failure.clear();
  state.readers->jobs.succeed(backup_job);
  if (done.newest) {
    made = done.newest->made;
    state.report.last_file = state.folder + "/" + backup_name(*made);
  }
  publish(state);
  wait(self, until_next_backup(made, state.wall(), state.interval));
}

template <class Reply>
void ask(backup_keeper_ptr self, pending_reply<Reply> asked,
         void (*done)(backup_keeper_ptr, const Reply&)) {
  asked.then(std::bind_front(done, self), [=](caf::error& why) {
    fail_backup(self, self->system().render(why));
  });
}

// The state here has all that was committed, and this node still leads.
void archive(backup_keeper_ptr self, const read_index_reply& fresh) {
  auto& state = self->state;
  if (fresh.failure.code != errc::ok)
    return fail_backup(self, fresh.failure.text);
  auto leads = state.readers->raft.current_leadership();
  if (!leads->is_leader)
    return fail_backup(self, "this server is no longer the leader");
  auto newest = state.readers->state.newest();
  ask(self,
      request(self, state.writer, at::save::value,
              backup_request{std::move(newest).shared(), leads->in_term,
                             state.wall()}),
      finish);
}

void tick(backup_keeper_ptr self, std::uint64_t timer) {
  auto& state = self->state;
  if (!state.leads || state.is_busy || timer != state.timers)
    return;
  state.is_busy = true;
  state.readers->jobs.expect_report(backup_job, backup_patience);
  ask(self, request(self, state.cluster, at::read::value, read_mode::quorum),
      archive);
}

// What is in the folder already says when the next backup is due.
void lead(backup_keeper_ptr self, bool leads) {
  auto& state = self->state;
  if (std::exchange(state.leads, leads) == leads)
    return;
  state.report = {};
  publish(state);
  if (!leads || state.is_busy)
    return;
  state.is_busy = true;
  state.readers->jobs.expect_report(backup_job, backup_patience);
  ask(self, request(self, state.writer, at::read::value), finish);
}

} // namespace

backup_keeper_actor::behavior_type
backup_keeper(backup_keeper_ptr self,
              std::shared_ptr<backup_keeper_parts> parts) {
  static_cast<backup_keeper_parts&>(self->state) = std::move(*parts);
  auto& state = self->state;
  PRAETOR_ASSERT(state.time && state.readers && state.reports);
  PRAETOR_ASSERT(state.interval > span{});
  return {
      [=](at::lead, bool leads) { lead(self, leads); },
      [=](at::tick, std::uint64_t timer) { tick(self, timer); },
  };
}

void spawn_backup_keeper(caf::actor_system& system, io::loop& on,
                         const agent_config& config, const server& core,

                         std::shared_ptr<backup_reports> reports) {
  auto& wanted = config.backups;
  if (wanted.path.empty() || !config.server)
    return;
  auto folder = std::make_shared<backup_folder>();
  folder->disk = std::make_unique<storage::posix_disk>();
  folder->path = wanted.path;
  folder->retain = static_cast<std::size_t>(wanted.retain);
  auto made = std::make_shared<backup_keeper_parts>();
  made->cluster = core.cluster;
  made->writer = system.spawn<caf::detached>(backup_writer, std::move(folder));
  made->readers = core.readers;
  made->reports = std::move(reports);
  made->time = &on;
  made->interval = wanted.interval;
  made->folder = wanted.path;
  auto keeper = io::spawn_main(system, &on, backup_keeper, std::move(made));
  caf::anon_send(core.raft, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(keeper));
}

} // namespace praetor::actors
