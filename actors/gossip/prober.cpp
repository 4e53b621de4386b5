// A prober decides nothing about members. It feeds packets, streams, requests
// and time to `gossip::core`, seals the core's output, and reports events to
// listeners. Only changes of the key rings are handled here.

#include "actors/gossip/prober.hpp"

#include "actors/base/log_line.hpp"
#include "actors/gossip/consul_probe.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/gossip/prober_health.hpp"
#include "actors/gossip/prober_log.hpp"
#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/duplicates.hpp"
#include "protocol/gossip/gateway_address.hpp"
#include "protocol/gossip/memberlist.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// -- events -------------------------------------------------------------------

void end_join(gossip_prober_state& state, const gossip::join_ended& ended) {
  auto ours = state.join_of.find(ended.which);
  if (ours == state.join_of.end())
    return;
  auto found = state.joins.find(ours->second);
  state.join_of.erase(ours);
  if (found == state.joins.end())
    return;
  auto& join = found->second;
  if (ended.failure.empty())
    ++join.done.reached;
  else
    join.done.failures.push_back("Failed to join " + ended.whom.host + ": " +
                                 ended.failure);
  if (--join.pending > 0)
    return;
  auto over = std::move(join);
  state.joins.erase(found);
  over.promise.deliver(std::move(over.done));
}

void on_event(gossip_prober_ptr self, gossip::event& what) {
  auto& state = self->state;
  if (auto* line = std::get_if<gossip::note>(&what))
    return log_gossip_line(state, log_level_of(line->how), line->text);
  if (auto* ended = std::get_if<gossip::join_ended>(&what)) {
    if (state.published && state.core->members().size() == 1 &&
        gossip::is_identity_in_use(ended->failure))
      state.published->is_refused = true;
    if (!start_consul_probe(state, *ended))
      end_join(state, *ended);
    return;
  }
  if (std::holds_alternative<gossip::leave_ended>(what)) {
    for (auto& promise : std::exchange(state.leavers, {}))
      promise.deliver(true);
    return;
  }
  if (auto* change = std::get_if<gossip::member_change>(&what)) {
    log_member_change(state, *change);
    if (state.published && state.core->members().size() > 1)
      state.published->is_refused = false;
    state.roles.observe(*change);
    state.roles.correct(change->who);
    if (!gossip::is_present(change->who) && is_server(change->who))
      state.isolation.on_server_failure();
  }
  for (auto& one : state.listeners)
    self->send(one, at::report::value, pool_event{state.pool, what});
}

void arm(gossip_prober_ptr self) {
  auto& state = self->state;
  auto next = state.core->next_deadline();
  if (next == state.armed)
    return;
  if (state.armed != instant::max())
    state.time->cancel(state.timer);
  state.armed = next;
  if (next != instant::max())
    state.timer = state.time->remind(
        self, std::max(span{}, next - state.time->now()), at::tick::value);
}

// Carries out the core's output.
void perform(gossip_prober_ptr self) {
  auto& state = self->state;
  while (state.core->has_output()) {
    auto out = state.core->take_output();
    for (auto& one : out.packets)
      state.port->send(one.to, state.seal.seal(std::move(one.bytes)));
    for (auto& one : out.exchanges) {
      state.metrics.count("memberlist.tcp.connect");
      state.metrics.count("memberlist.tcp.sent", one.bytes.size());
      one.bytes = state.seal.seal(std::move(one.bytes));
      state.port->exchange(std::move(one));
    }
    for (auto& one : out.events)
      on_event(self, one);
  }
  report_pool_health(state);
  measure_pool(state.metrics, state.core->counted(), state.reported);
  if (state.pool == lan_pool)
    state.metrics.set_gauge("memberlist.queue.broadcasts",
                            state.core->queued_broadcasts());
  arm(self);
}

// -- packets ------------------------------------------------------------------

// Counts a rejected packet or stream, and logs it at a limited rate.
void log_rejection(gossip_prober_state& state, const std::string& message) {
  ++state.refused;
  auto now = state.time->now();
  if (now < state.refused_line_due)
    return;
  state.refused_line_due = now + refused_log_interval;
  auto times = std::exchange(state.refused, 0);
  auto many = times > 1 ? fmt::format(" ({} since the last such line)", times)
                        : std::string();
  log_gossip_line(state, log::level::error, "memberlist: " + message + many);
}

