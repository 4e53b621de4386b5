#include "protocol/raft/link_meter.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

#include <functional>

namespace link_meter_test {

using namespace praetor;
using namespace std::chrono_literals;
using link_model = std::function<span(const node_id& peer, instant now)>;

struct pinging {
  raft::link_meter meter;
  link_model round_trip;
  std::map<node_id, instant> echoes = {};

  void step(instant now) {
    for (const auto& [peer, due] : echoes)
      if (due == now)
        meter.on_echo(peer, now);
    for (const auto& peer : meter.take_due(now))
      echoes[peer] = now + round_trip(peer, now);
  }
};

/// When a leader of three hands over; a minute if it does not.
span handover_time(const link_model& of_leader, const link_model& of_follower,
                   bool is_overloaded = false) {
  pinging leader{{{"b", "c"}, 1, true, 200ms}, of_leader};
  pinging follower{{{"c"}, 1, false, 200ms}, of_follower};
  instant now{};
  for (; now < instant(1min); now += 1ms) {
    leader.step(now);
    follower.step(now);
    if (is_overloaded && now.time_since_epoch() % 300ms == 0s)
      leader.meter.excuse(now);
    if (leader.meter.was_worse(now - follower.meter.flawless_time(now), now))
      break;
  }
  return now.time_since_epoch();
}

link_model constant(span time) {
  return [time](const node_id&, instant) { return time; };
}

link_model lossy(unsigned percent, std::uint64_t seed) {
  return [=, rng = prng(seed)](const node_id&, instant) mutable {
    return rng.below(100) < percent ? 210ms : 1ms;
  };
}

TEST_CASE("a leader hands over if only its own links are bad") {
  CHECK(handover_time(constant(1h), constant(1ms)) < 1s);
  CHECK(handover_time(lossy(30, 1), constant(1ms)) < 10s);
}

TEST_CASE("a leader stays if a transfer would not help") {
  CHECK(handover_time(constant(1h), constant(1h)) == 1min);
  CHECK(handover_time(constant(160ms), constant(140ms)) == 1min);
  CHECK(handover_time(lossy(20, 1), lossy(20, 2)) == 1min);
  CHECK(handover_time(constant(300ms), constant(1ms), true) == 1min);
  auto one_bad_follower = [](const node_id& peer, instant) -> span {
    return peer == "b" ? 1h : 1ms;
  };
  CHECK(handover_time(one_bad_follower, constant(1ms)) == 1min);
  auto common_stalls = [](const node_id&, instant now) {
    return std::max<span>(1500ms - now.time_since_epoch() % 3s, 1ms);
  };
  CHECK(handover_time(common_stalls, common_stalls) == 1min);
}

TEST_CASE("the distance of a leader's followers is no delay") {
  raft::link_meter meter({"b"}, 1, true, 200ms);
  meter.take_due({});
  CHECK(meter.has_delays(instant(600ms)));
  meter.set_round_trip("b", 600ms);
  CHECK_FALSE(meter.has_delays(instant(600ms)));
}

} // namespace link_meter_test
