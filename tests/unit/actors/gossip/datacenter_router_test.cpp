#include "actors/gossip/datacenter_router.hpp"

#include "actors/lookups/servers/server_client.hpp"

#include "tests/unit/actors/portal_world.hpp"
#include "tests/unit/dns/packets.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace datacenter_router_test {

using namespace std::chrono_literals;
using gossip::change;
using gossip::member_status;

gossip::member server_of(const std::string& name, const std::string& dc,
                         const std::string& host = "10.0.0.2") {
  gossip::member one;
  one.name = name;
  one.at = {host, 8302};
  one.tags = gossip::pack_tags({{"dc", dc},
                                {"id", "id-" + name},
                                {"role", "consul"},
                                {"port", "8300"},
                                {"wan_join_port", "8302"}});
  return one;
}

/// A server of dc1 with its way to a server of dc2, which is the base.
struct router_fixture : rpc_server_fixture {
  rpc_carrier carrier;
  std::shared_ptr<shared_state> own = std::make_shared<shared_state>();
  gossip_members pool;
  std::vector<gossip_join> joins;
  std::size_t reached = 1;
  datacenter_router_actor router;

  explicit router_fixture(std::vector<std::string> addresses = {},
                          std::vector<model::known_member> remembered = {},
                          std::size_t reached_at_first = 1)
      : rpc_server_fixture("dc2") {
    carrier.rpc_servers["10.0.0.2:8300"] = caf::actor_cast<caf::actor>(there);
    carrier.rpc_servers["gateway"] = caf::actor_cast<caf::actor>(raft.gate());
    auto parts = std::make_shared<datacenter_router_parts>();
    parts->datacenter = "dc1";
    parts->wan = parts->lan =
        world.stand_in<gossip_prober_actor>([this](caf::event_based_actor*) {
          return caf::message_handler{
              [this](at::join, const gossip_join& wanted) {
                joins.push_back(wanted);
                return gossip_joined{reached, {}};
              },
              [this](at::read) {
                return gossip_members_ptr(
                    std::make_shared<const gossip_members>(pool));
              },
              [](at::subscribe, const gossip_listener_actor&) {}};
        });
    reached = reached_at_first;
    parts->wanted.addresses = std::move(addresses);
    parts->remembered = std::move(remembered);
    parts->readers = own;
    parts->time = &world.time;
    parts->make_way = [this] {
      auto made = std::make_shared<server_client_parts>();
      made->readers = std::make_shared<shared_state>();
      made->time = &world.time;
      made->carrier = &carrier;
      made->leader_wait = 1s;
      return world.spawn(server_client, std::move(made));
    };
    router = world.spawn(datacenter_router, std::move(parts));
    world.settle();
  }

  void news(const char* of, gossip::member who,
            member_status status = member_status::alive) {
    who.status = status;
    if (of == std::string(wan_pool))
      pool.members[who.name] = who;
    auto what =
        status == member_status::alive ? change::joined : change::failed;
    world.tell(router, at::report::value,
               pool_event{of, gossip::member_change{what, who}});
  }
  tests::reply_ptr<remote_reply> call(const std::string& where,
                                      const std::string& method,
                                      const std::string& target,
                                      const std::string& body = {}) {
    remote_request what;
    what.ticket = 5;
    what.node = "web1";
    what.method = method;
    what.target = target;
    what.body = body;
    return world.ask<remote_reply>(router, at::call::value, where, what);
  }
  model::catalog_register web_on(const std::string& node,
                                 const std::string& address) {
    auto made = tests::register_node(node, address);
    made.service.emplace();
    made.service->id = made.service->name = "web";
    return made;
  }
  std::shared_ptr<failover_answer> execute(const model::query_failover& to,
                                           int limit = 0) {
    failover_question asked;
    asked.query.wanted.service = "web";
    asked.query.wanted.failover = to;
    asked.limit = limit;
    auto given = world.ask<failover_answer>(router, at::execute::value, asked);
    REQUIRE(given->value);
    return std::make_shared<failover_answer>(*given->value);
  }
};

TEST_CASE_FIXTURE(router_fixture, "a request goes to a server of the "
                                  "datacenter that it names") {
  CHECK(call("dc2", "GET", "/v1/kv/a?dc=dc2")->value->failure.code ==
        errc::not_found);
  news(wan_pool, server_of("s.dc2", "dc2"));
  auto put = call("dc2", "PUT", "/v1/kv/a?dc=dc2", "1");
  REQUIRE(put->value);
  CHECK(put->value->body == "true");
  CHECK(call("dc2", "GET", "/v1/kv/a?raw&dc=dc2")->value->body == "1");
  CHECK(call("dc3", "GET", "/v1/kv/a?dc=dc3")->value->failure.text ==
        "No path to datacenter");
}

