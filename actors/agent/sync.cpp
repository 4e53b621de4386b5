// Sends the core's commands to the servers, and compares the catalogue with
// what the agent knows.

#include "actors/agent/agent.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/first_mesh_write.hpp"
#include "actors/writes/submit.hpp"
#include "protocol/base/error_hints.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/stagger.hpp"
#include "protocol/gossip/duplicates.hpp"
#include "protocol/gossip/member_incidents.hpp"
#include "storage/state/catalog/agent_catalog.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors {
namespace {

using agent::sync_outcome;

const char* blocked_sync_metric(const model::command& command) {
  if (auto* removal = std::get_if<model::catalog_deregister>(&command))
    return removal->service_id.empty() ? "acl.blocked.check.deregistration"
                                       : "acl.blocked.service.deregistration";
  auto* update = std::get_if<model::catalog_register>(&command);
  if (update && update->service)
    return "acl.blocked.service.registration";
  return update && !update->checks.empty() ? "acl.blocked.check.registration"
                                           : "acl.blocked.node.registration";
}

void note_blocked(agent_state& state, const model::command& command,
                  const std::string& what) {
  state.context->metrics->count(blocked_sync_metric(command),
                                state.context->time->now());
  state.blocked.insert(what);
  log::warn("agent: Sync blocked by ACLs: {}; check the token of the "
            "registration, and the agent token (praetor acl set-agent-token)",
            what);
}

void report_sync_state(const agent_state& state) {
  auto& jobs = state.context->published->jobs;
  if (!state.sync_error.empty())
    return; // reporting it again would count as another failure
  if (!state.blocked.empty())
    jobs.fail(anti_entropy_job, "blocked by ACLs: " + *state.blocked.begin());
  else if (state.syncs_in_progress == 0)
    jobs.succeed(anti_entropy_job);
}

void note_sync_error(agent_state& state, std::string cause) {
  state.context->published->jobs.fail(anti_entropy_job, cause);
  state.sync_error = std::move(cause);
}

// An anti-entropy run retries all blocked records. The tag stays until it has
// ended, so that each run does not cause two broadcasts.
void update_blocked_tag(agent_ptr self) {
  auto& state = self->state;
  report_sync_state(state);
  answer_synced_reloads(state);
  bool is_blocked = !state.blocked.empty();
  if (is_blocked == state.has_blocked_tag ||
      (!is_blocked && state.syncs_in_progress > 0))
    return;
  state.has_blocked_tag = is_blocked;
  request(self, state.context->lan, at::update::value,
          gossip::tag_map{{gossip::sync_blocked_tag, is_blocked ? "1" : ""}})
      .then([](const error&) {}, [](caf::error&) {}); // the node is stopping
}

// A server reports every other failure to a client agent as `unavailable`.
sync_outcome sync_outcome_of(const error& failure) {
  switch (failure.code) {
  case errc::ok:
    return sync_outcome::applied;
  case errc::denied:
  case errc::bad_input:
  case errc::too_large:
    return sync_outcome::rejected;
  case errc::in_doubt:
  case errc::timed_out:
  case errc::unavailable:
    return is_rate_limited(failure.text) || is_write_overload(failure.text)
               ? sync_outcome::failed
               : sync_outcome::unknown;
  default:
    return sync_outcome::failed;
  }
}

struct pending_sync {
  std::uint64_t number = 0;
  model::command command;
  std::string text;
  model::author by = {};
  bool is_fallback = false;
  bool is_retry = false;
  /// It may be a result for a service of a file, which only the comparison will
  /// register. A failure counts if the retry fails too.
  bool is_early = false;
};

// The leader takes out a node that leaves, which this would bring back.
bool would_rejoin(const agent_state& state, const model::command& command) {
  return state.context->published->shutdown.is_leaving() &&
         std::holds_alternative<model::catalog_register>(command);
}

// After so many rejected fences a command goes without one, so that no other
// writer can keep this node from syncing.
constexpr int fenced_attempts_max = 4;

void send(agent_ptr self, const std::shared_ptr<const pending_sync>& sync,
          const std::function<void(const error&)>& done,
          const model::stamp& when = {}, const std::string& token = {},
          int attempt = 0) {
  auto command = sync->command;
  auto& context = *self->state.context;
  if (context.config().server)
    self->state.fences.set_term(
        context.published->raft.current_leadership()->in_term);
  const auto fence = self->state.fences.current();
  if (attempt < fenced_attempts_max)
    command.fence = model::encode_fence(fence);
  auto write = admit(command, command_origin::agent, *context.published, when);
  if (write)
    write->credentials = std::make_shared<const agent_credentials>(
        agent_credentials{token, context.agent_token()});
  outcome_handler on_outcome = [=](const model::outcome& outcome) {
    const auto& failure = outcome.failure;
    if (self->state.fences.on_failure(failure) &&
        attempt < fenced_attempts_max &&
        !would_rejoin(self->state, sync->command))
      return send(self, sync, done, when, token, attempt + 1);
    if (sync_outcome_of(failure) == sync_outcome::unknown)
      self->state.fences.on_abandoned(fence);
    if (failure.code == errc::ok) {
      log::info("agent: Synced {}", sync->text);
    } else if (failure.code != errc::denied && !sync->is_fallback &&
               !sync->is_early) {
      auto cause = sync->text + ": " + failure.text;
      const bool is_known = sync->is_retry && !self->state.sync_error.empty();
      log::write(is_known ? log::level::debug : log::level::warn,
                 "agent: Syncing {} failed: {}", sync->text, failure.text);
      note_sync_error(self->state, std::move(cause));
    }
    done(failure);
  };
  auto on_lost = [on_outcome](caf::error&) {
    on_outcome({.failure = fail(errc::in_doubt, "no server responded")});
  };
  if (context.config().server && context.config().connect.enabled)
    on_outcome = after_virtual_ips(self, context.cluster, *context.published,
                                   command, std::move(on_outcome));
  submit(self, context.cluster, std::move(write), std::move(on_outcome),
         std::move(on_lost));
}

// Whether the token lacks a permission for the command. On a server this is the
// server's own decision. A client agent's commands are authorized again by the
// server.
bool is_blocked(const agent_state& state, const model::command& command,
                const std::string& token) {
  auto& context = *state.context;
  auto newest = context.published->state.newest();
  auto who = context.access->rights_of(token, *newest);
  if (!who)
    return true;
  // The core sends what leaves the node as it is when the servers know the
  // node. What a client agent has of the catalogue may not show it yet.
  auto refusal = storage::refused(
      *newest, **who, command,
      {.has_node = true,
       .is_from_agent = true,
       .has_open_discovery = context.config().acl.open_discovery});
  // A client agent does not see every service in the catalogue that it is to
  // remove; who may remove it was asked before the agent forgot it.
  return refusal && refusal->failure.code != errc::not_found;
}

// No server could be asked for the token's rights, so its denial is temporary.
bool is_unresolved(const agent_state& state, const std::string& token) {
  const auto& context = *state.context;
  auto newest = context.published->state.newest();
  auto rights = context.access->rights_of(token, *newest);
  return rights && (*rights)->accessor() == unresolved_accessor;
}

// A change that no client has asked for is the agent's own, made with `token`.
model::stamp stamp_of_change(const agent_state& state, model::author by,
                             const std::string& token) {
  auto& context = *state.context;
  if (!context.journal_time)
    return {};
  if (by.node.empty()) {
    by.node = state.local.node;
    auto newest = context.published->state.newest();
    if (context.access)
      by.accessor = context.access->accessor_of(token, *newest);
  }
  return {context.journal_time(),
          std::make_shared<const model::author>(std::move(by))};
}

// Gossip cannot reject namesakes that join different members at the same time.
// The leader registers one of them, and the other must not modify its records.
bool yields_to_namesake(agent_ptr self, const storage::catalog_table& catalog) {
  auto& state = self->state;
  auto owner = catalog.node(state.node.name);
  auto health = storage::member_check(catalog, state.node.name);
  bool was_displaced = std::exchange(
      state.is_displaced, owner && health &&
                              health->status == model::check_status::passing &&
                              !owner->id.empty() &&
                              !model::equal_folded(owner->id, state.node.id) &&
                              owner->address != state.node.address);
  if (!state.is_displaced)
    return false;
  note_sync_error(state, "the node name is in use at " + owner->address);
  if (!was_displaced)
    log::error("agent.anti_entropy: failed to sync: node name \"{}\" is in use "
               "at {}. {}",
               owner->name, owner->address, gossip::duplicate_remedy);
  auto& time = *state.context->time;
  time.cancel(state.next_sync);
  state.next_sync = time.remind(self, agent::sync_again, at::sync::value);
  return true;
}

void repair(agent_ptr self) {
  auto& state = self->state;
  auto& context = *state.context;
  auto newest = context.published->state.newest();
  if (yields_to_namesake(self, newest->catalog))
    return;
  state.blocked.clear();
  state.sync_error.clear();
  const agent::check_lookup in_catalog = [&](const std::string& id) {
    return newest->catalog.check(state.node.name, id);
  };
  state.core.resume_statuses(in_catalog);
  auto wrong = storage::repairs_of(state.local, state.node, newest->catalog);
  // For a client agent, the server that reads the catalog checks this.
  wrong.is_behind = context.config().server &&
                    !context.published->is_current(context.time->now());
  hold_unlisted_failures(self, in_catalog);
  state.core.on_catalog(wrong, context.time->now());
  carry_out(self);
  update_blocked_tag(self);
}

void finish(agent_ptr self, const pending_sync& sync, sync_outcome outcome) {
  self->state.core.on_outcome(sync.number, outcome);
  if (sync.is_retry && outcome == sync_outcome::applied &&
      !self->state.core.has_failed_changes())
    self->state.sync_error.clear();
  carry_out(self);
  --self->state.syncs_in_progress;
  update_blocked_tag(self);
}

// A server that has just started or that lags may not know a valid token yet.
// Calls `decide` once its ACLs are current, or else retries later.
void with_current_acls(agent_ptr self,
                       const std::shared_ptr<const pending_sync>& sync,
                       const std::function<void()>& decide) {
  auto on_read_index = [=](const read_index_reply& reply) {
    auto& context = *self->state.context;
    auto newest = context.published->state.newest();
    bool is_initialized = !context.access->rules().first_records ||
                          newest->acl.policy(model::management_policy_id);
    if (reply.failure.code == errc::ok && is_initialized)
      decide();
    else
      finish(self, *sync, sync_outcome::failed);
  };
  request(self, self->state.context->cluster, at::read::value, read_mode::lease)
      .then(on_read_index,
            [=](caf::error&) { finish(self, *sync, sync_outcome::failed); });
}

void send_with(agent_ptr self, const std::shared_ptr<const pending_sync>& sync,
               const std::string& token) {
  auto done = [=](const error& failure) {
    const bool is_denied = failure.code == errc::denied;
    // The token of a registration may be gone by the time of its removal, and
    // the agent token's node:write permits every removal from the node.
    if (is_denied && token != self->state.context->agent_token() &&
        std::holds_alternative<model::catalog_deregister>(sync->command))
      return send_with(self, sync, self->state.context->agent_token());
    if (is_denied && !sync->is_fallback) {
      note_blocked(self->state, sync->command, sync->text);
      self->state.core.on_denial(sync->number);
      // A restore may have removed the node. The repairs of a comparison have
      // no author, so they cause no further one.
      if (!sync->by.node.empty() && denied_write(failure.text).first == "node")
        self->state.core.compare();
    } else {
      self->state.blocked.erase(sync->text);
    }
    // A restore may have removed the service. The comparison repeats this
    // command, so only its first failure may cause one.
    if (is_service_missing(failure.text) && !sync->is_retry &&
        !sync->is_fallback && !sync->is_early &&
        std::holds_alternative<model::catalog_register>(sync->command))
      self->state.core.compare();
    finish(self, *sync, sync_outcome_of(failure));
  };
  auto send_now = [=] {
    send(self, sync, done, stamp_of_change(self->state, sync->by, token),
         token);
  };
  auto& context = *self->state.context;
  if (!context.access)
    return send_now();
  auto decide = [=] {
    if (!is_blocked(self->state, sync->command, token))
      return send_now();
    if (!is_unresolved(self->state, token))
      return done(permission_denied());
    note_sync_error(self->state,
                    sync->text + ": no server has resolved its token");
    done(no_leader());
  };
  ask_rights(self, {context.access, context.cluster, context.datacenters},
             token, [=] {
               if (self->state.context->config().server &&
                   is_blocked(self->state, sync->command, token))
                 return with_current_acls(self, sync, decide);
               decide();
             });
}

} // namespace

