#include "actors/backup/backup_keeper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"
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
        "Check the backup directory or bucket (the setting snapshot.path), "
        "and the key file if the error names that.",
    .level = health::severity::error,
    .grace = {},
    .is_leader_only = true};
constexpr job_kind backup_access_job{
    .name = "backup-access",
    .problem = "After a change of leader, backups would not reach the "
               "cluster's location",
    .advice = "Give every server the cluster's key file, and write access to "
              "its directory or bucket. If that key is lost, set a new one on "
              "every server.",
    .grace = {}};
constexpr job_kind backup_rejected_job{
    .name = "backup-rejected",
    .problem = "A backup setting cannot take effect",
    .advice = "Correct it on this server. A change of the configuration or "
              "the environment needs a restart.",
    .level = health::severity::error,
    .grace = {}};
constexpr job_kind backup_settings_job{
    .name = "backup-settings",
    .problem = "The backup settings differ from the cluster's",
    .advice = "If this value is the intended one, set it on every server. "
              "Otherwise, remove it from this one.",
    .grace = std::chrono::seconds(5)};
constexpr job_kind backup_policy_job{
    .name = "backup-policy",
    .problem = "Failed to share the backup settings with the other servers",
    .advice = "The server retries. Check that the cluster accepts writes.",
    .must_recur = true};
constexpr job_kind backup_fallback_job{
    .name = "backup-fallback",
    .problem = "Backups go to the leader's own snapshot.path",
    .advice = "Give this server write access to the cluster's snapshot.path.",
    .grace = {},
    .is_leader_only = true};
constexpr job_kind backup_files_job{
    .name = "backup-files",
    .problem = "Some backups cannot be restored",
    .advice = "Check them with 'praetor snapshot list'. Keep an old key in the "
              "key file until its backups have expired.",
    .grace = {},
    .is_leader_only = true};
constexpr job_kind backup_unencrypted_job{
    .name = "backup-unencrypted",
    .problem = "Earlier backups are not encrypted",
    .advice = "They contain all tokens. Delete them, or let them expire.",
    .level = health::severity::note,
    .grace = {},
    .is_leader_only = true};
constexpr job_kind backup_copy_job{
    .name = "backup-copy",
    .problem = "Failed to keep copies of the other servers' backups",
    .advice = "Check the free space and the permissions of snapshot.path. If "
              "a backup is damaged, delete it on the server that has it."};
constexpr job_kind backup_uncopied_job{
    .name = "backup-uncopied",
    .problem = "Some backups are on only one server",
    .advice = "They would be lost with it. Check that the other servers run "
              "and can write to their snapshot.path.",
    .grace = std::chrono::minutes(2), // for the copy of a large backup
    .is_leader_only = true};
// How soon a server notices new cluster keys or a new policy.
constexpr span backup_poll = std::chrono::milliseconds(500);
constexpr span backup_patience = std::chrono::minutes(15);
// Buckets bill each listing, so they are searched only every `backup_retry`.
constexpr span directory_search_period = std::chrono::seconds(10);

bool is_backup_due(const backup_keeper_state& state) {
  auto newest = state.readers->state.newest();
  const auto* trust = storage::trust_of(*newest);
  const bool is_time = state.time->now() >= state.due;
  if (trust == nullptr)
    return is_time && !state.awaits_trust;
  if (is_time || !state.report.failure.empty() || !state.saved)
    return is_time;
  const auto& saved = state.saved->label;
  auto current = backup_label_of(*newest);
  auto rotation = model::rotation_of(*trust);
  if (rotation.is_done())
    return current != saved;
  // Hosts drop the old CA while it retires, and that phase may stall.
  return current.ca != saved.ca &&
         (rotation.phase == model::rotation_phase::retiring ||
          !rotation.running.ca);
}