TEST_CASE_FIXTURE(router_fixture, "no path leads to a datacenter whose servers "
                                  "have all failed") {
  news(wan_pool, server_of("s.dc2", "dc2"));
  news(wan_pool, server_of("s.dc2", "dc2"), member_status::failed);
  CHECK(call("dc2", "GET", "/v1/kv/a?dc=dc2")->value->failure.code ==
        errc::not_found);
  CHECK(*own->gossip.datacenters() == std::vector<std::string>{"dc1", "dc2"});
  news(wan_pool, server_of("s.dc2", "dc2"));
  CHECK(call("dc2", "GET", "/v1/kv/a?dc=dc2")->value->status == 404);
}

TEST_CASE_FIXTURE(router_fixture, "a blocking query is held over there, and "
                                  "forgotten when nobody waits for it") {
  news(wan_pool, server_of("s.dc2", "dc2"));
  raft.set_key("a", "1");
  auto waiting = call("dc2", "GET", "/v1/kv/a?dc=dc2&index=1");
  CHECK(waiting->pending());
  raft.set_key("a", "2");
  REQUIRE(waiting->value);
  CHECK(waiting->value->source.index == 2);
  auto left = call("dc2", "GET", "/v1/kv/a?dc=dc2&index=2");
  CHECK(left->pending());
  world.tell(router, at::unwatch::value, std::uint64_t{5});
  CHECK(!left->pending());
  world.tell(router, at::unwatch::value, std::uint64_t{5}); // harmless
}