void propose(agent_ptr self, const agent::proposal& what) {
  auto sync = std::make_shared<const pending_sync>(pending_sync{
      what.number,
      std::visit([](auto& one) { return model::command(one); }, what.command),
      what.text, what.by, what.is_fallback, what.is_retry,
      !what.is_retry && !self->state.has_compared_files});
  ++self->state.syncs_in_progress;
  if (self->state.is_displaced || would_rejoin(self->state, sync->command))
    return finish(self, *sync, sync_outcome::rejected);
  send_with(self, sync, what.token);
}

void compare(agent_ptr self) {
  auto done = [self](const error& why) {
    self->state.has_compared_files = true;
    if (why.code == errc::ok)
      return repair(self);
    if (why.text != self->state.sync_error)
      log::warn("agent.anti_entropy: failed to read the catalog: {}", why.text);
    if (why.code == errc::denied) {
      self->state.blocked = {agent::node_sync_text};
    } else {
      note_sync_error(self->state, why.text);
      self->state.core.on_comparison_failure();
      carry_out(self);
    }
    update_blocked_tag(self);
  };
  auto& state = self->state;
  if (state.context->published->gossip.servers_have_acls())
    state.core.expect_access_control();
  state.context->published->jobs.expect_report(
      anti_entropy_job,
      2 * scaled_period(agent::sync_interval,
                        state.context->published->gossip.lan_members));
  request(self, state.context->cluster, at::sync::value, state.local.node)
      .then(done, [done](caf::error&) {
        done(fail(errc::unavailable, "no server responded"));
      });
}

