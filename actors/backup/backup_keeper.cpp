#include "actors/backup/backup_keeper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/cloud/s3_location.hpp"
#include "protocol/model/enrollment/rotation.hpp"
#include "storage/state/enrollment/table.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind backup_job{
    .name = "backups",
    .problem = "The latest backup failed",
    .advice =
        "Check the backup directory or bucket (the setting snapshot.path).",
    .level = health::severity::error,
    .grace = {},
    .is_leader_only = true};
constexpr job_kind backup_access_job{
    .name = "backup-access",
    .problem = "Backups would fail after a change of leader",
    .advice = "Give every server the credentials for snapshot.path, and the "
              "file of snapshot.encryption_key_file.",
    .grace = {}};
// How soon the leader notices new cluster keys.
constexpr span backup_poll = std::chrono::milliseconds(500);
constexpr span backup_patience = std::chrono::minutes(15);

bool is_backup_due(const backup_keeper_state& state) {
  auto newest = state.readers->state.newest();
  const auto* trust = storage::trust_of(*newest);
  const bool is_time = state.time->now() >= state.due;
  if (trust == nullptr)
    return is_time && !state.awaits_trust;
  if (is_time || !state.report.failure.empty() || !state.report.last)
    return is_time;
  const auto& saved = state.report.last->label;
  auto current = backup_label_of(*newest);
  auto rotation = model::rotation_of(*trust);
  if (rotation.is_done())
    return current != saved;
  // Hosts drop the old CA while it retires, and that phase may stall.
  return current.ca != saved.ca &&
         (rotation.phase == model::rotation_phase::retiring ||
          !rotation.running.ca);
}

backup_request current_backup_request(const backup_keeper_state& state) {
  return {state.readers->state.newest().shared(),
          state.readers->raft.current_leadership()->in_term, state.wall(),
          servers_in_raft(*state.readers)};
}

void publish(backup_keeper_state& state) {
  state.report.makes_backups = state.leads;
  state.reports->store(std::make_shared<const backup_report>(state.report));
}

void wait(backup_keeper_ptr self, span pause) {
  auto& state = self->state;
  state.due = state.time->now() + std::min(pause, span::max() / 2);
  state.time->remind(self, state.leads ? std::min(pause, backup_poll) : pause,
                     at::tick::value, ++state.timers);
}

void report_backup_access(backup_keeper_ptr self, const status& outcome) {
  auto& state = self->state;
  if (!state.checks_access)
    return;
  state.readers->jobs.report(backup_access_job, outcome);
  wait(self, outcome ? state.interval : std::min(backup_retry, state.interval));
}

void fail_backup(backup_keeper_ptr self, const std::string& why) {
  auto& state = self->state;
  state.is_busy = false;
  if (!state.leads) // the cause may be the lost leadership
    return wait(self, backup_retry);
  log::error("agent.snapshot: failed to create a backup: {}", why);
  state.readers->jobs.fail(backup_job, why);
  state.report.failure = why;
  state.report.failed_at = state.wall();
  publish(state);
  wait(self, std::min(backup_retry, state.interval));
}

void search_backups(backup_keeper_ptr self);

void finish(backup_keeper_ptr self, const backup_outcome& done) {
  auto& state = self->state;
  state.is_busy = false;
  if (std::exchange(state.must_search_again, false))
    return search_backups(self);
  const bool has_failed = done.failure.code != errc::ok;
  if (!state.leads)
    return report_backup_access(self, has_failed ? done.failure : status());
  if (has_failed)
    return fail_backup(self, done.failure.text);
  std::optional<wall_ns> made;
  state.report.last = done.newest;
  state.report.failure.clear();
  state.readers->jobs.succeed(backup_job);
  if (done.newest) {
    made = done.newest->created_at;
    state.report.last_file =
        http::cloud::file_location(state.folder, backup_name(*made));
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
  auto current = current_backup_request(state);
  state.servers = current.servers;
  ask(self, request(self, state.writer, at::save::value, std::move(current)),
      finish);
}

void search_backups(backup_keeper_ptr self) {
  auto& state = self->state;
  state.is_busy = true;
  backup_search search{
      {},
      state.wall() +
          std::min<span>(state.interval, std::chrono::hours(1)).count()};
  if (state.leads)
    state.servers =
        search.leader.emplace(current_backup_request(state)).servers;
  ask(self, request(self, state.writer, at::read::value, std::move(search)),
      finish);
}

void tick(backup_keeper_ptr self, std::uint64_t timer) {
  auto& state = self->state;
  if (state.is_busy || timer != state.timers)
    return;
  if (!state.leads) {
    if (state.checks_access)
      search_backups(self);
    return;
  }
  if (!is_backup_due(state)) {
    if (state.report.failure.empty() &&
        current_backup_request(state).servers != state.servers)
      return search_backups(self);
    auto left = state.due - state.time->now();
    return wait(self, left > span{} ? left : backup_poll);
  }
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
  state.readers->jobs.forget(backup_access_job);
  state.must_search_again = leads && state.is_busy;
  if (!leads || state.is_busy)
    return;
  state.readers->jobs.expect_report(backup_job, backup_patience);
  search_backups(self);
}

} // namespace

backup_keeper_actor::behavior_type
backup_keeper(backup_keeper_ptr self,
              std::shared_ptr<backup_keeper_parts> parts) {
  static_cast<backup_keeper_parts&>(self->state) = std::move(*parts);
  auto& state = self->state;
  PRAETOR_ASSERT(state.time && state.readers && state.reports);
  PRAETOR_ASSERT(state.interval > span{});
  self->send(self, at::tick::value, state.timers);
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
  folder->store = open_backup_store(wanted.path);
  folder->key_file = wanted.encryption_key_file;
  folder->path = wanted.path;
  folder->interval = wanted.interval;
  folder->has_random_node_id =
      config.node_id.empty() && config.disable_host_node_id;
  folder->retain = static_cast<std::size_t>(wanted.retain);
  auto made = std::make_shared<backup_keeper_parts>();
  made->cluster = core.cluster;
  made->writer = system.spawn<caf::detached>(backup_writer, std::move(folder));
  made->readers = core.readers;
  made->reports = std::move(reports);
  made->time = &on;
  made->interval = wanted.interval;
  made->folder = wanted.path;
  made->awaits_trust = config.tls.enrollment.is_applied;
  made->checks_access = http::cloud::is_s3_url(wanted.path) ||
                        !wanted.encryption_key_file.empty();
  auto keeper = io::spawn_main(system, &on, backup_keeper, std::move(made));
  caf::anon_send(core.raft, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(keeper));
}

backup_servers servers_in_raft(const shared_state& shared) {
  auto raft = shared.raft.current_leadership();
  backup_servers servers;
  for (const auto& [id, server] : raft->servers)
    if (server.is_in_raft)
      servers[id] = id == raft->leader ? raft->leader_address : server.address;
  return servers;
}

} // namespace praetor::actors
