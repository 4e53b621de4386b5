#include "actors/sim/network.hpp"

#include "actors/serving/rpc/call_duration.hpp"

#include <caf/send.hpp>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// Like `link`, the network gives a peer up that was silent for a time between
// these two.
constexpr span silence_min = 500ms;
constexpr span silence_max = 3s;

constexpr std::size_t usual_frame_bytes = 256;

class carrier_of final : public io::carrier {
public:
  carrier_of(network& by, network::sender whose) : by_(by), whose_(whose) {}

  caf::actor reach(const std::string& address, caf::atom_value name,
                   io::priority through) override {
    return by_.reach(whose_, address, name, through);
  }
  void offer(caf::atom_value name, caf::actor who) override {
    by_.offer(whose_, name, std::move(who));
  }
  void offer_each(caf::atom_value name,
                  std::vector<io::placed_actor> all) override {
    by_.offer_each(whose_, name, all);
  }
  void start() override {}
  void stop() override {}

private:
  network& by_;
  network::sender whose_;
};

bool may_block(const caf::type_erased_tuple& content) {
  return content.size() == 2 && content.match_element<remote_request>(1) &&
         may_take_long(content.get_as<remote_request>(1));
}

} // namespace

network::network(caf::actor_system& system, timeline& time, trace& kept,
                 std::uint64_t seed, std::vector<std::string> addresses)
    : system_(system), time_(time), trace_(kept), seed_(seed), chance_(seed),
      stations_(addresses.size()), paths_(addresses.size() * addresses.size()) {
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    by_address_[addresses[i]] = i;
    stations_[i].address = std::move(addresses[i]);
  }
}

network::~network() = default;

span network::some(span least, span most) {
  PRAETOR_ASSERT(least <= most);
  auto width = static_cast<std::uint64_t>((most - least).count()) + 1;
  return least + span{static_cast<std::int64_t>(chance_.below(width))};
}

// -- lives -------------------------------------------------------------------

std::unique_ptr<io::carrier> network::start(std::size_t which) {
  auto& one = stations_[which];
  PRAETOR_ASSERT(!one.is_up);
  one.is_up = true;
  one.is_paused = false;
  ++one.life;
  time_.note_timers_changed();
  return std::make_unique<carrier_of>(*this, sender{which, one.life});
}

void network::stop(std::size_t which) {
  auto& one = stations_[which];
  PRAETOR_ASSERT(one.is_up);
  one.is_up = one.is_paused = false;
  time_.note_timers_changed();
  one.offers.clear();
  one.held.clear();
  // The node's own requests need no answer any more. Requests to it fail at
  // once if its host closes the connections, else after a timeout.
  bool silently = one.is_silent = chance_.below(4) == 0;
  std::erase_if(requests_,
                [&](auto& asked) { return asked.second.from.server == which; });
  for (auto& [id, asked] : requests_)
    if (asked.to == which)
      fail_later(id,
                 time_.now() + (silently ? some(silence_min, silence_max)
                                         : some(sky.delay_min, sky.delay_max)),
                 caf::sec::request_receiver_down);
}

void network::pause(std::size_t which) {
  stations_[which].is_paused = true;
  time_.note_timers_changed();
}

void network::resume(std::size_t which) {
  auto& one = stations_[which];
  one.is_paused = false;
  time_.note_timers_changed();
  for (auto& work : std::exchange(one.held, {}))
    time_.at(time_.now(), std::move(work));
}

void network::at_server(std::size_t which, instant when, timeline::work what) {
  auto life = stations_[which].life;
  time_.at(when, [this, which, life, what = std::move(what)]() mutable {
    auto& one = stations_[which];
    if (!one.is_up || one.life != life)
      return;
    if (one.is_paused) {
      one.held.push_back([this, which, what = std::move(what)]() mutable {
        at_server(which, time_.now(), std::move(what));
      });
      return;
    }
    touch(which);
    what();
  });
}

// -- what may go wrong -------------------------------------------------------

void network::cut(std::size_t from, std::size_t to) {
  auto& path = way(from, to);
  if (std::exchange(path.is_cut, true))
    return;
  path.cut_since = time_.now();
  // Requests or their answers no longer get through, so `link` gives the
  // connection up.
  for (auto& [id, asked] : requests_)
    if ((asked.from.server == from && asked.to == to) ||
        (asked.from.server == to && asked.to == from))
      fail_later(id, time_.now() + some(silence_min, silence_max),
                 caf::sec::request_receiver_down);
}

