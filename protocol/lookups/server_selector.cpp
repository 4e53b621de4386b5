#include "protocol/lookups/server_selector.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/stagger.hpp"

#include <algorithm>
#include <utility>

namespace praetor::agent {
namespace {

// The mean pause between the probes of a failing server, for each 1,000 agents.
constexpr span failed_probe_pause = std::chrono::milliseconds(500);
// A server without a leader holds a quorum probe, and may lose it.
constexpr span quorum_probe_repeat = std::chrono::seconds(1);
// A refusal or a lost connection is usually a restart.
constexpr span server_failure_memory = std::chrono::seconds(30);
// A move is futile if the next server fails within this time. The fault is then
// probably the agent's own link, or the load that moves with it.
constexpr span futile_move_time = std::chrono::milliseconds(1200);
constexpr int futile_moves_max = 5;
// A follower needs up to twice the leader's round trips to confirm a quorum.
constexpr int slower_quorum_factor = 3;

// What a distant server needs for a response with one retransmission.
span travel_time(const server_load& load) {
  return 3 * load.round_trip;
}

} // namespace

// -- the choice ---------------------------------------------------------------

const node_id& server_selector::chosen() const {
  static const node_id nobody;
  return chosen_ ? *chosen_ : nobody;
}

server_selector::record* server_selector::find(const node_id& id) {
  auto found = std::ranges::find(servers_, id, &record::id);
  return found == servers_.end() ? nullptr : &*found;
}

// An avoided server has been worse than the chosen one.
bool server_selector::may_be_current(const record& server, instant now) const {
  const auto& status = server.status;
  return server.is_listed && now >= server.avoided_until && !status.is_bad() &&
         (!status.awaited || now - status.awaited_since <
                                 probe_spacing + travel_time(server.load));
}

bool server_selector::expects_current(instant now) const {
  if (level_ != service_level::full ||
      std::ranges::count(servers_, true, &record::is_listed) < 2)
    return false;
  const auto& status =
      std::ranges::find(servers_, chosen(), &record::id)->status;
  return now - status.failing_since.value_or(now) < search_patience &&
         (!status.is_bad() ||
          std::ranges::any_of(servers_, [&](const record& other) {
            return may_be_current(other, now);
          }));
}

// A server that has not been tested is presumed to be fine.
server_selector::grade server_selector::grade_of(const record& server,
                                                 instant now) const {
  return is_silent(server, &record::status, now)
             ? grade::none
             : server.status.result.value_or(grade::passed);
}

std::vector<server_selector::record*>
server_selector::by_preference(instant now) {
  std::vector<record*> listed;
  for (auto& server : servers_)
    if (server.is_listed)
      listed.push_back(&server);
  std::ranges::stable_sort(listed, {}, [now](const record* server) {
    const bool is_avoided = now < server->avoided_until;
    const auto forgiven =
        is_avoided ? instant::min() : now - server_failure_memory;
    return std::pair(is_avoided, std::max(server->failed_at, forgiven));
  });
  return listed;
}

void server_selector::choose_best(instant now, const record* unreachable) {
  const auto listed = by_preference(now);
  auto best = std::ranges::max_element(listed, {}, [&](const record* server) {
    return std::pair(server != unreachable, grade_of(*server, now));
  });
  chosen_ = best == listed.end() ? std::nullopt : std::optional((*best)->id);
}

void server_selector::rebalance(instant now) {
  chance_.shuffle(servers_);
  choose_best(now);
  const auto period = scaled_period(rebalance_interval, agents_);
  rebalance_due_ = now + random_between(chance_, period, period * 3 / 2);
}

void server_selector::rebalance_if_due(instant now) {
  if (now >= rebalance_due_)
    rebalance(now);
}

// Gossip may declare a sick server failed and alive in turns, which must not
// clear its record.
void server_selector::set_servers(const std::vector<node_id>& ids,
                                  instant now) {
  std::erase_if(servers_, [now](const record& server) {
    return !server.is_listed && !server.load.has_watches &&
           !server.load.oldest_request &&
           now - avoidance_max >= server.avoided_until;
  });
  for (const auto& id : ids)
    if (!find(id))
      servers_.push_back({.id = id, .is_listed = false});
  for (auto& server : servers_) {
    const bool is_listed = std::ranges::count(ids, server.id) > 0;
    if (!std::exchange(server.is_listed, is_listed) && is_listed) {
      server.status.result.reset();
      outage_start_ = now;
    }
  }
  rebalance(now);
  PRAETOR_ASSERT(has_servers() != ids.empty());
}

void server_selector::pin(const node_id& id, instant now) {
  if (const auto* server = find(id); server && server->is_listed) {
    chosen_ = id;
    rebalance_due_ = now + rebalance_interval;
  }
}

// -- input --------------------------------------------------------------------

void server_selector::suspect_outage(instant now, bool is_news) {
  suspected_since_ = suspected_since_.value_or(now);
  if (auto* server = find(chosen()); server && is_news)
    server->status.retry_at = now;
}

void server_selector::on_success(instant now) {
  level_ = std::max(level_, service_level::stale_reads);
  served_at_ = now;
}

void server_selector::on_response(const node_id& id, instant now) {
  if (auto* server = find(id))
    server->heard_at = now;
}

void server_selector::on_failure(const node_id& id, bool is_unreachable,
                                 instant now) {
  auto* server = find(id);
  if (!server)
    return;
  server->failed_at = now;
  for (auto* outdated : {&server->status, &server->quorum})
    if (!outdated->is_bad())
      outdated->result.reset();
  if (id == chosen_)
    choose_best(now, is_unreachable ? server : nullptr);
}

void server_selector::set_result(test& done, grade result, instant now) {
  const auto pause = failed_probe_pause * static_cast<int>(1 + agents_ / 1000);
  done.result = result;
  done.answered_at = now;
  done.retry_at = now + random_between(chance_, pause / 2, pause * 3 / 2);
}

void server_selector::on_not_current(const node_id& id, instant now) {
  if (auto* server = find(id); server && !server->status.is_bad())
    set_result(server->status, grade::behind, now);
}

void server_selector::on_status(const node_id& id, service_level level,
                                bool is_current, instant now) {
  auto* server = find(id);
  if (!server)
    return;
  const auto kind = std::exchange(server->status.awaited, std::nullopt);
  const bool has_leader = level == service_level::full;
  // A server stays current during a short election.
  set_result(server->status,
             is_current && level != service_level::none
                 ? grade::passed
                 : static_cast<grade>(level),
             now);
  if (kind == probe_kind::status) {
    level_ = std::max(level_, level);
    if (has_leader)
      suspected_since_.reset();
  }
  if (!has_leader && server->status.is_bad() && id == chosen_)
    suspect_outage(now);
}

void server_selector::on_quorum(const node_id& id, bool is_confirmed,
                                instant now) {
  if (auto* server = find(id)) {
    server->quorum.awaited.reset();
    server->quorum.duration = now - server->quorum.awaited_since;
    set_result(server->quorum, is_confirmed ? grade::passed : grade::none, now);
  }
}

// -- tests --------------------------------------------------------------------

int server_selector::fleet_factor() const {
  return 1 + static_cast<int>(std::min<std::size_t>(agents_ / 2000, 2));
}

span server_selector::silence_max(const node_id& id) {
  const auto* server = find(id);
  return (ping_interval * fleet_factor()) + request_patience +
         (server ? travel_time(server->load) : span{});
}

bool server_selector::is_late(const record& server, instant now) const {
  return now - server.load.oldest_request.value_or(now) >=
         request_patience + travel_time(server.load);
}

bool server_selector::is_silent(const record& server, test_of which,
                                instant now) const {
  const auto& probed = server.*which;
  if (!probed.awaited)
    return false;
  if (which == &record::quorum)
    return now - probed.awaited_since >=
           request_patience + server.load.round_trip;
  const auto patience = is_late(server, now) ? request_patience : ping_patience;
  return (!server.load.is_uploading || suspected_since_) &&
         now - std::max(probed.awaited_since, server.heard_at) >=
             patience * fleet_factor() + travel_time(server.load);
}

void server_selector::probe(record& server, probe_kind kind, instant now) {
  auto& probed = kind == probe_kind::quorum ? server.quorum : server.status;
  if (probed.awaited) {
    if (kind != probe_kind::quorum ||
        now - probed.sent_at.value_or(now) <
            quorum_probe_repeat + travel_time(server.load))
      return;
  } else if (probed.is_bad() && now < probed.retry_at) {
    return;
  } else {
    probed.awaited_since = now;
  }
  probed.awaited = kind;
  probed.sent_at = now;
  output_.probes.emplace_back(server.id, kind);
}

// Returns whether the server is in use and fails the test.
bool server_selector::test_status(record& server, instant now) {
  auto& status = server.status;
  const bool is_chosen = server.id == chosen_;
  const bool has_late_request = is_late(server, now);
  if (!is_chosen && !has_late_request && !server.load.has_watches)
    return false;
  if (status.is_bad() || (is_chosen && suspected_since_)) {
    if (!status.result || status.sent_at < suspected_since_ ||
        now - status.answered_at >= probe_spacing)
      probe(server, probe_kind::status, now);
  } else if (has_late_request || server.load.has_watches) {
    const auto interval =
        (has_late_request ? request_patience : ping_interval) * fleet_factor();
    const auto due = status.sent_at ? *status.sent_at + interval : now;
    if (now >= due)
      probe(server, probe_kind::ping, now);
    else
      wake_at(due);
  }
  if (status.awaited)
    wake_at(now + probe_spacing);
  return status.is_bad() || is_silent(server, &record::status, now);
}

bool server_selector::test_quorum(record& server, instant now) {
  auto& quorum = server.quorum;
  if (!is_late(server, now) || servers_.size() < 2)
    return false;
  if (!quorum.result || now - quorum.answered_at >= request_patience)
    probe(server, probe_kind::quorum, now);
  return quorum.is_bad() || is_silent(server, &record::quorum, now);
}

// Probes one server after the other, since each costs a connection.
void server_selector::search(record& failing, test_of which, instant now) {
  const bool is_quorum = which == &record::quorum;
  const auto since = (failing.*which).failing_since.value_or(now);
  auto others = by_preference(now);
  std::ranges::stable_partition(
      others, [this](const record* server) { return server->id == chosen_; });
  bool may_probe = true;
  for (auto* other : others) {
    if (other == &failing)
      continue;
    const auto& probed = other->*which;
    if (probed.result == grade::passed && probed.answered_at >= since &&
        !is_silent(*other, which, now)) {
      // The other test would move the agent straight back.
      if (is_quorum ? grade_of(*other, now) >= grade_of(failing, now)
                    : !other->quorum.failing_since)
        return abandon(failing, *other, which, now);
      if (is_quorum)
        probe(*other, probe_kind::status, now);
      continue;
    }
    if (may_probe)
      probe(*other, is_quorum ? probe_kind::quorum : probe_kind::status, now);
    if (probed.awaited && !probed.is_bad() &&
        now - probed.awaited_since < probe_spacing + travel_time(failing.load))
      may_probe = false;
  }
  if (is_quorum || failing.id != chosen_)
    return;
  // No server is current, so new requests go to the one that offers most.
  auto best = grade_of(failing, now);
  for (const auto* other : others)
    if (other->status.is_bad() && grade_of(*other, now) > best) {
      best = grade_of(*other, now);
      chosen_ = other->id;
    }
}

void server_selector::abandon(record& failing, const record& better,
                              test_of which, instant now) {
  PRAETOR_ASSERT(&failing != &better);
  PRAETOR_ASSERT(better.is_listed);
  const bool is_quorum = which == &record::quorum;
  // An election lengthens the other server's probe, but not a ping.
  const bool may_be_as_slow =
      !failing.quorum.is_bad() &&
      now - failing.quorum.awaited_since <
          slower_quorum_factor * better.quorum.duration &&
      (!failing.status.awaited ||
       now - failing.status.awaited_since < better.quorum.duration);
  if (is_quorum &&
      (now - better.quorum.answered_at < quorum_skew || may_be_as_slow))
    return;
  // Both may have recovered from a common cause, such as an election.
  if (auto& own = failing.*which;
      !failing.is_abandoned && !is_silent(failing, which, now) &&
      own.answered_at < (better.*which).answered_at - quorum_skew) {
    own.retry_at = now;
    return probe(failing, is_quorum ? probe_kind::quorum : probe_kind::status,
                 now);
  }
  if (failing.id == chosen_) {
    const auto since = (failing.*which).failing_since.value_or(now);
    const int futile = moved_at_ > since - futile_move_time * fleet_factor()
                           ? std::min(futile_moves_ + 1, futile_moves_max)
                           : 0;
    if (now < better.avoided_until &&
        now - since < probe_spacing * (2 << futile))
      return;
    futile_moves_ = futile;
    moved_at_ = now;
    chosen_ = better.id;
  }
  if (!std::exchange(failing.is_abandoned, true)) {
    const bool is_relapse = failing.avoided_until > now - avoidance_max;
    failing.avoidance = is_relapse
                            ? std::min(2 * failing.avoidance, avoidance_max)
                            : avoidance_min;
    failing.avoided_until = now + failing.avoidance;
    failing.failed_at = now;
  }
  output_.abandoned.push_back(failing.id);
  if (is_quorum)
    (grade_of(failing, now) == grade::none ? output_.lost : output_.cut_off)
        .push_back(failing.id);
}

// The level rises with any response, but falls only once each server has
// responded or has been silent for long enough.
void server_selector::settle_level(instant now) {
  if (!suspected_since_)
    return;
  const auto since = *suspected_since_;
  auto best = served_at_ > std::max(since, now - outage_patience)
                  ? grade::leaderless
                  : grade::none;
  for (const auto& server : servers_) {
    const auto& status = server.status;
    if (!server.is_listed ||
        (status.awaited && now - std::max(status.awaited_since, since) >=
                               outage_patience + travel_time(server.load)))
      continue;
    best = std::max(best, status.result.value_or(grade::passed));
  }
  if (best > grade::leaderless)
    return;
  if (level_ != service_level::none)
    outage_start_ = now;
  level_ = static_cast<service_level>(best);
}

void server_selector::wake_at(instant time) {
  output_.next = std::min(output_.next.value_or(time), time);
}

selector_output
server_selector::advance(const std::map<node_id, server_load>& loads,
                         instant now) {
  for (auto& server : servers_) {
    auto load = loads.find(server.id);
    server.load = load == loads.end() ? server_load{} : load->second;
  }
  bool is_searching = suspects_outage();
  for (auto& server : servers_) {
    for (auto which : {&record::status, &record::quorum}) {
      const bool fails = which == &record::status ? test_status(server, now)
                                                  : test_quorum(server, now);
      auto& since = (server.*which).failing_since;
      since = fails ? std::optional(since.value_or(now)) : std::nullopt;
      if (fails)
        search(server, which, now);
    }
    const bool fails =
        server.status.failing_since || server.quorum.failing_since;
    server.is_abandoned = server.is_abandoned && fails;
    is_searching = is_searching || fails;
  }
  settle_level(now);
  if (is_searching)
    wake_at(now + probe_spacing);
  else // nothing would update these results
    for (auto& server : servers_)
      for (auto* outdated : {&server.status, &server.quorum})
        if (outdated->is_bad())
          outdated->result.reset();
  PRAETOR_ASSERT(level_ == service_level::full || suspects_outage());
  return std::exchange(output_, {});
}

} // namespace praetor::agent
