// What has to be known before a request is carried out: what its token allows,
// and that the state here is as new as it must be.

#include "actors/acl/ask_rights.hpp"
#include "actors/raft/read_modes.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/execution.hpp"
#include "actors/writes/submit.hpp"

namespace praetor::actors {
namespace {

// A new cluster names its leader a disk write before it has its first tokens. A
// request in between proposes them itself, and so waits for them: otherwise it
// would be refused, and a client agent would remember that for `token_ttl`.
void when_begun(const open_request& to, const serving_parts& with,
                const std::function<void()>& act) {
  auto& first_records = with.access->rules().first_records;
  auto newest = with.readers->newest();
  if (!first_records || newest->acl.policy(model::management_policy_id))
    return act();
  auto done = [=, &with](const model::outcome& made) {
    if (made.failure.code != errc::ok)
      return refuse(to, made.failure);
    when_fresh(to, with, {}, act);
  };
  submit(to.actor(), with.cluster,
         admit(model::acl_change{first_records()}, command_origin::server,
               with.readers->source()),
         if_awaited<model::outcome>(to, done), answer_failure(to));
}

// Wraps the continuation of a token's resolution so that it records the timer.
std::function<void()> measure_resolution(const serving_parts& with,
                                         const std::string& token,
                                         std::function<void()> resolved) {
  if (!with.access->is_known_here(token))
    with.count_request(with.access->must_ask(token)
                           ? request_counter::token_miss
                           : request_counter::token_hit);
  return [&with, began = with.time->now(), resolved = std::move(resolved)] {
    auto now = with.time->now();
    with.measured->time("acl.ResolveToken", now - began, now);
    resolved();
  };
}

void resolve_remotely(const open_request& to, const serving_parts& with,
                      const std::string& token, std::function<void()> act) {
  auto ask = [to, &with, token, act = std::move(act)] {
    if (!with.access->must_ask(token))
      return act();
    ask_rights(to.actor(), {with.access, with.cluster, with.datacenters}, token,
               [to, act] {
                 if (!to.is_awaited())
                   return;
                 act();
                 to.go_on();
               });
  };
  // A follower in a secondary datacenter may lack a new local token.
  if (with.node_context->copies_acl &&
      with.access->told_rules_hash(token) == 0 &&
      with.readers->source().raft.current_leadership()->leader_known)
    return when_fresh(to, with, {}, ask);
  ask();
}

} // namespace

on_failure answer_failure(const open_request& to) {
  return [to](caf::error& why) {
    if (!to.is_awaited())
      return;
    to.answer(http::error_reply(500, to.actor()->system().render(why)));
    to.go_on();
  };
}

void refuse(const open_request& to, const error& why) {
  to.answer(http::error_reply(http::status_of(why.code), why.text));
}

void await_read_index(const open_request& call, const serving_parts& with,
                      read_mode mode, on_reply<read_index_reply> done) {
  leave(call, with, tracing::part::leader);
  auto resume = [call, &with,
                 done = std::move(done)](const read_index_reply& reply) {
    come_back(call, with);
    if (reply.failure.code != errc::ok && reply.failure == follower_lags() &&
        call.can_redirect())
      return call.redirect();
    done(reply);
  };
  request(call.actor(), with.cluster, at::read::value,
          call.can_redirect() ? unless_lagging(mode) : mode)
      .then(if_awaited<read_index_reply>(call, std::move(resume)),
            answer_failure(call));
}

void when_fresh(const open_request& to, const serving_parts& with,
                const http::read_options& options, std::function<void()> act) {
  if (is_fresh(with, options))
    return act();
  auto mode = options.level == http::consistency::consistent ? read_mode::quorum
                                                             : read_mode::lease;
  bool is_stale = options.level == http::consistency::stale;
  auto granted = [=, &with, began = with.metrics().now(),
                  is_cached = options.cached, limits = options.limits,
                  act = std::move(act)](const read_index_reply& given) {
    if (mode == read_mode::quorum)
      with.metrics().time_since("rpc.consistentRead", began);
    // The leader may have been lost while it was asked.
    bool allows_stale =
        is_stale || (is_cached && mode == read_mode::lease &&
                     limits.accepts_after_error(replica_age(with)));
    if (given.failure.code == errc::ok ||
        (allows_stale && with.readers->source().can_serve_stale_reads()))
      act();
    else
      refuse(to, given.failure);
  };
  await_read_index(to, with, mode, std::move(granted));
}

void when_known(const open_request& to, const serving_parts& with,
                const std::string& token, std::function<void()> act) {
  if (!with.access)
    return act();
  if (with.measures_requests())
    act = measure_resolution(with, token, std::move(act));
  // This comes first: in a secondary datacenter, a token that is deleted while
  // `act` waits is denied only if this loop has seen that it was local.
  const bool has_rights = static_cast<bool>(rights_of(with, token));
  if (with.access->must_ask(token))
    return resolve_remotely(to, with, token, std::move(act));
  if (has_rights || with.access->rules().asks_others)
    return act();
  when_fresh(to, with, {},
             [to, &with, act = std::move(act)] { when_begun(to, with, act); });
}

bool has_lost_quorum(const serving_parts& with) {
  constexpr span election_time = std::chrono::seconds(2);
  return replica_age(with) > election_time &&
         with.readers->source().can_serve_stale_reads();
}

model::author author_of(const open_request& to, const serving_parts& with,
                        const std::string& token) {
  auto by = to.requester();
  if (!with.access)
    return by;
  auto newest = with.readers->newest();
  auto [accessor, user] = with.access->identify(token, *newest);
  // An agent may name its client's token, but never the user.
  if (by.accessor.empty())
    by.accessor = std::move(accessor);
  else if (by.accessor != accessor) {
    auto named = newest->acl.token(by.accessor);
    user = named ? named->user : "";
  }
  if (!user.empty())
    by.user = std::move(user);
  return by;
}

void with_rights(const open_request& to, const serving_parts& with,
                 const std::string& token,
                 std::function<void(const model::rights&)> act,
                 bool allows_stale) {
  if (!with.access)
    return act(model::rights());
  http::read_options freshness;
  if (allows_stale)
    freshness.level = http::consistency::stale;
  auto authorize = [to, &with, token, act = std::move(act)] {
    auto who = rights_of(with, token);
    if (who)
      act(*who);
    else
      refuse(to, who.failure());
  };
  when_known(to, with, token, [=, &with] {
    // To diagnose a lost quorum, an operator must be able to list the Raft
    // peers even on a server that refuses stale reads of its state.
    auto newest = with.readers->newest();
    if (allows_stale && newest->applied > 0 &&
        !with.readers->source().raft.current_leadership()->leader_known)
      return authorize();
    when_fresh(to, with, freshness, authorize);
  });
}

} // namespace praetor::actors
