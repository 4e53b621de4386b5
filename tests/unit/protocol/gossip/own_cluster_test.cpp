#include "protocol/gossip/own_cluster.hpp"

#include <doctest/doctest.h>

namespace praetor::gossip::own_cluster_test {

using names = std::set<std::string>;
using enum member_status;

struct client_agent {
  own_cluster choice;
  std::map<std::string, member> servers;
  instant now{};
  const names own{"a", "b", "c"};

  client_agent() {
    set(own);
    REQUIRE(excluded().empty());
    now += own_cluster::join_wait;
  }
  void set(const names& voters, member_status status = alive,
           bool is_successor = false) {
    const auto tag =
        encode_voters({voters.begin(), voters.end()}, is_successor);
    for (const auto& id : voters)
      servers[id] = {
          id, {}, pack_tags({{"id", id}, {voters_tag, tag}}), 1, status};
  }
  names excluded() { return choice.exclude(servers, now); }
};

TEST_CASE_FIXTURE(client_agent, "another cluster is only a last resort") {
  set({"x"});
  CHECK(excluded() == names{"x"});
  servers["x"].tags = pack_tags({{"id", "x"}}); // it has restarted
  set(own, failed);
  CHECK(excluded() == names{"x"});
  set(own, left); // by its autopilot
  CHECK(excluded() == names{"x"});
  now += own_cluster::failure_wait;
  CHECK(excluded().empty());
  servers["a"].status = alive;
  CHECK(excluded() == names{"a"});
  servers["b"].status = alive;
  CHECK(excluded() == names{"x"});
}

TEST_CASE_FIXTURE(client_agent, "a restarted agent remembers its cluster") {
  choice = own_cluster(choice.encode());
  servers.clear();
  set({"x"});
  CHECK(excluded() == names{"x"});
  set(own);
  now += own_cluster::failure_wait;
  CHECK(excluded() == names{"x"});
}

TEST_CASE_FIXTURE(client_agent, "a restarted agent remembers the other one") {
  set({"x"});
  CHECK(excluded() == names{"x"});
  choice = own_cluster(choice.encode());
  servers.clear();
  set({"x"});
  CHECK(excluded() == names{"x"});
  now += own_cluster::failure_wait / 2;
  CHECK(excluded() == names{"x"});
}

TEST_CASE_FIXTURE(client_agent, "a restored cluster replaces ours for good") {
  SUBCASE("after a failure") {
    set(own, failed);
  }
  SUBCASE("after both have run") {
    set({"x"});
    CHECK(excluded() == names{"x"});
    set(own, left);
  }
  set({"x"}, alive, true);
  CHECK(excluded().empty());
  set(own);
  CHECK(excluded() == own);
}

TEST_CASE_FIXTURE(client_agent, "servers can be replaced one by one") {
  auto voters = own;
  for (std::string id = "d"; id < "z"; ++id[0]) {
    servers[id].tags = pack_tags({{"id", id}});
    CHECK(excluded().empty());
    voters.insert(id);
    set(voters);
    CHECK(excluded().empty());
    servers[voters.extract(voters.begin()).value()].status = failed;
    set(voters);
  }
}

} // namespace praetor::gossip::own_cluster_test
