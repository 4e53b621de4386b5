#include "actors/agent/agent.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace members_test {

/// An agent and the two pools that it is in, as they were asked.
struct members_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  std::shared_ptr<agent_info> facts = std::make_shared<agent_info>();
  std::vector<std::string> asked; // "POOL WHAT"
  std::vector<std::string> failures;
  error known{errc::ok, {}};
  gossip_keys keys;
  std::shared_ptr<agent_context> parts = std::make_shared<agent_context>();
  agent_actor own;

  members_fixture() {
    facts->node.name = "n";
    facts->node.meta.emplace();
    facts->config.server = true;
    facts->config.addresses.advertise = "10.0.0.1";
    facts->config.addresses.advertise_wan = "198.51.100.1";
    parts->info = facts;
    parts->cluster = raft.gate();
    parts->published = raft.readers;
    parts->time = &world.time;
    parts->lan = pool("lan");
    parts->wan = pool("wan");
  }
  ~members_fixture() { world.tell(own, at::stop::value); }

  gossip_prober_actor pool(const std::string& name) {
    auto act = [this, name](caf::event_based_actor*) {
      return caf::message_handler{
          [this, name](at::join, const gossip_join& definition) {
            asked.push_back(name + " join " + definition.addresses.at(0));
            return gossip_joined{failures.empty() ? 1u : 0u, failures};
          },
          [this, name](at::remove, const gossip_force_leave& whom) {
            asked.push_back(name + " remove " + whom.name +
                            (whom.prune ? " prune" : ""));
            return known;
          },
          [](at::subscribe, const gossip_listener_actor&) {},
          [this](at::keys, const gossip::key_request&) { return keys; },
          [name](at::read) {
            gossip_members all;
            gossip::member one;
            one.name = "member-of-" + name;
            all.members[one.name] = one;
            return gossip_members_ptr(
                std::make_shared<const gossip_members>(all));
          }};
    };
    return world.stand_in<gossip_prober_actor>(act);
  }
  http::rendered_ptr call(http::agent::request what) {
    if (!own)
      own = world.spawn(agent, parts);
    http::agent_action definition;
    definition.request = std::move(what);
    auto reply =
        world.ask<http::rendered_ptr>(own, at::call::value, definition);
    REQUIRE(reply->value);
    return *reply->value;
  }
};