backup_context current_backup_context(const backup_keeper_state& state) {
  const auto& shared = *state.readers;
  return {shared.state.newest().shared()->backup_policy,
          servers_in_raft(shared), state.leads,
          shared.raft.current_leadership()->leader_known};
}

backup_request current_backup_request(const backup_keeper_state& state) {
  return {state.readers->state.newest().shared(),
          state.readers->raft.current_leadership()->in_term, state.wall(),
          current_backup_context(state)};
}

void publish(backup_keeper_state& state) {
  auto& report = state.report;
  report.makes_backups = state.leads && !state.target.path.empty();
  report.target = state.target;
  if (report.last)
    report.last_file = http::cloud::file_location(
        state.target.path, backup_name(report.last->created_at));
  state.reports->store(std::make_shared<const backup_report>(report));
}

void wait(backup_keeper_ptr self, span pause = backup_poll) {
  auto& state = self->state;
  state.time->remind(self, std::min(pause, backup_poll), at::tick::value,
                     ++state.timers);
}

void record_backup_failure(backup_keeper_state& state, const std::string& why) {
  log::error("agent.snapshot: failed to create a backup: {}", why);
  state.readers->jobs.fail(backup_job, why);
  state.report.failure = why;
  state.report.failed_at = state.wall();
  state.due = state.time->now() + std::min(backup_retry, state.target.interval);
}

void fail_backup(backup_keeper_ptr self, const std::string& why) {
  auto& state = self->state;
  state.is_busy = false;
  if (state.leads) // otherwise, the cause may be the lost leadership
    record_backup_failure(state, why);
  publish(state);
  wait(self);
}

void schedule_backup(backup_keeper_state& state,
                     const std::optional<backup_entry>& newest) {
  const auto& target = state.target;
  state.is_scheduled = true;
  state.saved = state.report.last = newest;
  state.report.failure.clear();
  state.readers->jobs.succeed(backup_job);
  std::optional<wall_ns> made;
  if (newest &&
      (newest->key.empty() ||
       newest->key == (target.key.empty() ? no_backup_key : target.key)))
    made = newest->created_at;
  state.due = state.time->now() +
              std::min(until_next_backup(made, state.wall(), target.interval),
                       span::max() / 2);
}

// The next search repeats a proposal that fails.
void apply_backup_plan(backup_keeper_ptr self, const backup_plan& plan) {
  auto& state = self->state;
  const auto previous = std::exchange(state.target, plan.target);
  if (previous.path != plan.target.path) {
    state.report = {};
    state.saved.reset();
    state.next_copy = {};
  }
  state.is_scheduled &= previous.path == plan.target.path &&
                        previous.interval == plan.target.interval &&
                        previous.key == plan.target.key;
  state.readers->jobs.set_problem(backup_settings_job, plan.conflict);
  if (!plan.update)
    return state.readers->jobs.forget(backup_policy_job);
  submit(self, state.cluster,
         admit(model::backup_policy_set{encode_backup_policy(*plan.update)},
               command_origin::server, *state.readers),
         [self](const model::outcome& outcome) {
           self->state.readers->jobs.set_problem(backup_policy_job,
                                                 outcome.failure.text);
         });
}

// A missing backup is not saved again early: a script may move each one away.
void review_backups(backup_keeper_state& state, const backup_outcome& found) {
  auto problem = found.unreadable;
  const auto& saved = state.saved;
  if (found.failure.code != errc::ok) {
    problem = state.report.failure.empty() ? found.failure.text : "";
  } else {
    state.report.last = found.newest;
    if (saved &&
        (!found.newest || found.newest->created_at < saved->created_at))
      problem = backup_name(saved->created_at) + " is no longer in " +
                state.target.path;
    else if (saved && found.newest->created_at == saved->created_at &&
             found.newest->bytes != saved->bytes)
      problem = backup_name(saved->created_at) + " has changed its size";
  }
  state.readers->jobs.set_problem(backup_files_job, problem);
  state.readers->jobs.set_problem(backup_fallback_job, found.fallback_cause);
  state.readers->jobs.set_problem(backup_unencrypted_job,
                                  found.unencrypted == 0
                                      ? ""
                                      : std::to_string(found.unencrypted) +
                                            " in " + state.target.path);
  auto& warning = state.report.warning;
  warning = problem.empty() ? "" : backup_files_job.problem + (": " + problem);
  if (!found.fallback_cause.empty())
    warning = backup_fallback_job.problem + (": " + found.fallback_cause);
}