// For a packet or stream that is sealed with another key, plain text where that
// is forbidden, or garbage.
void refuse(gossip_prober_state& state, const gossip::endpoint& from,
            const char* what) {
  report_undecryptable(from);
  log_rejection(
      state, fmt::format(
                 "failed to decrypt {} from {}: none of the {} installed "
                 "gossip keys matches; check that all agents use the same key "
                 "and datacenter",
                 what, gossip::to_text(from), state.seal.ring().keys().size()));
}

void on_datagram(gossip_prober_ptr self, const gossip_datagram& came) {
  auto& state = self->state;
  auto plain = state.seal.open(came.bytes);
  if (!plain)
    return refuse(state, came.from, "a packet");
  state.metrics.count("memberlist.udp.received", plain->size());
  state.isolation.on_contact();
  state.core->handle(*plain, came.from, state.time->now());
  perform(self);
}

// -- the keys ----------------------------------------------------------------

error text_of(const status& done) {
  return done ? error{errc::ok, {}} : done.failure();
}

// Changes the key ring of this node alone. The texts are Serf's.
gossip::key_answer change_own_keys(gossip_prober_state& state,
                                   const gossip::key_request& wanted) {
  using gossip::key_verb;
  auto& ring = state.seal.ring();
  if (ring.empty())
    return {wanted.verb == key_verb::list
                ? "Keyring is empty (encryption not enabled)"
                : "No keyring to modify (encryption not enabled)",
            {}};
  // A revoked host can still ask during a rotation, so the response reveals
  // only the key that encrypts it.
  if (state.has_managed_keys)
    return {wanted.verb == key_verb::list ? "" : gossip::managed_keys_text,
            {ring.keys().front()}};
  auto before = ring;
  status done;
  if (wanted.verb == key_verb::install)
    done = ring.install(wanted.key);
  else if (wanted.verb == key_verb::use)
    done = ring.use(wanted.key);
  else if (wanted.verb == key_verb::remove)
    done = ring.remove(wanted.key);
  if (done && ring != before && state.keep_keys)
    done = state.keep_keys(ring);
  if (!done)
    ring = before;
  return {text_of(done).text, ring.keys()};
}

status replace_keys(gossip_prober_state& state, const gossip::keyring& ring) {
  state.has_managed_keys = true;
  if (ring.empty() || ring == state.seal.ring())
    return {};
  auto saved = state.keep_keys ? state.keep_keys(ring) : status();
  if (saved)
    state.seal.ring() = ring;
  return saved;
}

void count(gossip_keys& found, const std::string& member,
           const gossip::key_answer& given) {
  if (!given.failure.empty())
    found.failures[member] = given.failure;
  for (auto& key : given.keys)
    ++found.keys[key];
  if (!given.keys.empty())
    ++found.primary_keys[given.keys.front()];
}

void ask_for_keys(
    gossip_prober_ptr self,
    const std::shared_ptr<gossip_prober_state::key_round>& round) {
  auto& state = self->state;
  while (!round->left.empty() && round->pending < key_requests_max) {
    auto whom = std::move(round->left.back());
    round->left.pop_back();
    ++round->pending;
    auto ticket = state.next_key_ticket++;
    state.key_requests[ticket] = {round, whom.name};
    auto bytes = gossip::encode_stream(round->wanted);
    constexpr int round_trips = 10; // with retransmissions
    auto travel = round_trips * state.core->distant().round_trip(whom.name);
    state.port->exchange({ticket, route_to(state.core->self(), whom),
                          state.seal.seal(std::move(bytes)),
                          key_request_timeout + travel});
  }
  if (round->pending == 0)
    round->promise.deliver(round->found);
}

void on_key_answer(gossip_prober_ptr self, const gossip_answer& came) {
  auto& state = self->state;
  auto found = state.key_requests.find(came.which);
  if (found == state.key_requests.end())
    return;
  auto [round, whom] = std::move(found->second);
  state.key_requests.erase(found);
  --round->pending;
  gossip::key_answer given;
  if (auto* failed = std::get_if<gossip::exchange_failure>(&came.what)) {
    given.failure = failed->text;
  } else {
    auto plain = state.seal.open(std::get<std::string>(came.what));
    auto read =
        plain ? gossip::decode_stream(*plain)
              : result<gossip::stream_message>(
                    fail(errc::denied, "failed to decrypt the response: none "
                                       "of the installed gossip keys matches"));
    auto* answer = read ? std::get_if<gossip::key_answer>(&*read) : nullptr;
    if (answer)
      given = std::move(*answer);
    else
      given.failure = read ? "unexpected response to the keyring request"
                           : read.failure().text;
  }
  count(round->found, whom, given);
  ask_for_keys(self, round);
}