void follow_cluster_size(agent_ptr self) {
  request(self, self->state.context->lan, at::read::value)
      .then(
          [self](const gossip_members_ptr& pool) {
            self->state.core.set_cluster_size(pool->members.size());
            self->state.context->published->gossip.lan_members =
                pool->members.size();
          },
          [](caf::error&) {}); // the node is stopping
}

void propose_defaults(agent_ptr self) {
  auto& state = self->state;
  auto& config = state.context->config();
  auto newest = state.context->published->state.newest();
  if (!config.server || newest->autopilot)
    return;
  auto& wanted = config.autopilot;
  model::autopilot_set first;
  first.only_if = model::autopilot_set::condition::absent;
  first.config.cleanup_dead_servers = wanted.cleanup_dead_servers;
  first.config.last_contact_threshold = wanted.last_contact_threshold;
  first.config.max_trailing_logs =
      static_cast<std::uint64_t>(wanted.max_trailing_logs);
  first.config.min_quorum = wanted.min_quorum;
  first.config.server_stabilization_time = wanted.server_stabilization_time;
  first.config.redundancy_zone_tag = wanted.redundancy_zone_tag;
  first.config.disable_upgrade_migration = wanted.disable_upgrade_migration;
  first.config.upgrade_version_tag = wanted.upgrade_version_tag;
  send(self,
       std::make_shared<const pending_sync>(
           pending_sync{0, first, "autopilot configuration"}),
       [](const error&) {});
}

} // namespace praetor::actors