void search_backups(backup_keeper_ptr self);

void finish_search(backup_keeper_ptr self, const backup_outcome& found) {
  auto& state = self->state;
  state.is_busy = false;
  if (state.must_search_again)
    return search_backups(self);
  apply_backup_plan(self, found.plan);
  // A leader that saves nothing reports the same cause as a failed backup.
  const auto& rejection = found.plan.rejection;
  const bool is_cause = rejection == found.failure.text;
  state.readers->jobs.set_problem(backup_rejected_job,
                                  state.leads && is_cause ? "" : rejection);
  if (!state.leads)
    state.readers->jobs.set_problem(backup_access_job,
                                    is_cause ? "" : found.failure.text);
  else if (state.target.path.empty())
    state.readers->jobs.forget(backup_job);
  else if (!state.is_scheduled && found.failure.code == errc::ok)
    schedule_backup(state, found.newest);
  else if (!state.is_scheduled && state.report.failure.empty())
    record_backup_failure(state, found.failure.text);
  if (state.leads)
    review_backups(state, found);
  state.next_search = state.time->now() +
                      (http::cloud::is_s3_url(state.target.path)
                           ? std::clamp(state.target.interval,
                                        directory_search_period, backup_retry)
                           : directory_search_period);
  publish(state);
  wait(self, {});
}

void finish_backup(backup_keeper_ptr self, const backup_outcome& done) {
  auto& state = self->state;
  if (!state.must_search_again) {
    apply_backup_plan(self, done.plan);
    state.is_scheduled = true;
    if (done.failure.code == errc::ok)
      schedule_backup(state, done.newest);
    else
      record_backup_failure(state, done.failure.text);
    publish(state);
  }
  state.next_copy = {};
  search_backups(self);
}

// Servers of 0.6.0 ignore an offer and make no copies, so nothing is gated but
// the finding.
void finish_copy(backup_keeper_ptr self, const copy_outcome& done) {
  auto& state = self->state;
  auto& shared = *state.readers;
  state.is_busy = false;
  state.exchange->send(done.offer, *shared.raft.current_leadership());
  shared.jobs.set_problem(backup_copy_job, done.failure);
  const bool is_problem = state.leads && done.uncopied > 0 &&
                          state.context.servers.size() > 1 &&
                          shared.gossip.allows(model::feature_id::release_0_7);
  shared.jobs.set_problem(backup_uncopied_job,
                          is_problem ? std::to_string(done.uncopied) + " in " +
                                           state.target.path
                                     : "");
  if (done.has_more)
    state.next_copy = {};
  wait(self, {});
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
  ask(self,
      request(self, state.writer, at::save::value,
              current_backup_request(state)),
      finish_backup);
}

void start_copy(backup_keeper_ptr self) {
  auto& state = self->state;
  state.is_busy = state.has_just_copied = true;
  state.next_copy = state.time->now() + directory_search_period;
  state.readers->jobs.expect_report(backup_copy_job, backup_patience);
  copy_request step{
      current_backup_request(state), state.target,
      state.exchange->holders(*state.readers->raft.current_leadership())};
  ask(self, request(self, state.writer, at::sync::value, std::move(step)),
      finish_copy);
}

void receive_offer(backup_keeper_state& state, const std::string& sender,
                   const backup_offer_ptr& offer) {
  if (state.exchange->receive(sender, offer,
                              *state.readers->raft.current_leadership()))
    state.next_copy = {};
}