void network::mend(std::size_t from, std::size_t to) {
  way(from, to).is_cut = false;
}

void network::mend_all() {
  behind_small_mtu.reset();
  for (auto& one : paths_) {
    one.is_cut = false;
    one.clogged_until = {};
  }
}

bool network::is_cut(std::size_t from, std::size_t to) const {
  return way(from, to).is_cut;
}

void network::clog(std::size_t from, std::size_t to, span delay,
                   instant until) {
  way(from, to).clogged_by = delay;
  way(from, to).clogged_until = until;
}

void network::clear() {
  requests_.clear();
  for (auto& one : stations_) {
    one.offers.clear();
    one.held.clear();
  }
}

// -- from the sender ---------------------------------------------------------

caf::actor network::reach(sender from, const std::string& address,
                          caf::atom_value name, io::priority by) {
  auto found = by_address_.find(address);
  PRAETOR_ASSERT(found != by_address_.end());
  return make_remote(*this, from, found->second, name, by);
}

void network::offer(sender by, caf::atom_value name, caf::actor who) {
  offer_each(by, name, {{nullptr, std::move(who)}});
}

void network::offer_each(sender by, caf::atom_value name,
                         const std::vector<io::placed_actor>& all) {
  if (!is_alive(by))
    return;
  auto& actors = stations_[by.server].offers[name];
  actors.clear();
  for (const auto& one : all)
    actors.push_back(caf::actor_cast<caf::strong_actor_ptr>(one.who));
}

void network::note(const letter& one, char what) {
  trace_.note(time_.now(),
              static_cast<std::uint64_t>(what) << 32 | one.from.server << 16 |
                  one.to,
              one.id);
}

void network::submit(sender from, std::size_t to, caf::atom_value name,
                     io::priority by, caf::mailbox_element& what) {
  if (!is_alive(from))
    return;
  PRAETOR_ASSERT(what.stages.empty() && !what.mid.is_response());
  if (on_vote && what.content().match_elements<raft::request_vote_reply>())
    on_vote(from.server, what.content().get_as<raft::request_vote_reply>(0));
  letter one{from, to, stations_[to].life};
  one.name = name;
  if (what.mid.is_request()) {
    one.kind = io::frame_kind::request;
    one.id = next_request_++;
    one.mid = what.mid;
    requests_.emplace(one.id, request{from, to, one.to_life, what.sender,
                                      what.mid, may_block(what.content())});
  }
  one.bytes.reserve(usual_frame_bytes);
  auto ok = io::append_frame(
      system_, one.bytes, {one.kind, one.id, static_cast<std::uint64_t>(name)},
      what.content());
  if (!ok) {
    PRAETOR_ASSERT(one.id > 0); // only requests can be too large
    return fail_later(one.id, time_.now(), caf::sec::runtime_error);
  }
  trace_.note_bytes({one.bytes.data(), one.bytes.size()});
  auto& target = stations_[to];
  auto& path = way(from.server, to);
  bool is_known_lost =
      !target.is_up ||
      ((path.is_cut || way(to, from.server).is_cut) &&
       time_.now() - std::max(path.cut_since, way(to, from.server).cut_since) >
           silence_max);
  if (one.id > 0 && is_known_lost)
    return fail_later(one.id, time_.now() + some(span{}, 20ms),
                      caf::sec::cannot_connect_to_node);
  send(std::move(one), by, what.content());
}

weather network::weather_of(const passage& one) {
  auto now = sky;
  for (auto& rule : rules)
    if (rule.chosen.matches(one.from, one.to, one.kind)) {
      rule.how(now);
      if (rule.left)
        --*rule.left;
    }
  std::erase_if(rules, [](auto& rule) { return rule.left == 0u; });
  return now;
}

instant network::arrival(const passage& one, const weather& now,
                         io::priority by, bool may_overtake) {
  auto takes = some(now.delay_min, now.delay_max);
  if (chance_.below(1000) < now.straggle)
    takes *= 10;
  auto& path = way(one.from, one.to);
  if (time_.now() < path.clogged_until)
    takes += path.clogged_by;
  auto when = time_.now() + takes;
  auto& last = path.last[static_cast<int>(by)];
  if (may_overtake)
    return when;
  return last = std::max(when, last + span{1});
}