TEST_CASE_FIXTURE(router_fixture, "an answer for another datacenter has the "
                                  "addresses for outside, if that is wished") {
  news(wan_pool, server_of("s.dc2", "dc2"));
  auto made = web_on("n", "10.0.0.1");
  made.node.tagged_addresses = model::string_map{{"wan", "198.51.100.1"}};
  raft.put(made);
  remote_request what;
  what.ticket = 6;
  what.method = "GET";
  what.target = "/v1/catalog/nodes?dc=dc2";
  auto plain = world.ask<remote_reply>(router, at::call::value,
                                       std::string("dc2"), what);
  CHECK(plain->value->body.find(R"("Address":"10.0.0.1")") !=
        std::string::npos);
  what.shows_wan_addresses = true;
  auto moved = world.ask<remote_reply>(router, at::call::value,
                                       std::string("dc2"), what);
  CHECK(moved->value->body.find(R"("Address":"198.51.100.1")") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(router_fixture, "servers of the own datacenter are taken "
                                  "into the WAN, others and clients are not") {
  news(lan_pool, server_of("s1", "dc1", "10.0.0.9"));
  REQUIRE(joins.size() == 1);
  CHECK(joins[0].addresses == std::vector<std::string>{"10.0.0.9:8302"});
  auto client = server_of("c1", "dc1");
  client.tags = gossip::pack_tags({{"dc", "dc1"}, {"role", "node"}});
  news(lan_pool, client);
  CHECK(joins.size() == 1);
  world.pass(flood_interval);
  CHECK(joins.size() == 2); // for the server, who is not there yet
  news(wan_pool, server_of("s1.dc1", "dc1", "10.0.0.9"));
  world.pass(flood_interval);
  CHECK(joins.size() == 2);
  news(wan_pool, server_of("s1.dc1", "dc1", "10.0.0.9"), member_status::failed);
  world.pass(flood_interval);
  CHECK(joins.size() == 3);
}

TEST_CASE_FIXTURE(router_fixture, "a query goes on in the datacenters that it "
                                  "names, as far as they are known") {
  news(wan_pool, server_of("s.dc2", "dc2"));
  auto other = server_of("s.dc0", "dc0", "10.0.0.3");
  carrier.rpc_servers["10.0.0.3:8300"] = caf::actor_cast<caf::actor>(
      world.stand_in<rpc_server_actor>([](caf::event_based_actor*) {
        return caf::message_handler{
            [](at::execute, const remote_query&) { return remote_entries{}; }};
      }));
  news(wan_pool, other);
  auto found = execute({0, {{"dc9", "dc0", "dc2", "dc0"}}});
  CHECK(found->entries.empty());
  CHECK(found->failovers == 2);
  CHECK(found->datacenter == "dc2");
  raft.put(web_on("n1", "10.1.0.1"));
  raft.put(web_on("n2", "10.1.0.2"));
  found = execute({0, {{"dc0", "dc2"}}}, 1);
  CHECK(found->failovers == 2);
  CHECK(found->datacenter == "dc2");
  REQUIRE(found->entries.size() == 1);
  CHECK(found->entries[0].service->name == "web");
  CHECK(found->entries[0].node->address.starts_with("10.1.0."));
  found = execute({1, {}});
  CHECK(found->failovers == 1);
  CHECK(found->datacenter == "dc0"); // as far away, and first by its name
  CHECK(execute({0, {{"dc9"}}})->failovers == 0);
}

TEST_CASE("datacenters are sorted by the median round trip to their servers") {
  gossip_members pool;
  pool.self = "me.dc1";
  auto add = [&](const std::string& name, const std::string& dc, double x) {
    pool.members[name] = server_of(name, dc);
    gossip::coordinate at;
    at.vector[0] = x;
    pool.coordinates[name] = at;
  };
  add("me.dc1", "dc1", 0);
  add("a.far", "far", 0.001);
  add("b.far", "far", 0.2);
  add("c.far", "far", 0.3);
  add("a.near", "near", 0.1);
  pool.members["a.lost"] = server_of("a.lost", "lost");
  CHECK(datacenters_by_distance(pool, "dc1") ==
        std::vector<std::string>{"near", "far", "lost"});
}

TEST_CASE("the WAN is joined while no other datacenter is reachable") {
  router_fixture fixture({"10.9.9.9:8302"});
  CHECK(fixture.joins.size() == 1);
  router_fixture alone({"10.9.9.9:8302"});
  alone.reached = 0;
  alone.world.tell(alone.router, at::join::value);
  auto before = alone.joins.size();
  alone.world.pass(join_retry_least);
  CHECK(alone.joins.size() == before + 1);
  alone.reached = 1;
  alone.world.pass(2 * join_retry_least);
  CHECK(alone.joins.size() == before + 2);
  alone.news(wan_pool, server_of("a.dc2", "dc2"));
  alone.world.pass(60s);
  CHECK(alone.joins.size() == before + 2);
  alone.news(wan_pool, server_of("a.dc2", "dc2"), member_status::failed);
  alone.world.pass(60s);
  CHECK(alone.joins.size() > before + 2);
}

TEST_CASE("servers that an earlier life knew are asked until one answers") {
  router_fixture fixture({}, {{"s.dc2", "10.9.9.9", 8302}}, 0);
  auto& joins = fixture.joins;
  REQUIRE(joins.size() == 1);
  CHECK(joins[0].remembered ==
        std::vector<model::known_member>{{"s.dc2", "10.9.9.9", 8302}});
  fixture.world.pass(flood_interval);
  CHECK(joins.size() == 2);
  fixture.reached = 1;
  fixture.world.pass(flood_interval);
  CHECK(joins.size() == 3);
  fixture.world.pass(3 * flood_interval);
  CHECK(joins.size() == 3);
}

TEST_CASE("nobody is asked any more when another datacenter was found") {
  router_fixture fixture({}, {{"s.dc2", "10.9.9.9", 8302}}, 0);
  fixture.news(wan_pool, server_of("s.dc2", "dc2"));
  fixture.world.pass(3 * flood_interval);
  CHECK(fixture.joins.size() == 1);
}

class recording_port final : public dns_reply_port {
public:
  void send(std::string bytes) override { replies.push_back(std::move(bytes)); }
  std::vector<std::string> replies;
};

TEST_CASE_FIXTURE(router_fixture, "a name of another datacenter is looked up "
                                  "there, by the rules of here") {
  auto rules = std::make_shared<dns::settings>();
  rules->translate_wan_addrs = true;
  dns_helpers help;
  help.datacenters = router;
  auto here = std::make_shared<shared_state>();
  leadership lead;
  lead.leader_known = true;
  here->raft.set_leadership(lead);
  own = here;
  auto responder =
      world.spawn(dns_responder, std::shared_ptr<const dns::settings>(rules),
                  here, std::uint64_t{1}, help);
  auto ask = [&](const std::string& name) {
    auto port = std::make_shared<recording_port>();
    world.tell(responder, at::received::value,
               dns_question{std::make_shared<const std::string>(
                                dns::make_query(name, dns::type::a)),
                            dns::transport::udp,
                            port,
                            {}});
    REQUIRE(port->replies.size() == 1);
    return dns::read(port->replies[0]);
  };
  auto made = web_on("n", "10.0.0.1");
  made.node.tagged_addresses = model::string_map{{"wan", "198.51.100.1"}};
  raft.put(made);
  CHECK(ask("n.node.dc2.consul").answers.empty()); // who is dc2?
  here->gossip.set_datacenters({"dc1", "dc2"});
  news(wan_pool, server_of("s.dc2", "dc2"));
  CHECK(ask("n.node.dc2.consul").answers ==
        std::vector<std::string>{"n.node.dc2.consul 0 A 198.51.100.1"});
  CHECK(ask("web.service.dc2.consul").answers ==
        std::vector<std::string>{"web.service.dc2.consul 0 A 198.51.100.1"});
  CHECK(ask("other.service.dc2.consul").answers.empty());
}

} // namespace datacenter_router_test
} // namespace praetor::actors
