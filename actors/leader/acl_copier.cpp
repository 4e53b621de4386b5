// Asks the primary for the list of each kind of record, waits there until it
// changes, and fetches the records whose hash is another here.

#include "actors/leader/acl_copier.hpp"

#include "actors/base/log_line.hpp"
#include "actors/leader/acl_copies.hpp"
#include "actors/leader/login_inheritance.hpp"
#include "actors/messages/replication_job.hpp"
#include "actors/metrics/recorder.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <set>

namespace praetor::actors {
namespace {

namespace bj = boost::json;
using changes = std::vector<model::acl_change>;

enum kind : std::size_t { policies, roles, tokens };

struct record_kind {
  const char* list;
  const char* one;
  const char* id; // the name of its field
  const char* metric;
  const char* job;
  std::size_t batch_size; // small for policies, whose rules can be large
};
constexpr record_kind kinds[] = {
    {"/v1/acl/policies?templates", "/v1/acl/policy/", "ID", "acl-policies",
     "replication-acl-policies", 16},
    {"/v1/acl/roles", "/v1/acl/role/", "ID", "acl-roles",
     "replication-acl-roles", 64},
    {"/v1/acl/tokens?datacenters", "/v1/acl/token/", "AccessorID", "acl-tokens",
     "replication-acl-tokens", 64}};

// -- what differs ------------------------------------------------------------

std::string known_hash(const storage::acl_table& ours, std::size_t which,
                       const std::string& id) {
  auto hash_of = [](const auto& found) {
    return found ? http::encode_base64(found->hash) : std::string("none");
  };
  return which == policies ? hash_of(ours.policy(id))
         : which == roles  ? hash_of(ours.role(id))
                           : hash_of(ours.token(id));
}

// Replicas of records that the primary no longer has.
changes gone(const storage::acl_table& ours, std::size_t which,
             const std::set<std::string>& theirs) {
  using remove = model::acl_remove;
  changes found;
  auto look = [&](remove::kind what, const std::string& id) {
    if (!theirs.contains(id))
      found.push_back({remove{what, id, {}, 0}});
  };
  auto here = ours.all(which == policies ? model::acl_kind::policy_or_template
                       : which == roles  ? model::acl_kind::role
                                         : model::acl_kind::token);
  for (auto& one : here.policies)
    if (!model::builtin_policy(one->id))
      look(remove::kind::policy, one->id);
  for (auto& one : here.roles)
    look(remove::kind::role, one->id);
  for (auto& one : here.tokens)
    if (!is_own_token(*one) && one->accessor != model::anonymous_token_id)
      look(remove::kind::token, one->accessor);
  return found;
}

// -- the questions -----------------------------------------------------------

void ask_list(acl_copier_ptr self, std::size_t which);
void fetch_next(acl_copier_ptr self, std::size_t which);

void pause(acl_copier_ptr self, std::size_t which, span length) {
  auto& state = self->state;
  auto& copy = state.copies[which];
  copy.ticket = ++state.last_ticket;
  state.time->remind(self, length, at::tick::value, copy.ticket);
}

void note_failure(acl_copier_ptr self, std::size_t which, const error& cause) {
  auto& state = self->state;
  state.copies[which].outcome = cause;
  state.last_error = state.wall();
  state.last_error_message = cause.text;
  log::warn("agent.server.replication.acl: ACL replication error: path={} "
            "error=\"{}\"",
            kinds[which].list, cause.text);
}

void ask_primary(acl_copier_ptr self, std::string target,
                 const api_callback& done) {
  auto& state = self->state;
  call_api(self, {.router = state.datacenters, .datacenter = state.primary},
           {.target = std::move(target),
            .token = state.token,
            .node = state.node,
            .ticket = state.chance.next() | 1},
           [=, round = state.round](const http::api_response& response) {
             if (self->state.round == round)
               done(response);
           });
}

void begin_replication(acl_copier_ptr self, std::size_t which) {
  auto& state = self->state;
  if (which == state.copies.size() || state.copies[which].watch)
    return;
  // The reporter does not log, because `note_failure` logs each record.
  state.copies[which].watch.emplace(
      kinds[which].job,
      watch_timing{.interval = acl_copy_pause, .retry = acl_copy_retry},
      [&state, which](const job_status& job) {
        report_replication(state.readers->jobs, kinds[which].job,
                           "Failed to replicate ACLs", job.last_error);
      });
  ask_list(self, which);
}

// Proposes them one after the other.
void propose(acl_copier_ptr self, std::size_t which,
             std::shared_ptr<changes> all, std::size_t next,
             std::function<void()> done) {
  if (next == all->size())
    return done();
  auto write =
      admit((*all)[next], command_origin::replication, *self->state.readers);
  if (!write) {
    note_failure(self, which, write.failure());
    return done();
  }
  auto go_on = [=, round = self->state.round](const model::outcome& outcome) {
    if (self->state.round != round)
      return;
    if (outcome.failure.code != errc::ok)
      note_failure(self, which, outcome.failure);
    propose(self, which, all, next + 1, done);
  };
  submit(self, self->state.cluster, std::move(write), go_on);
}

void finish(acl_copier_ptr self, std::size_t which) {
  auto& state = self->state;
  auto& copy = state.copies[which];
  metrics_of(state).set_replication(kinds[which].metric,
                                    copy.outcome ? std::optional(copy.index)
                                                 : std::nullopt);
  // One record that cannot be copied must not keep others from it, nor leave
  // deleted tokens valid here.
  if (!copy.outcome)
    copy.index = 0;
  else
    state.last_success = state.wall();
  copy.finished_index = copy.index;
  copy.has_finished = true;
  pause(self, which,
        copy.outcome ? copy.watch->on_success(copy.index)
                     : copy.watch->on_failure(copy.outcome.failure()));
  begin_replication(self, which + 1);
}

void on_record(acl_copier_ptr self, std::size_t which,
               const http::api_response& given) {
  auto go_on = [=] { fetch_next(self, which); };
  // It may have gone since the list was made.
  if (given.status == 404 || (!given.is_ok() && is_token_not_found(given.body)))
    return go_on();
  // Whoever may not read this record may not read the others: ends the round.
  auto refuse = [&](const error& cause) {
    note_failure(self, which, cause);
    if (cause.code == errc::denied) {
      self->state.copies[which].wanted.clear();
      self->state.copies[which].fetched.clear();
    }
    go_on();
  };
  if (!given.is_ok())
    return refuse(given.failure());
  auto newest = self->state.readers->state.newest();
  auto found = which == policies ? copy_acl_policy(newest->acl, given.body)
               : which == roles  ? copy_acl_role(newest->acl, given.body)
                                 : copy_acl_token(newest->acl, given.body,
                                                  self->state.datacenter);
  if (!found)
    return refuse(found.failure());
  propose(self, which, std::make_shared<changes>(*std::move(found)), 0, go_on);
}

// The records of a batch share one round trip to the primary datacenter.
void fetch_batch(acl_copier_ptr self, std::size_t which) {
  auto& copy = self->state.copies[which];
  // One record shows whether the replication token may read them.
  const std::size_t count =
      std::exchange(copy.is_first_batch, false)
          ? 1
          : std::min(copy.wanted.size(), kinds[which].batch_size);
  auto pending = std::make_shared<std::size_t>(count);
  copy.fetched.resize(count);
  for (std::size_t slot = 0; slot < count; ++slot) {
    ask_primary(self,
                kinds[which].one + copy.wanted.front() +
                    (which == policies ? "?templates"
                     : which == tokens ? "?user"
                                       : ""),
                [=](const http::api_response& response) {
                  self->state.copies[which].fetched[slot] = response;
                  if (--*pending == 0)
                    fetch_next(self, which);
                });
    copy.wanted.pop_front();
  }
}

void fetch_next(acl_copier_ptr self, std::size_t which) {
  auto& copy = self->state.copies[which];
  if (copy.fetched.empty())
    return copy.wanted.empty() ? finish(self, which) : fetch_batch(self, which);
  auto response = std::move(copy.fetched.front());
  copy.fetched.pop_front();
  on_record(self, which, response);
}

void on_list(acl_copier_ptr self, std::size_t which,
             const http::api_response& given) {
  auto& state = self->state;
  auto& copy = state.copies[which];
  copy.outcome = {};
  auto value = given.decode(http::parse_json);
  if (!value || !value->is_array()) {
    note_failure(self, which,
                 value ? bad_input("the response is not a JSON array")
                       : value.failure());
    return finish(self, which);
  }
  if (copy.watch->blocks() && copy.watch->index() == given.index)
    return pause(self, which, copy.watch->on_success(given.index));
  copy.index = given.index;
  auto newest = state.readers->state.newest();
  std::set<std::string> theirs;
  for (auto& each : value->get_array()) {
    auto* one = each.if_object();
    const bool is_valid_here =
        http::text_of(each, "Datacenter") == state.datacenter;
    if (!one || (http::truth_of(each, "Local") && !is_valid_here))
      continue;
    auto id = http::text_at(*one, kinds[which].id);
    theirs.insert(id);
    if (known_hash(newest->acl, which, id) == http::text_at(*one, "Hash"))
      continue;
    // Requests without a token need it before others need theirs.
    if (id == model::anonymous_token_id)
      copy.wanted.push_front(id);
    else
      copy.wanted.push_back(id);
  }
  auto old = std::make_shared<changes>(gone(newest->acl, which, theirs));
  propose(self, which, old, 0, [=] { fetch_next(self, which); });
}

void ask_list(acl_copier_ptr self, std::size_t which) {
  auto& copy = self->state.copies[which];
  copy.wanted.clear();
  copy.is_first_batch = true;
  ask_primary(self, copy.watch->target(kinds[which].list),
              std::bind_front(on_list, self, which));
}

void check_token_later(acl_copier_ptr self) {
  auto& state = self->state;
  state.token_ticket = ++state.last_ticket;
  state.time->remind(self, acl_copy_pause, at::tick::value, state.token_ticket);
}

// Replication waits for the first attempt, because only an empty ACL table
// shows that the datacenter is new.
void claim_logins(acl_copier_ptr self) {
  auto& state = self->state;
  auto newest = state.readers->state.newest();
  if (newest->acl.owns_logins()) {
    state.readers->jobs.forget(login_inheritance_job);
    return begin_replication(self, policies);
  }
  if (std::exchange(state.is_moving_logins, true))
    return;
  move_logins_home(self, std::bind_front(ask_primary, self),
                   [=, round = state.round](const status& moved) {
                     if (self->state.round != round)
                       return;
                     self->state.is_moving_logins = false;
                     if (moved)
                       return begin_replication(self, policies);
                     self->state.readers->jobs.fail(login_inheritance_job,
                                                    moved.failure().text);
                   });
}

void lead(acl_copier_ptr self, bool leads) {
  auto& state = self->state;
  if (std::exchange(state.leads, leads) == leads)
    return;
  ++state.round;
  state.copies = {};
  for (auto& records : kinds)
    metrics_of(state).drop_replication(records.metric);
  if (!leads)
    return;
  log::info("agent.server.replication.acl: started ACL replication: from={}",
            state.primary);
  state.token = replication_secret(*state.tokens->now());
  state.is_moving_logins = false;
  check_token_later(self);
  claim_logins(self);
}

// A blocking query from before a change of the token could wait for minutes.
void review_replication(acl_copier_ptr self) {
  const auto& state = self->state;
  if (state.token == replication_secret(*state.tokens->now())) {
    claim_logins(self);
    return check_token_later(self);
  }
  lead(self, false);
  lead(self, true);
}

http::acl_replication describe(const acl_copier_state& state) {
  http::acl_replication out;
  out.enabled = true;
  out.running = state.leads;
  out.source = state.primary;
  out.policies = state.copies[policies].finished_index;
  out.roles = state.copies[roles].finished_index;
  out.tokens = state.copies[tokens].finished_index;
  out.last_success = state.last_success;
  out.last_error = state.last_error;
  out.last_error_message = state.last_error_message;
  return out;
}

// Between servers, the error message travels as a second line of `source`.
http::acl_replication report_for_follower(const acl_copier_state& state) {
  auto report = describe(state);
  if (!report.last_error_message.empty())
    report.source += '\n' + report.last_error_message;
  return report;
}

http::acl_replication report_from_leader(http::acl_replication report) {
  if (auto end = report.source.find('\n'); end != std::string::npos) {
    report.last_error_message = report.source.substr(end + 1);
    report.source.resize(end);
  }
  return report;
}

} // namespace

acl_copier_actor::behavior_type
acl_copier(acl_copier_ptr self, std::shared_ptr<acl_copier_parts> parts) {
  auto& state = self->state;
  static_cast<acl_copier_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.cluster && state.datacenters && state.readers);
  PRAETOR_ASSERT(state.tokens && state.time);
  state.chance = prng(state.seed);
  return {
      [=](at::lead, bool leads) { lead(self, leads); },
      [=](at::tick, std::uint64_t ticket) {
        if (self->state.leads && ticket == self->state.token_ticket)
          review_replication(self);
        auto& copies = self->state.copies;
        for (std::size_t which = 0; which < copies.size(); ++which)
          if (copies[which].ticket == ticket)
            ask_list(self, which);
      },
      [=](at::report, bool may_ask) {
        auto& state = self->state;
        auto promise = self->make_response_promise<http::acl_replication>();
        auto leader = state.readers->raft.current_leadership()->leader_address;
        if (state.leads || !may_ask || leader.empty() || !state.carrier) {
          promise.deliver(may_ask ? describe(state)
                                  : report_for_follower(state));
          return promise;
        }
        auto there = caf::actor_cast<acl_copier_actor>(
            state.carrier->reach(leader, acl_copier_name, io::priority::bulk));
        request(self, there, at::report::value, false)
            .then(
                [=](const http::acl_replication& given) mutable {
                  promise.deliver(report_from_leader(given));
                },
                [=](caf::error&) mutable {
                  promise.deliver(describe(self->state));
                });
        return promise;
      },
  };
}

} // namespace praetor::actors
