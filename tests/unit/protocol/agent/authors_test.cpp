#include "protocol/agent/core.hpp"

#include <doctest/doctest.h>

namespace praetor::agent {
namespace authors_test {

const model::author alice{"alice", "n", "10.0.0.1"};
const model::author bob{"bob", "n", "10.0.0.2"};

// With access control, commands wait for that of the node.
struct waiting_core {
  core own;

  waiting_core() {
    settings rules;
    rules.node.name = "n";
    rules.has_access_control = true;
    own = core(rules);
    own.on_leader(true);
    own.take_output();
  }
  void add(const std::string& name, const model::author& by) {
    model::service_definition made;
    made.service.name = name;
    own.act_for(by);
    REQUIRE(own.add_service(made, false));
    own.act_for({});
  }
  std::vector<model::author> authors_after_the_node() {
    auto node = own.take_output().proposals.at(0);
    CHECK(node.by == model::author{});
    own.on_outcome(node.number);
    std::vector<model::author> all;
    for (auto& one : own.take_output().proposals)
      all.push_back(one.by);
    return all;
  }
};

TEST_CASE_FIXTURE(waiting_core, "a command that had to wait names the client "
                                "that caused it") {
  add("web", alice);
  add("db", bob);
  own.act_for(alice);
  CHECK(own.remove_service("db"));
  own.act_for(bob);
  add("cache", {});
  CHECK(authors_after_the_node() ==
        std::vector<model::author>{alice, alice, {}});
}

TEST_CASE_FIXTURE(waiting_core, "a command for the agent and for a client "
                                "names the client") {
  add("web", {});
  add("web", bob);
  CHECK(authors_after_the_node() == std::vector{bob});
}

TEST_CASE_FIXTURE(waiting_core, "a check that follows its service names the "
                                "client that registered it") {
  add("web", {});
  model::check_definition made;
  made.id = made.name = "alive";
  made.service_id = "web";
  made.token = "of its own";
  own.act_for(bob);
  REQUIRE(own.add_check(made, "ttl"));
  own.act_for({});
  own.on_outcome(own.take_output().proposals.at(0).number); // the node
  own.on_outcome(own.take_output().proposals.at(0).number); // the service
  auto sent = own.take_output().proposals;
  REQUIRE(sent.size() == 1);
  CHECK(sent[0].by == bob);
}

} // namespace authors_test
} // namespace praetor::agent