network::fate network::conclude(passage one, bool is_lost, instant when,
                                std::optional<instant> again) {
  ++trace_.counts.messages;
  one.sent = time_.now();
  if (!is_lost && !is_cut(one.from, one.to))
    one.arrives = when;
  if (on_message)
    on_message(one);
  if (!one.arrives)
    return {};
  trace_.counts.doubled += again ? 1 : 0;
  return {when, again};
}

// Each message takes the same number of draws, whatever becomes of it.
[[gnu::flatten]] network::fate network::pass(passage one, io::priority by,
                                             bool has_no_answer) {
  auto now = weather_of(one);
  bool lost = chance_.below(1000) < now.drop;
  bool twice = chance_.below(1000) < now.duplicate && has_no_answer;
  bool overtakes = chance_.below(1000) < now.reorder && has_no_answer;
  auto when = arrival(one, now, by, overtakes);
  auto again = when + some(span{}, now.delay_max * 4);
  return conclude(one, lost, when, twice ? std::optional(again) : std::nullopt);
}

void network::send(letter&& one, io::priority by,
                   const caf::type_erased_tuple& content) {
  bool is_asked = on_message || !rules.empty(); // hunts do without the kind
  auto [when, again] =
      pass({one.from.server, one.to,
            is_asked ? traffic_of(content) : traffic::forward, &content},
           by, one.kind == io::frame_kind::message);
  if (!when && collects_dropped_requests &&
      one.kind == io::frame_kind::request && !is_cut(one.from.server, one.to))
    dropped_requests.emplace_back(one.bytes.data(), one.bytes.size());
  constexpr std::size_t small_mtu = 1400;
  if (!when ||
      (one.bytes.size() > small_mtu &&
       (behind_small_mtu == one.from.server || behind_small_mtu == one.to)))
    return lose(one);
  note(one, 's');
  if (again)
    arrive_at(*again, letter(one));
  arrive_at(*when, std::move(one));
}

// The event has only the letter's place, so it needs no memory of its own.
void network::arrive_at(instant when, letter&& one) {
  if (free_places_.empty()) {
    free_places_.push_back(under_way_.size());
    under_way_.emplace_back();
  }
  auto place = free_places_.back();
  free_places_.pop_back();
  under_way_[place] = std::move(one);
  time_.at(when, [this, place] {
    auto come = std::move(under_way_[free_places_.emplace_back(place)]);
    arrive(come);
  });
}

// A lost message without an answer goes unnoticed. A lost request or answer
// means that the connection broke, so the request fails.
void network::lose(const letter& one) {
  note(one, 'x');
  ++trace_.counts.dropped;
  if (one.id > 0)
    fail_later(one.id, time_.now() + some(silence_min, silence_max),
               caf::sec::request_receiver_down);
}

// -- gossip ------------------------------------------------------------------

void network::carry(std::size_t from, std::size_t to, std::string_view bytes,
                    freight what, timeline::work arrive) {
  trace_.note_bytes(bytes);
  passage one{from, to, traffic::gossip};
  auto now = weather_of(one);
  bool is_packet = what == freight::packet;
  bool lost = chance_.below(1000) < now.drop && is_packet;
  bool twice = chance_.below(1000) < now.duplicate && is_packet;
  auto when = arrival(one, now, io::priority::bulk, true);
  auto again = when + some(span{}, now.delay_max * 4);
  auto drawn =
      conclude(one, lost, when, twice ? std::optional(again) : std::nullopt);
  if (!drawn.arrives) {
    ++trace_.counts.dropped;
    return;
  }
  auto there = [this, from, to, arrive = std::move(arrive)] {
    if (is_cut(from, to))
      return;
    ++trace_.counts.delivered;
    arrive();
  };
  if (drawn.again)
    at_server(to, again, there);
  at_server(to, when, std::move(there));
}

std::optional<std::size_t> network::find(const std::string& address) const {
  auto found = by_address_.find(address);
  if (found == by_address_.end())
    return std::nullopt;
  return found->second;
}

caf::strong_actor_ptr network::offered(std::size_t by,
                                       caf::atom_value name) const {
  auto& offers = stations_[by].offers;
  auto found = offers.find(name);
  return found == offers.end() ? nullptr : found->second.front();
}

// -- to the receiver ---------------------------------------------------------

