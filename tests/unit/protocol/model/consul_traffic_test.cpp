#include "protocol/model/migration/consul_traffic.hpp"

#include <doctest/doctest.h>

namespace consul_traffic_test {

using namespace praetor;
using namespace std::chrono_literals;

struct paced_client {
  model::request_pacer pacer;
  instant now = instant{} + 1h;

  // Tries to send 300 requests with each tick.
  int sent_within(span time) {
    int count = 0;
    for (auto end = now + time; now < end; now += model::consul_traffic_tick)
      for (int i = 0; i < 300 && pacer.may_send(now); ++i, ++count)
        pacer.on_sent(now);
    return count;
  }
};

TEST_CASE_FIXTURE(paced_client, "throttling pauses and then slows requests") {
  CHECK(sent_within(100ms) == 300);
  pacer.on_throttled(now, 3s);
  pacer.on_throttled(now, {});
  CHECK(sent_within(3s) == 0);
  CHECK(sent_within(1s) == doctest::Approx(100).epsilon(0.1));
  pacer.on_throttled(now, 24h);
  CHECK(sent_within(1min) == 0);
  CHECK(sent_within(1s) < 70);
  sent_within(15s);
  CHECK(sent_within(100ms) == 300);
}

// Server "a" is in use. All but `survivor` freeze just after a probe.
std::string server_after(span time, const std::string& survivor) {
  model::server_monitor monitor;
  const auto start = instant{} + 1h;
  for (auto now = start; now < start + time;
       now += model::consul_traffic_tick) {
    for (const auto& address : monitor.start_probes({"a", "b", "c"}, "a", now))
      if (now == start || address == survivor)
        monitor.end_probe(address, true, now);
    if (auto next = monitor.replacement("a", now))
      return *next;
  }
  return "a";
}

TEST_CASE("a frozen Consul server is left within two seconds") {
  CHECK(server_after(1s, "c") == "a");
  CHECK(server_after(1500ms, "c") == "c");
  CHECK(server_after(5s, "a") == "a");
  CHECK(server_after(5s, "none") == "a");
}

TEST_CASE("an earlier outage does not make a Consul server look frozen") {
  model::server_monitor monitor;
  const auto start = instant{} + 1h;
  monitor.start_probes({"a", "b"}, "a", start);
  monitor.end_probe("a", false, start);
  monitor.end_probe("b", true, start + 5s);
  monitor.start_probes({"a", "b"}, "a", start + 5s);
  CHECK(!monitor.replacement("a", start + 5s));
}

} // namespace consul_traffic_test