caf::typed_response_promise<gossip_keys>
change_keys(gossip_prober_ptr self, const gossip::key_request& wanted) {
  auto& state = self->state;
  auto round = std::make_shared<gossip_prober_state::key_round>();
  round->wanted = wanted;
  round->promise = self->make_response_promise<gossip_keys>();
  auto& own = state.core->self().name;
  for (auto& [name, one] : state.core->members())
    if (name != own && gossip::is_present(one))
      round->left.push_back(one);
  round->found.members = round->left.size() + 1;
  count(round->found, own, change_own_keys(state, wanted));
  ask_for_keys(self, round);
  return round->promise;
}

void on_call(gossip_prober_ptr self, const gossip_call& came) {
  auto& state = self->state;
  state.metrics.count("memberlist.tcp.accept");
  if (gossip::is_memberlist_stream(came.bytes)) {
    came.reply->send({});
    return log_rejection(state, "rejected a connection from " + came.from.host +
                                    ": " + gossip::peer_is_consul);
  }
  auto plain = state.seal.open(came.bytes);
  if (!plain) {
    came.reply->send({});
    return refuse(state, came.from, "a stream");
  }
  if (receive_health_report(self, came, *plain))
    return;
  if (gossip::is_key_request(*plain)) {
    auto read = gossip::decode_stream(*plain);
    auto* wanted = read ? std::get_if<gossip::key_request>(&*read) : nullptr;
    if (!wanted)
      return came.reply->send({});
    auto answer = gossip::encode_stream(change_own_keys(state, *wanted));
    return came.reply->send(state.seal.seal(std::move(answer)));
  }
  auto answer = state.core->serve(*plain, came.from, state.time->now());
  state.metrics.count("memberlist.tcp.sent", answer.size());
  came.reply->send(state.seal.seal(std::move(answer)));
  perform(self);
}

void on_answer(gossip_prober_ptr self, const gossip_answer& came) {
  if (auto ended = finish_consul_probe(self->state, came))
    return end_join(self->state, *ended);
  if (finish_health_report(self->state, came))
    return;
  if (came.which >= key_tickets_begin)
    return on_key_answer(self, came);
  auto& state = self->state;
  auto what = came.what;
  if (auto* bytes = std::get_if<std::string>(&what)) {
    if (auto plain = state.seal.open(*bytes))
      *bytes = std::move(*plain);
    else
      what = gossip::exchange_failure{false,
                                      "failed to decrypt the response: none of "
                                      "the installed gossip keys matches"};
  }
  note_stream_result(state, std::get_if<gossip::exchange_failure>(&what));
  state.core->on_answer(came.which, what, state.time->now());
  perform(self);
}

void tick(gossip_prober_ptr self) {
  auto& state = self->state;
  // An earlier tick is of a cancelled timer; the newer timer stays armed.
  if (state.time->now() >= state.armed)
    state.armed = instant::max();
  state.core->tick(state.time->now());
  perform(self);
  for (auto& server : state.roles.review()) {
    gossip::event update =
        gossip::member_change{gossip::change::updated, std::move(server)};
    on_event(self, update);
  }
}

// -- requests -----------------------------------------------------------------

caf::typed_response_promise<gossip_joined> join(gossip_prober_ptr self,
                                                const gossip_join& wanted) {
  auto& state = self->state;
  auto promise = self->make_response_promise<gossip_joined>();
  gossip_prober_state::joining begun;
  begun.promise = promise;
  auto number = state.next_join++;
  for (std::size_t i = 0; i < wanted.addresses.size(); ++i) {
    auto& address = wanted.addresses[i];
    auto fail_one = [&](const std::string& why) {
      begun.done.failures.push_back("Failed to join " + address + ": " + why);
    };
    if (i >= join_addresses_max) {
      fail_one("too many addresses: at most " +
               std::to_string(join_addresses_max) + " can be joined at once");
      continue;
    }
    auto where = parse_endpoint(address, state.default_port);
    if (!where) {
      fail_one(where.failure().text);
      continue;
    }
    auto which = state.core->join(*where, state.time->now());
    if (!which) {
      fail_one(which.failure().text);
      continue;
    }
    state.join_of.emplace(*which, number);
    ++begun.pending;
  }
  if (std::ranges::any_of(wanted.remembered, &model::known_member::is_client))
    state.isolation.on_rejoin_of_clients(state.time->now());
  for (const auto& [name, host, port, id, is_client] : wanted.remembered)
    if (auto which = state.core->rejoin(
            {0, name, {host, port}, gossip::pack_tags({{"id", id}})},
            state.time->now())) {
      state.join_of.emplace(*which, number);
      ++begun.pending;
    } else {
      begun.done.failures.push_back(which.failure().text);
    }
  if (begun.pending == 0)
    promise.deliver(std::move(begun.done));
  else
    state.joins.emplace(number, std::move(begun));
  perform(self);
  return promise;
}

