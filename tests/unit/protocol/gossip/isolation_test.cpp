#include "protocol/gossip/isolation.hpp"

#include <doctest/doctest.h>

namespace praetor::gossip::isolation_test {

constexpr instant start{std::chrono::seconds(10)};
constexpr instant never = instant::max();

TEST_CASE_FIXTURE(isolation, "an agent that hears no member is cut off") {
  CHECK(cut_off_at() == never);
  on_failed_probe(true, start);
  on_failed_probe(true, start + echo_time);
  on_failed_probe(false, start + echo_time); // gossip has dropped them
  CHECK(cut_off_at() == start + echo_time);
  on_contact();
  CHECK(cut_off_at() == never);
}

TEST_CASE_FIXTURE(isolation,
                  "a single client is cut off only without a route") {
  on_failed_probe(false, start);
  CHECK(cut_off_at() == never);
  on_missing_route(start);
  CHECK(cut_off_at() == start + echo_time);
}

TEST_CASE_FIXTURE(isolation, "a refused connection explains the silence") {
  on_failed_probe(true, start);
  on_refused_connection();
  on_failed_probe(true, start);
  CHECK(cut_off_at() == never);
  on_contact();
  on_failed_probe(true, start);
  CHECK(cut_off_at() == start + echo_time);
}

TEST_CASE_FIXTURE(isolation,
                  "an agent is cut off while only others reach servers") {
  for (const bool is_relayed : {true, false, true})
    on_server_ack(is_relayed);
  CHECK(cut_off_at() == never);
  on_server_ack(true);
  on_contact();
  CHECK(cut_off_at() < start);
  on_server_failure();
  CHECK(cut_off_at() == never);
}

} // namespace praetor::gossip::isolation_test