TEST_CASE_FIXTURE(members_fixture, "members are those of the pool that is "
                                   "asked for") {
  CHECK(call(http::agent::members{false})->body->find("member-of-lan") !=
        std::string::npos);
  CHECK(call(http::agent::members{true})->body->find("member-of-wan") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(members_fixture, "members can be filtered") {
  auto named = [&](bool wan, const char* filter) {
    return *call(http::agent::members{wan, filter})->body;
  };
  CHECK(named(true, "Name == `member-of-wan`").find("member-of-wan") !=
        std::string::npos);
  CHECK(named(true, "Name == `another`") == "[]");
  CHECK(named(false, "Tags[\"dc\"] == `none`") == "[]");
  CHECK(named(false, "Status == 1").find("member-of-lan") != std::string::npos);
  CHECK(named(false, "Bogus == 1") ==
        "Failed to create boolean expression evaluator: Selector \"Bogus\" is "
        "not valid");
}

TEST_CASE_FIXTURE(members_fixture, "a join goes to its pool, with the port "
                                   "that is usual there") {
  CHECK(call(http::agent::join{"10.0.0.2", false})->status == 200);
  CHECK(call(http::agent::join{"10.0.0.2", true})->status == 200);
  CHECK(call(http::agent::join{"10.0.0.1", false})->status == 200); // ourselves
  CHECK(asked == std::vector<std::string>{"lan join 10.0.0.2:8301",
                                          "wan join 10.0.0.2:8302"});
  failures = {"Failed to join 10.0.0.2: no route"};
  auto refused = call(http::agent::join{"10.0.0.2", false});
  CHECK(refused->status == 500);
  CHECK(*refused->body ==
        "1 error occurred:\n\t* Failed to join 10.0.0.2: no route\n\n");
}

TEST_CASE_FIXTURE(members_fixture, "what `info` shows has every number of "
                                   "Consul's") {
  leadership leads;
  leads.in_term = 7;
  leads.peer_addresses = {"10.0.0.1:8300"};
  raft.readers->raft.set_leadership(leads);
  auto body = *call(http::agent::self{})->body;
  auto shows = [&](const std::string& text) {
    INFO(text);
    CHECK(body.find(text) != std::string::npos);
  };
  shows(R"("last_log_term":"7")");
  shows(R"("latest_configuration":"[{Suffrage:Voter ID: )"
        R"(Address:10.0.0.1:8300}]")");
  for (auto name :
       {"fsm_pending", "last_snapshot_index", "last_snapshot_term",
        "latest_configuration_index", "protocol_version_max",
        "protocol_version_min", "snapshot_version_max", "snapshot_version_min",
        "goroutines", "coordinate_resets", "event_queue", "event_time",
        "intent_queue", "member_time", "query_queue", "query_time"})
    shows("\"" + std::string(name) + "\":\"");
}

TEST_CASE_FIXTURE(members_fixture, "what is told of the host has every field "
                                   "of Consul's") {
  auto body = *call(http::agent::host{})->body;
  for (auto name : {"usedPercent",
                    "active",
                    "wired",
                    "sreclaimable",
                    "committedas",
                    "hugepagesize",
                    "vendorId",
                    "coreId",
                    "mhz",
                    "cacheSize",
                    "flags",
                    "microcode",
                    "bootTime",
                    "procs",
                    "platformFamily",
                    "platformVersion",
                    "virtualizationSystem",
                    "virtualizationRole",
                    "hostid",
                    "fstype",
                    "inodesTotal",
                    "inodesUsedPercent",
                    "CollectionTime",
                    "Errors"}) {
    INFO(name);
    CHECK(body.find("\"" + std::string(name) + "\":") != std::string::npos);
  }
}

TEST_CASE_FIXTURE(members_fixture, "only servers are in the WAN") {
  facts->config.server = false;
  parts->wan = gossip_prober_actor{};
  CHECK(*call(http::agent::members{true})->body == "[]");
  auto refused = call(http::agent::join{"10.0.0.2", true});
  CHECK(refused->status == 500);
  CHECK(*refused->body == "Must be a server to join WAN cluster");
}

TEST_CASE_FIXTURE(members_fixture, "who is made to leave leaves both pools") {
  CHECK(call(http::agent::force_leave{"web", true})->status == 200);
  std::ranges::sort(asked); // the two pools are independent actors
  CHECK(asked == std::vector<std::string>{"lan remove web prune",
                                          "wan remove web.dc1 prune"});
  known = fail(errc::not_found, "who?");
  auto refused = call(http::agent::force_leave{"nobody", false});
  CHECK(refused->status == 500);
  CHECK(*refused->body == "agent: No node found with name 'nobody'");
}

TEST_CASE_FIXTURE(members_fixture, "the keys of all members are counted for "
                                   "each pool") {
  keys.members = 2;
  keys.keys = {{"abc", 2}, {"abd", 1}};
  keys.primary_keys = {{"abc", 2}};
  http::agent::keyring list;
  CHECK(
      *call(list)->body ==
      R"([{"WAN":true,"Datacenter":"dc1","Segment":"",)"
      R"("Keys":{"YWJj":2,"YWJk":1},"PrimaryKeys":{"YWJj":2},"NumNodes":2},)"
      R"({"WAN":false,"Datacenter":"dc1","Segment":"",)"
      R"("Keys":{"YWJj":2,"YWJk":1},"PrimaryKeys":{"YWJj":2},"NumNodes":2}])");
  list.local_only = true;
  CHECK(call(list)->body->find(R"("WAN":true)") == std::string::npos);
  http::agent::keyring change;
  change.verb = http::agent::keyring::verb_of::use;
  CHECK(call(change)->status == 200);
  keys.failures = {{"n2", "no"}};
  auto refused = call(change);
  CHECK(refused->status == 500);
  CHECK(*refused->body == "4 errors occurred:\n"
                          "\t* WAN error: 1/2 nodes reported failure\n"
                          "\t* n2: no\n"
                          "\t* dc1 (LAN) error: 1/2 nodes reported failure\n"
                          "\t* n2: no\n\n");
  facts->config.server = false;
  CHECK(*call(list)->body ==
        "keyring operations must run against a server node");
}

} // namespace members_test
} // namespace praetor::actors