void network::arrive(const letter& one) {
  auto& target = stations_[one.to];
  if (!target.is_up || target.life != one.to_life ||
      way(one.from.server, one.to).is_cut)
    return lose(one);
  if (target.is_paused) {
    target.held.push_back([this, one] { arrive(one); });
    return;
  }
  touch(one.to);
  note(one, 'd');
  ++trace_.counts.delivered;
  if (one.kind == io::frame_kind::message ||
      one.kind == io::frame_kind::request)
    deliver(one);
  else
    deliver_answer(one);
}

void network::deliver(const letter& one) {
  auto payload = std::string_view(one.bytes.data(), one.bytes.size())
                     .substr(io::frame_header_bytes);
  auto read = io::read_element(system_, one.kind, payload);
  PRAETOR_ASSERT(read);
  auto& what = *read;
  auto& offers = stations_[one.to].offers;
  auto found = offers.find(one.name);
  if (found == offers.end())
    return lose(one);
  trace_.line(time_.now(), [&] {
    return std::to_string(one.from.server) + ">" + std::to_string(one.to) +
           " " + caf::to_string(what->copy_content_to_message());
  });
  // A request is delivered even if its sender has given up, as the receiver
  // cannot know that.
  if (one.id > 0) {
    what->sender = make_asker(*this, one.id, {one.to, one.to_life});
    what->mid = one.mid;
  }
  const auto& actors = found->second;
  actors[one.from.server % actors.size()]->enqueue(std::move(what), nullptr);
}

void network::answer(std::uint64_t id, sender by, caf::mailbox_element& what) {
  auto asked = requests_.find(id);
  if (asked == requests_.end() || !is_alive(by))
    return;
  auto& to = asked->second.from;
  letter one{by, to.server, to.life, io::frame_kind::answer, id};
  one.bytes.reserve(usual_frame_bytes);
  auto ok =
      io::append_frame(system_, one.bytes, {one.kind, id, 0}, what.content());
  PRAETOR_ASSERT(ok);
  if (what.content().match_elements<caf::error>())
    one.kind = io::frame_kind::failure;
  trace_.note_bytes({one.bytes.data(), one.bytes.size()});
  send(std::move(one), io::priority::bulk, what.content());
}

void network::note_overtaking(const letter& response, bool is_read) {
  constexpr span refetch_time = 1s;
  auto& lost = way(response.to, response.from.server).lost_queries;
  std::erase_if(lost, [this](auto id) { return !requests_.contains(id); });
  auto& until = stations_[response.to].misled_until;
  if (!lost.empty())
    until = instant::max();
  else if (until && is_read && time_.now() > *until)
    until.reset();
  else if (until && is_read)
    until = std::min(*until, time_.now() + refetch_time);
}

void network::deliver_answer(const letter& one) {
  auto asked = requests_.find(one.id);
  if (asked == requests_.end())
    return note_overtaking(one, false);
  auto payload = std::string_view(one.bytes.data(), one.bytes.size())
                     .substr(io::frame_header_bytes);
  auto what = io::read_payload(system_, one.kind, payload);
  PRAETOR_ASSERT(what);
  // A view that has failed for a while waits for a leader to read again.
  note_overtaking(one, what->match_elements<remote_reply>() &&
                           what->get_as<remote_reply>(0).is_read &&
                           what->get_as<remote_reply>(0).source.leader_known);
  trace_.line(time_.now(), [&] {
    return std::to_string(one.from.server) + ">" + std::to_string(one.to) +
           " answer " + caf::to_string(*what);
  });
  auto whom = std::move(asked->second);
  requests_.erase(asked);
  whom.who->enqueue(nullptr, whom.mid.response_id(), *std::move(what), nullptr);
}

void network::fail_later(std::uint64_t id, instant when, caf::sec why) {
  auto asked = requests_.find(id);
  if (asked == requests_.end())
    return;
  if (const auto& lost = asked->second; lost.is_blocking)
    way(lost.from.server, lost.to).lost_queries.push_back(id);
  at_server(asked->second.from.server, when,
            [this, id, why] { fail(id, why); });
}

void network::fail(std::uint64_t id, caf::sec why) {
  auto asked = requests_.find(id);
  if (asked == requests_.end())
    return;
  trace_.note(time_.now(), 'f', id);
  auto whom = std::move(asked->second);
  requests_.erase(asked);
  whom.who->enqueue(nullptr, whom.mid.response_id(),
                    caf::make_message(caf::make_error(why)), nullptr);
}

} // namespace praetor::actors::sim