void search_backups(backup_keeper_ptr self) {
  auto& state = self->state;
  state.is_busy = true;
  state.must_search_again = false;
  state.next_search = state.time->now() + backup_retry;
  const auto skew_max =
      std::min<span>(state.target.interval, std::chrono::hours(1));
  backup_search search{current_backup_request(state),
                       std::max(state.wall() + skew_max.count(),
                                state.saved ? state.saved->created_at : 0)};
  if (std::exchange(state.context, search.current.cluster) !=
      search.current.cluster)
    state.next_copy = {};
  // A network file system can hang.
  state.readers->jobs.expect_report(
      state.leads ? backup_files_job : backup_access_job, backup_patience);
  ask(self, request(self, state.writer, at::read::value, std::move(search)),
      finish_search);
}

void tick(backup_keeper_ptr self, std::uint64_t timer) {
  auto& state = self->state;
  if (state.is_busy || timer != state.timers)
    return;
  const auto now = state.time->now();
  if (state.must_search_again || now >= state.next_search ||
      current_backup_context(state) != state.context)
    return search_backups(self);
  const bool is_due = state.report.makes_backups && is_backup_due(state);
  if (state.exchange && !state.context.servers.empty() &&
      now >= state.next_copy && !(is_due && state.has_just_copied))
    return start_copy(self);
  if (!is_due)
    return wait(self, state.due > now ? state.due - now : backup_poll);
  state.is_busy = true;
  state.has_just_copied = false;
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
  state.saved.reset();
  state.is_scheduled = false;
  publish(state);
  state.readers->jobs.forget(backup_access_job);
  state.must_search_again = true;
  if (state.report.makes_backups)
    state.readers->jobs.expect_report(backup_job, backup_patience);
  if (!state.is_busy)
    search_backups(self);
}

} // namespace

backup_keeper_actor::behavior_type
backup_keeper(backup_keeper_ptr self,
              std::shared_ptr<backup_keeper_parts> parts) {
  static_cast<backup_keeper_parts&>(self->state) = std::move(*parts);
  auto& state = self->state;
  PRAETOR_ASSERT(state.time && state.readers && state.reports);
  PRAETOR_ASSERT(state.target.interval > span{});
  self->send(self, at::tick::value, state.timers);
  return {
      [=](at::lead, bool leads) { lead(self, leads); },
      [=](at::tick, std::uint64_t timer) { tick(self, timer); },
      [=](at::announce, const std::string& sender,
          const backup_offer_ptr& offer) {
        receive_offer(self->state, sender, offer);
      },
  };
}

void spawn_backup_keeper(caf::actor_system& system, io::loop& on,
                         const agent_config& config, const server& core,
                         std::shared_ptr<backup_reports> reports,
                         const std::string& server_id, io::carrier& carrier) {
  auto& wanted = config.backups;
  if (!config.server || (config.dev_mode && wanted.path.empty()))
    return;
  auto writer = std::make_shared<backup_writer_parts>();
  writer->settings = wanted;
  writer->server_id = server_id;
  writer->data_dir = config.data_dir;
  writer->has_random_node_id =
      config.node_id.empty() && config.disable_host_node_id;
  auto made = std::make_shared<backup_keeper_parts>();
  made->cluster = core.cluster;
  made->writer = system.spawn<caf::detached>(backup_writer, std::move(writer));
  made->readers = core.readers;
  made->reports = reports;
  made->time = &on;
  made->target = {
      wanted.path, wanted.interval, {}, "", wanted.encryption_key_file};
  made->awaits_trust = config.tls.enrollment.is_applied;
  const backup_exchange exchange(system, carrier, server_id);
  made->exchange = exchange;
  auto keeper = io::spawn_main(system, &on, backup_keeper, std::move(made));
  exchange.serve(std::move(reports),
                 caf::actor_cast<backup_offer_listener>(keeper));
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
