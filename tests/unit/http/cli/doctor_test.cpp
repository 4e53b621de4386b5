#include "http/doctor/report.hpp"

#include "protocol/gossip/gateway_address.hpp"

#include <doctest/doctest.h>

#include <limits>

namespace doctor_test {

using namespace praetor;

// An agent whose cluster fails after a number of requests.
struct failing_cluster {
  int successes_left = std::numeric_limits<int>::max();
  std::string error_text = "No cluster leader";
  int held_requests = 0; // each takes rpc_hold_timeout

  http::client::response get(const std::string& path) {
    if (path == "/v1/agent/members")
      return {200,
              R"([{"Name": "s1", "Status": 1, "Tags": {"role": "consul",
                   "dc": "dc1", ")" +
                  std::string(gossip::gateway_federation_tag) + R"(": "1"}}])",
              {}};
    if (path.starts_with("/v1/agent/"))
      return {200, "{}", {}};
    if (path.ends_with("?dc=dc2")) // which never has a leader
      return {500, error_text, {}};
    if (successes_left-- <= 0) {
      ++held_requests;
      return {500, error_text, {}};
    }
    if (path == "/v1/status/leader")
      return {200, R"("127.0.0.1:8300")", {}};
    if (path == "/v1/internal/federation-states")
      return {200,
              R"([{"Datacenter": "dc2", "MeshGateways": [{"Service":
                   {"Meta": {"consul-wan-federation": "1"}}}]}])",
              {}};
    return {200, "{}", {}};
  }

  std::string diagnose() {
    auto report = http::doctor::doctor_report(
        [&](const std::string& path) { return get(path); });
    REQUIRE(report);
    return *report;
  }
};

TEST_CASE("doctor waits only once for a leader that is lost while it runs") {
  for (const auto* error_text :
       {"No cluster leader", "rpc error making call: No cluster leader",
        "rpc error making call: no server can be reached",
        "No known Consul servers"}) {
    int successes = 0;
    for (;; ++successes) {
      CAPTURE(error_text);
      CAPTURE(successes);
      failing_cluster cluster{successes, error_text};
      auto report = cluster.diagnose();
      if (cluster.held_requests == 0)
        break;
      CHECK(cluster.held_requests == 1);
      const bool is_leaderless = cluster.error_text.ends_with("leader");
      CHECK((report.find("The cluster has no leader") != report.npos) ==
            is_leaderless);
      CHECK((report.find("cannot reach the servers") == report.npos) ==
            is_leaderless);
      CHECK(report.find("praetor recover") == report.npos);
      CHECK(report.find("Failed to read") == report.npos);
    }
    CHECK(successes > 5);
  }
}

TEST_CASE("doctor does not mistake other errors for a lost leader") {
  auto remote = failing_cluster{}.diagnose();
  CHECK(remote.find("dc2") != remote.npos);
  CHECK(remote.find("The cluster has no leader") == remote.npos);

  auto local = failing_cluster{3, "internal error"}.diagnose();
  CHECK(local.find("Failed to read backups") != local.npos);
  CHECK(local.find("The cluster has no leader") == local.npos);
}

} // namespace doctor_test
