#include "protocol/doctor/links.hpp"
#include "protocol/doctor/observer.hpp"
#include "protocol/doctor/request_window.hpp"

#include <doctest/doctest.h>

namespace praetor::health::symptoms_test {

using namespace std::chrono_literals;
using names = std::vector<std::string>;

struct traffic {
  request_window window;
  instant now{};

  // Each second has `good` requests, and one with that outcome.
  std::vector<agent_problem> run(int seconds, request_outcome outcome,
                                 std::uint64_t good = 0) {
    request_tally tally;
    tally.counts[0][0] = good;
    ++tally.counts[0][static_cast<std::size_t>(outcome)];
    tally.samples = {{request_channel::http, outcome, "status 500", "app"}};
    for (int i = 0; i < seconds; ++i)
      window.add(tally, now += 1s);
    return window.problems("web1", now);
  }
};

TEST_CASE("failed requests are a problem while they last") {
  traffic agent;
  CHECK(agent.run(10, request_outcome::failed).empty());
  auto problems = agent.run(10, request_outcome::failed, 1);
  REQUIRE(problems.size() == 1);
  CHECK(problems[0].level == severity::error);
  CHECK(problems[0].what == "Requests fail on {hosts}: status 500");
  CHECK(problems[0].detail ==
        "On web1: 66% of the last 30 HTTP requests, mostly from app.");
  CHECK(agent.run(1, request_outcome::failed) == problems); // no new report
  CHECK(agent.run(25, request_outcome::ok).empty());
}

TEST_CASE("a small share is a problem only if its requests keep failing") {
  CHECK(traffic().run(20, request_outcome::failed, 1000).empty());
  CHECK(traffic().run(30, request_outcome::failed, 1000).size() == 1);
  CHECK(traffic().run(60, request_outcome::slow, 1000).empty());
  CHECK(traffic().run(20, request_outcome::slow, 10).size() == 1);
}

TEST_CASE("rare lookups of several vanished names are all reported") {
  request_tally tally;
  for (const auto* name : {"a", "b"}) {
    ++tally.counts[1][static_cast<std::size_t>(request_outcome::vanished)];
    tally.samples.push_back(
        {request_channel::dns, request_outcome::vanished, name});
  }
  request_window window;
  window.add(tally, instant(1s));
  CHECK(window.problems("web1", instant(20s)).empty());
  window.add(tally, instant(21s));
  auto problems = window.problems("web1", instant(40s));
  REQUIRE(problems.size() == 2);
  CHECK(problems[0].subject + problems[1].subject == "ab");
}

TEST_CASE("REFUSED is only a note while enough queries succeed") {
  auto level_with = [](std::uint64_t refused) {
    request_tally tally;
    tally.counts[1][0] = 1;
    tally.counts[1][static_cast<std::size_t>(request_outcome::rejected)] =
        refused;
    tally.samples = {
        {request_channel::dns, request_outcome::rejected, "REFUSED"}};
    request_window window;
    for (auto time = 0s; time < 30s; time += 1s)
      window.add(tally, instant(time));
    return window.problems("web1", instant(30s)).at(0).level;
  };
  CHECK(level_with(3) == severity::note);
  CHECK(level_with(4) == severity::warning);
}

TEST_CASE("a reported error has no names and no IDs") {
  CHECK(generalize_error(R"(rpc error making call: no key "a"b")") ==
        R"(no key "...")");
  CHECK(generalize_error("bad 5d1c7a52-0b1e-4c57-9a43-7f6e2b8d9c10\nx") ==
        "bad ...");
}

// Each link, such as "ab", loses a probe every four seconds between two ages.
std::string verdict(const names& links, int newest = 0, int oldest = 40) {
  fleet_observations fleet;
  for (const std::string node : {"a", "b", "c", "d"}) {
    observations seen;
    for (const auto& link : links)
      for (int age = newest; age < oldest && link[0] == node[0]; age += 4)
        seen.links.push_back(
            {link.substr(1), link_fault::lost, static_cast<std::uint8_t>(age)});
    fleet[node] = {instant(100s), std::make_shared<observations>(seen)};
  }
  auto found = judge_links(fleet, {});
  return found.empty() ? "" : found.front().what;
}

TEST_CASE("lossy links are attributed to the host that they have in common") {
  const names around_c{"ac", "bc", "dc", "ca", "cb"};
  CHECK(verdict(around_c) == "Packets are lost to and from c.");
  CHECK(verdict({"ab", "ba"}) == "Packets are lost between a and b.");
  CHECK(verdict(around_c, 0, 10).empty());  // a reboot
  CHECK(verdict(around_c, 20, 60).empty()); // repaired
  CHECK(verdict({"ax", "bx"}).empty());     // not a live member
}

TEST_CASE("a path drops large packets if only small reports arrive") {
  packet_size_test test;
  instant now{};
  auto exchange = [&](bool passes_small, bool passes_large) {
    for (int i = 0; i < 10; ++i) {
      const bool is_large =
          test.next("s", now += 10s, 10s) == report_size::padded;
      test.on_response("s", is_large ? passes_large : passes_small);
    }
    return test.blocked();
  };
  CHECK(exchange(false, false).empty());
  CHECK(exchange(true, false) == names{"s"});
  CHECK(exchange(true, true).empty());
}

TEST_CASE("observations survive padded and small reports, and expire") {
  observer agent;
  agent.add_link({"b", link_fault::slow}, {});
  agent.add_expired_instance("web", {});
  agent.on_terms(2, 0);
  agent.on_terms(5, 4);
  agent.add_transfer_term(99); // no member may claim a future term
  agent_report report{"a", "id", {}, agent.current(instant(9s))};
  auto received = [&](report_size size) {
    return decode_report(encode_report(report, size)).value_or(agent_report());
  };
  CHECK(received(report_size::padded).seen ==
        observations{{{"b", link_fault::slow, 9}}, {"web"}, {3, 4}});
  report.problems.resize(3, {.what = std::string(600, 'x')});
  CHECK(received(report_size::small).problems.size() == 1);
  CHECK(received(report_size::small).seen.links.size() == 1);
  CHECK(agent.current(instant(1h)) == observations{{}, {}, {3, 4}});
}

TEST_CASE("only a TLS error on a host with TLS files gets advice about them") {
  auto names_files = [](const char* text, host_setup setup) {
    return connection_advice(text, setup).find("cert_file") !=
           std::string::npos;
  };
  CHECK(names_files("tls: unknown ca", host_setup::manual));
  CHECK_FALSE(names_files("tls: unknown ca", host_setup::enrolled));
  CHECK_FALSE(names_files("timed out", host_setup::manual));
}

} // namespace praetor::health::symptoms_test