caf::typed_response_promise<bool> leave(gossip_prober_ptr self) {
  auto& state = self->state;
  auto promise = self->make_response_promise<bool>();
  if (state.core->has_left()) {
    promise.deliver(true);
    return promise;
  }
  state.leavers.push_back(promise);
  // A second request waits for the same end.
  (void)state.core->leave(state.time->now()).has_value();
  perform(self);
  return promise;
}

error answer_after(gossip_prober_ptr self, const status& done) {
  perform(self);
  return text_of(done);
}

gossip_members_ptr members(const gossip_prober_state& state) {
  auto found = std::make_shared<gossip_members>();
  auto& core = *state.core;
  found->self = core.self().name;
  found->members = core.members();
  for (auto& [name, member] : found->members)
    state.roles.correct(member);
  for (auto& [name, one] : core.members())
    if (auto* place = core.coordinate_of(name))
      found->coordinates.emplace(name, *place);
  found->health_score = core.health_score();
  found->encrypted = !state.seal.ring().empty();
  if (found->encrypted)
    found->primary_key = state.seal.ring().keys().front();
  return found;
}

void subscribe(gossip_prober_ptr self, const gossip_listener_actor& who) {
  auto& state = self->state;
  state.listeners.push_back(who);
  auto tell = [&](gossip::change what, gossip::member whom) {
    state.roles.correct(whom);
    self->send(who, at::report::value,
               pool_event{state.pool, gossip::member_change{what, whom}});
  };
  for (auto& [name, one] : state.core->members()) {
    tell(gossip::change::joined, one);
    if (one.status == gossip::member_status::failed)
      tell(gossip::change::failed, one);
    else if (one.status == gossip::member_status::left)
      tell(gossip::change::left, one);
  }
}

} // namespace

gossip_prober_actor::behavior_type
gossip_prober(gossip_prober_ptr self,
              std::shared_ptr<gossip_prober_parts> parts) {
  static_cast<gossip_prober_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.core && self->state.port && self->state.time);
  self->state.roles.observe({gossip::change::joined, self->state.core->self()});
  self->state.port->open(self);
  perform(self);
  return {
      [=](at::received, const gossip_datagram& came) {
        on_datagram(self, came);
      },
      [=](at::call, const gossip_call& came) { on_call(self, came); },
      [=](at::report, const gossip_answer& came) { on_answer(self, came); },
      [=](at::tick) { tick(self); },
      [=](at::join, const gossip_join& wanted) { return join(self, wanted); },
      [=](at::leave) { return leave(self); },
      [=](at::remove, const gossip_force_leave& whom) {
        return answer_after(
            self, self->state.core->force_leave(whom.name, whom.prune,
                                                self->state.time->now()));
      },
      [=](at::read) { return members(self->state); },
      [=](at::update, const gossip::tag_map& changes) {
        auto& core = *self->state.core;
        auto tags = gossip::merge_tags(core.self().tags, changes);
        return answer_after(self, core.set_tags(tags, self->state.time->now()));
      },
      [=](at::fire, const gossip_event& what) {
        return answer_after(
            self, self->state.core->fire_event(what.name, what.payload,
                                               self->state.time->now()));
      },
      [=](at::keys, const gossip::key_request& wanted) {
        return change_keys(self, wanted);
      },
      [=](at::keys, const gossip::keyring& ring) {
        return text_of(replace_keys(self->state, ring));
      },
      [=](at::publish, const gossip_datagram& report) {
        return send_health_report(self, report);
      },
      [=](at::publish, const report_receiver_actor& receiver) {
        self->state.report_receiver = receiver;
      },
      [=](at::subscribe, const gossip_listener_actor& who) {
        subscribe(self, who);
      },
  };
}

} // namespace praetor::actors
