// Passes what the servers' responses say on to the store, and decides when to
// write it to the data directory.

#include "actors/lookups/servers/server_client.hpp"
#include "actors/lookups/store/store_fetch.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {

namespace {

// Lets one write cover the requests of an application that is starting.
constexpr span answer_save_delay = std::chrono::seconds(1);
// After a crash, an unchanged response seems older by up to this time.
constexpr span answer_age_interval = std::chrono::minutes(5);

// A server responds from below the minimum only if its leader has confirmed
// that there is nothing newer. The indexes are then of another log, which the
// server could not name: it is in another datacenter, or has no ID yet.
void accept_lower_index(server_client_ptr self, modify_index min_index,
                        modify_index state_index) {
  auto& state = self->state;
  check_servers(self, true);
  if (min_index > state.floor) // another response has shown it already
    return;
  state.floor = state_index;
  if (state.store)
    state.store->forget_indexes(state.floor);
}

remote_reply reply_with_copy(const view_snapshot& copy, instant now) {
  const auto& response = *copy.content->response();
  auto reply = reply_head_of(response, copy.source ? &*copy.source : nullptr);
  reply.body = response.body ? *response.body : "";
  const auto expiry = copy.rights.valid_until;
  reply.headers.push_back(
      {saved_answer_header,
       expiry == instant::max() ? "unlimited" : format_duration(expiry - now)});
  return reply;
}

} // namespace

bool accept_facts(server_client_ptr self, const server_client_state::job& job,
                  const std::string& token, reply_facts& facts) {
  auto& state = self->state;
  const auto state_index = facts.state_index.value_or(job.min_index);
  if (state_index < job.min_index)
    accept_lower_index(self, job.min_index, state_index);
  state.floor =
      std::max({state.floor, facts.state_index.value_or(0), facts.read_from});
  if (!state.store) { // they mean nothing in this datacenter
    facts = {};
    return true;
  }
  facts.min_index = job.min_index;
  facts.serial = ++state.replies;
  if (facts.read_from > 0)
    state.ahead = facts.ahead;
  save_soon(self);
  const bool has_latest_rights =
      state.store->note_reply(token, facts, state.time->now());
  if (!has_latest_rights && job.is_below_floor)
    return false;
  if (job.plan.sent_for != request_plan::purpose::client)
    return true;
  const auto shown = facts.changed_at > 0
                         ? facts.changed_at
                         : facts.state_index.value_or(facts.read_from);
  raise_floor(state, std::min(shown, facts.state_index.value_or(shown)));
  return true;
}

void accept_write(server_client_state& state,
                  const server_client_state::job& job, const std::string& token,
                  const reply_facts& facts) {
  // There is a leader again, and the next read must show this write.
  state.outage.are_servers_behind = false;
  if (facts.grant && !facts.state_index && facts.read_from < job.min_index)
    state.store->note_unordered_grant(token, *facts.grant, state.time->now());
}

void raise_floor(server_client_state& state, modify_index index) {
  state.floor = std::max(state.floor, index);
  state.store->note_shown(index);
}

void call_through_store(server_client_ptr self, remote_request request,
                        const caf::response_promise& client) {
  auto& state = self->state;
  auto kept = store_request_of(request, state.store->settings().dns.datacenter);
  PRAETOR_ASSERT(kept && kept->is_internal);
  auto done = [promise = client, &state](const remote_reply& reply,
                                         const view_snapshot* copy) mutable {
    auto answer = copy && reply.facts.is_outage
                      ? reply_with_copy(*copy, state.time->now())
                      : reply;
    // A restore may bring the token back at any moment, and the agent does not
    // cache what has this mark.
    if (answer.status == 403 && state.outage.cluster.has_open_change())
      answer.headers.push_back({saved_answer_header, "unlimited"});
    promise.deliver(std::move(answer));
  };
  auto fetch = std::make_shared<store_fetch>(
      store_fetch{state.store.get(),
                  state.time,
                  caf::actor_cast<cluster_client_actor>(self),
                  {*std::move(kept)},
                  done});
  request.plan = state.store->begin_fetch(fetch->read, 0, state.time->now());
  request.copy = copy_use::if_lookup;
  fetch_through_store(self, fetch, std::move(request));
}

void save_soon(server_client_ptr self) {
  auto& state = self->state;
  if (state.writer && !std::exchange(state.outage.is_save_planned, true))
    state.time->remind(self, answer_save_delay, at::save::value);
}

void on_save_due(server_client_ptr self) {
  self->state.outage.is_save_planned = false;
  save_answers(self);
}

void save_answers(server_client_ptr self) {
  auto& state = self->state;
  auto& outage = state.outage;
  const auto change = state.store->unsaved();
  if (!state.writer || change == unsaved_change::none)
    return;
  save_soon(self);
  const auto now = state.time->now();
  const bool is_urgent = state.selector.level() == agent::service_level::none;
  const bool may_wait = !outage.writes.allows(now, is_urgent) ||
                        (change == unsaved_change::age && !is_urgent &&
                         now < outage.saved_at + answer_age_interval);
  if (outage.is_saving || (may_wait && !outage.has_new_generation))
    return;
  outage.has_new_generation = false;
  outage.is_saving = true;
  outage.saved_at = now;
  auto done = [self, now](std::uint64_t bytes) {
    self->state.outage.is_saving = false;
    self->state.outage.writes.charge(bytes, now);
    save_soon(self);
  };
  request(self, state.writer, at::save::value).then(done, [](caf::error&) {
  }); // the node is stopping
}

} // namespace praetor::actors
