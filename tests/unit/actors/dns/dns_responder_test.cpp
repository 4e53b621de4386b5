#include "actors/dns/dns_responder.hpp"

#include "dns/recursion.hpp"
#include "tests/support/stand_ins.hpp"
#include "tests/unit/dns/packets.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace dns_responder_test {

class recording_port final : public dns_reply_port {
public:
  void send(std::string bytes) override { replies.push_back(std::move(bytes)); }
  std::vector<std::string> replies;
};

/// Recursors that answer when the test says so.
struct recorded_recursors final : dns_recursors {
  struct asked {
    std::string packet;
    std::function<void(std::string)> done;
  };
  void ask(std::string packet, dns::transport,
           std::function<void(std::string)> done) override {
    open.push_back({std::move(packet), std::move(done)});
  }
  std::vector<asked> open;
};

struct responder_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  std::shared_ptr<recording_port> port = std::make_shared<recording_port>();
  std::shared_ptr<recorded_recursors> recursors =
      std::make_shared<recorded_recursors>();
  dns_responder_actor responder = world.spawn(
      dns_responder,
      std::shared_ptr<const dns::settings>(std::make_shared<dns::settings>()),
      raft.readers, std::uint64_t{1}, dns_helpers{recursors, {}, {}});

  void send(std::string packet) {
    world.tell(
        responder, at::received::value,
        dns_question{std::make_shared<const std::string>(std::move(packet)),
                     dns::transport::udp, port});
  }
  dns::read_reply ask(const std::string& name, unsigned type = dns::type::a) {
    port->replies.clear();
    send(dns::make_query(name, type));
    REQUIRE(port->replies.size() == 1);
    return dns::read(port->replies[0]);
  }
  static model::catalog_register web_on(const std::string& node,
                                        const std::string& address) {
    auto made = tests::register_node(node, address);
    made.service.emplace();
    made.service->id = made.service->name = "web";
    return made;
  }
  using texts = std::vector<std::string>;
};

TEST_CASE_FIXTURE(responder_fixture, "a service is answered from the newest "
                                     "state") {
  CHECK(ask("web.service.consul").answers.empty());
  raft.put(web_on("n", "10.0.0.1"));
  CHECK(ask("web.service.consul").answers ==
        texts{"web.service.consul 0 A 10.0.0.1"});
  auto gone = model::catalog_deregister{"n", "web", ""};
  raft.put(gone);
  CHECK(ask("web.service.consul").answers.empty());
}

TEST_CASE_FIXTURE(responder_fixture, "what is kept of a service follows its "
                                     "node's address and its checks") {
  raft.put(web_on("n", "10.0.0.1"));
  ask("web.service.consul");
  raft.put(tests::register_node("n", "10.0.0.2"));
  CHECK(ask("web.service.consul").answers ==
        texts{"web.service.consul 0 A 10.0.0.2"});
  auto failing = tests::register_node("n", "10.0.0.2");
  auto& check = failing.checks.emplace_back();
  check.id = check.name = "alive";
  check.status = model::check_status::critical;
  raft.put(failing);
  CHECK(ask("web.service.consul").answers.empty());
}

TEST_CASE_FIXTURE(responder_fixture, "other services do not disturb what is "
                                     "kept") {
  raft.put(web_on("n", "10.0.0.1"));
  ask("web.service.consul");
  auto other = web_on("m", "10.0.0.9");
  other.service->id = other.service->name = "api";
  raft.put(other);
  CHECK(ask("web.service.consul").answers.size() == 1);
  CHECK(ask("api.service.consul").answers ==
        texts{"api.service.consul 0 A 10.0.0.9"});
}

TEST_CASE_FIXTURE(responder_fixture, "nodes and reverse lookups are answered") {
  raft.put(web_on("n", "10.0.0.1"));
  CHECK(ask("n.node.consul").answers == texts{"n.node.consul 0 A 10.0.0.1"});
  CHECK(ask("1.0.0.10.in-addr.arpa", dns::type::ptr).answers.size() == 1);
}

TEST_CASE_FIXTURE(responder_fixture, "the names above nodes and queries with "
                                     "dots follow the state") {
  constexpr auto name_error = static_cast<unsigned>(dns::rcode::name_error);
  CHECK(ask("eu.node.consul").code == name_error);
  CHECK(ask("eu.query.consul").code == name_error);
  raft.put(web_on("n.EU", "10.0.0.1"));
  model::query_put command;
  command.query.id = tests::uuid_of('1');
  command.query.name = "web.eu";
  command.query.wanted.service = "web";
  raft.put(command);
  CHECK(ask("eu.node.consul").code == 0);
  CHECK(ask("eu.query.consul").code == 0);
  CHECK(ask("u.node.consul").code == name_error);
}

TEST_CASE_FIXTURE(responder_fixture, "a prepared query is executed, with its "
                                     "own time to live") {
  CHECK(ask("some.query.consul").code ==
        static_cast<unsigned>(dns::rcode::name_error));
  raft.put(web_on("n", "10.0.0.1"));
  model::query_put made;
  made.query.id = tests::uuid_of('1');
  made.query.name = "some";
  made.query.wanted.service = "web";
  made.query.dns_ttl = "7s";
  raft.put(made);
  CHECK(ask("Some.query.consul").answers ==
        texts{"Some.query.consul 7 A 10.0.0.1"});
  CHECK(ask("some.query.dc1.consul").answers.size() == 1);
  made.query.wanted.tags = texts{"!no", "yes"};
  raft.put(made);
  CHECK(ask("some.query.consul").code ==
        static_cast<unsigned>(dns::rcode::name_error));
}

TEST_CASE_FIXTURE(
    responder_fixture,
    "the order of a prepared query follows the coordinates and the instances") {
  auto place = [&](const std::string& node, double position) {
    raft.put(model::coordinate_update{{{node, "", {.vector = {position}}}}});
  };
  auto order = [&] {
    std::string digits;
    for (auto& record : ask("near.query.consul").answers)
      digits += record.back();
    return digits;
  };
  for (int i = 1; i <= 5; ++i)
    raft.put(web_on("n" + std::to_string(i), "10.0.0." + std::to_string(i)));
  model::query_put put;
  put.query.id = tests::uuid_of('1');
  put.query.name = "near";
  put.query.wanted = {.service = "Web", .near = "n4"};
  raft.put(put);
  CHECK(order().starts_with('4'));
  for (int i = 1; i <= 4; ++i)
    place("n" + std::to_string(i), i);
  CHECK(order() == "432");
  place("n1", 4.1);
  CHECK(order() == "413");
  raft.put(model::catalog_deregister{"n1", "web", ""});
  CHECK(order() == "432");
}

TEST_CASE_FIXTURE(
    responder_fixture,
    "a change replaces one entry of a cached list, and spares a list in use") {
  storage::state state;
  auto put = [&](int node, const std::string& address) {
    model::change_set changes;
    storage::apply(state, state.applied + 1,
                   web_on("n" + std::to_string(node), address), changes, {1});
  };
  for (int i = 0; i < 20; ++i)
    put(i, "10.0.0.1");
  dns_memory memory(raft.readers, [] { return 1u; });
  const auto* buffer = memory.instances(state, "web")->data();
  auto older = state;
  put(0, "10.0.0.2");
  auto in_use = memory.instances(state, "web");
  CHECK(in_use->data() == buffer);
  put(0, "10.0.0.3");
  CHECK(memory.instances(state, "web")->front().node->address == "10.0.0.3");
  CHECK(in_use->front().node->address == "10.0.0.2");
  CHECK(memory.instances(older, "web")->front().node->address == "10.0.0.1");
}

TEST_CASE_FIXTURE(responder_fixture, "a template that cannot be looked up is a "
                                     "failure of ours") {
  model::query_put made;
  made.query.id = "f47dd2aa-038f-ca37-1304-e876980b565b";
  made.query.name = "geo-";
  made.query.pattern.type = model::template_by_prefix;
  made.query.wanted.service = "web";
  raft.put(made);
  CHECK(ask(made.query.id + ".query.consul").code ==
        static_cast<unsigned>(dns::rcode::server_failure));
}

TEST_CASE_FIXTURE(responder_fixture, "names of others are left to recursors, "
                                     "and their silence is a failure") {
  auto rules = std::make_shared<dns::settings>();
  rules->has_recursors = true;
  world.tell(responder, at::reload::value,
             std::shared_ptr<const dns::settings>(rules));
  send(dns::make_query("www.example.com", dns::type::a));
  REQUIRE(recursors->open.size() == 1);
  CHECK(port->replies.empty());
  recursors->open[0].done("their bytes");
  CHECK(port->replies == std::vector<std::string>{"their bytes"});
  port->replies.clear();
  send(dns::make_query("www.example.com", dns::type::a));
  recursors->open[1].done("");
  REQUIRE(port->replies.size() == 1);
  CHECK(dns::read(port->replies[0]).code ==
        static_cast<unsigned>(dns::rcode::server_failure));
}

TEST_CASE_FIXTURE(responder_fixture, "an instance at a host name is followed "
                                     "by a recursor") {
  auto rules = std::make_shared<dns::settings>();
  rules->has_recursors = true;
  world.tell(responder, at::reload::value,
             std::shared_ptr<const dns::settings>(rules));
  raft.put(web_on("n", "www.example.com"));
  send(dns::make_query("web.service.consul", dns::type::a));
  REQUIRE(recursors->open.size() == 1);
  auto reply = recursors->open[0].packet;
  reply[2] = '\x81';
  reply[3] = '\x80';
  reply[7] = 1; // one answer: its name, A, IN, 300 s, 4 bytes
  reply += std::string("\xc0\x0c\0\1\0\1\0\0\1\x2c\0\4\x0a\1\2\3", 16);
  recursors->open[0].done(reply);
  REQUIRE(port->replies.size() == 1);
  CHECK(dns::read(port->replies[0]).answers ==
        texts{"web.service.consul 0 CNAME www.example.com",
              "www.example.com 300 A 10.1.2.3"});
}

TEST_CASE_FIXTURE(responder_fixture, "nonsense is dropped or refused, never "
                                     "answered twice") {
  for (auto packet : {"", "x", "\xff\xff\xff\xff", "twelve bytes!"}) {
    port->replies.clear();
    send(packet);
    CHECK(port->replies.size() <= 1);
  }
  CHECK(ask("n.node.consul").id == 0x1234);
}

TEST_CASE_FIXTURE(responder_fixture, "a flood of names nobody registered is "
                                     "not kept") {
  dns_memory memory(raft.readers, [] { return 1u; });
  dns_view before(memory, memory.newest());
  for (int i = 0; i < 10'000; ++i)
    CHECK(before.service("x" + std::to_string(i)) == nullptr);
  raft.put(web_on("n", "10.0.0.1"));
  dns_view after(memory, memory.newest());
  auto first = after.service("web");
  REQUIRE(first);
  CHECK(after.service("web") == first);
}

TEST_CASE_FIXTURE(responder_fixture, "the instances of deregistered services "
                                     "are released, and others stay cached") {
  dns_memory memory(raft.readers, [] { return 1u; });
  auto look_up = [&](const std::string& name) {
    return dns_view(memory, memory.newest()).service(name);
  };
  raft.put(web_on("n", "10.0.0.1"));
  auto web = look_up("web");
  std::vector<std::weak_ptr<const dns::service_entries>> jobs;
  for (int i = 0; i < 500; ++i) {
    auto job = web_on("batch", "10.0.0.2");
    job.service->name = "job" + std::to_string(i);
    raft.put(job);
    jobs.push_back(look_up(job.service->name));
    REQUIRE_FALSE(jobs.back().expired());
    raft.put(model::catalog_deregister{.node = "batch"});
  }
  CHECK(std::ranges::count_if(jobs, [](auto& job) { return !job.expired(); }) <
        50);
  CHECK(look_up("web") == web);
}

TEST_CASE_FIXTURE(responder_fixture, "a question sees one state, whatever "
                                     "changes while it is answered") {
  raft.put(web_on("n", "10.0.0.1"));
  dns_memory memory(raft.readers, [] { return 1u; });
  dns_view view(memory, memory.newest());
  // Enough changes that nobody else holds the state of the question.
  for (int i = 0; i < 10; ++i)
    raft.put(web_on("m" + std::to_string(i), "10.0.0.2"));
  REQUIRE(view.service("web"));
  CHECK(view.service("web")->size() == 1);
  CHECK(view.node("m0") == nullptr);
  CHECK(view.nodes_at("10.0.0.2").empty());
  CHECK(dns_view(memory, memory.newest()).service("web")->size() == 11);
}

// What a reader finds in a state is borrowed from whoever holds it, so a
// temporary holder may not be looked into.
template <class Holder>
concept looked_into = requires(Holder&& one) {
  *std::forward<Holder>(one);
};
static_assert(looked_into<held_state&> && !looked_into<held_state>);

TEST_CASE_FIXTURE(responder_fixture, "a leader that was known once is enough "
                                     "to answer") {
  auto readers = std::make_shared<shared_state>();
  dns_memory memory(readers, [] { return 1u; });
  dns_view view(memory, memory.newest());
  CHECK_FALSE(view.has_leader());
  // Nobody asked while the leader was there: it counts all the same.
  readers->raft.set_leadership({.leader_known = true});
  readers->raft.set_leadership({});
  CHECK(view.has_leader());
}

/// A server that follows: nothing tells it that its state is the newest.
struct follower_fixture : responder_fixture {
  tests::session_log asked;
  std::shared_ptr<dns_freshness> freshness = std::make_shared<dns_freshness>();

  explicit follower_fixture(bool has_caught_up = true) {
    raft.put(web_on("n", "10.0.0.1"));
    raft.readers->raft.set_leadership({.leader_known = true, .leader = "b"});
    raft.readers->raft.set_lease(std::nullopt, {});
    raft.readers->raft.set_last_contact(world.time.now());
    if (has_caught_up)
      raft.readers->raft.set_caught_up();
    spawn({});
  }
  void spawn(const cluster_client_actor& servers) {
    dns_helpers help;
    help.servers = servers;
    help.cluster = tests::record_sessions(world, asked, raft.handle);
    help.time = &world.time;
    help.freshness = freshness;
    responder =
        world.spawn(dns_responder, std::make_shared<const dns::settings>(),
                    raft.readers, std::uint64_t{1}, help);
  }
};

TEST_CASE_FIXTURE(follower_fixture, "a follower answers from its own state "
                                    "unless that may be stale") {
  CHECK(ask("web.service.consul").answers.size() == 1);
  CHECK(asked.reads.empty());
  freshness->allow_stale = false;
  CHECK(ask("web.service.consul").answers.size() == 1);
  CHECK(asked.reads == std::vector{read_mode::lease});
  // Who leads knows that it does.
  raft.readers->raft.set_lease(instant::max(), {});
  CHECK(ask("web.service.consul").answers.size() == 1);
  CHECK(asked.reads.size() == 1);
}

TEST_CASE("a server that has just joined asks the leader first") {
  follower_fixture joined(false);
  CHECK(joined.ask("web.service.consul").answers.size() == 1);
  CHECK(joined.asked.reads == std::vector{read_mode::lease});
}

TEST_CASE_FIXTURE(follower_fixture, "a name that spells an address needs no "
                                    "leader") {
  freshness->allow_stale = false;
  asked.read_failure = fail(errc::no_leader, "No cluster leader");
  CHECK(ask("7f000001.addr.consul").answers.size() == 1);
  CHECK(asked.reads.empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a reload changes how old the state may "
                                    "be") {
  world.tell(responder, at::reload::value,
             std::make_shared<const dns_freshness>(
                 dns_freshness{.allow_stale = false}));
  ask("web.service.consul");
  CHECK(asked.reads == std::vector{read_mode::lease});
}

TEST_CASE_FIXTURE(follower_fixture, "a follower that has not heard of its "
                                    "leader for max_stale asks for it") {
  freshness->max_stale = std::chrono::seconds(5);
  world.pass(std::chrono::seconds(5));
  ask("web.service.consul");
  CHECK(asked.reads.empty());
  world.pass(std::chrono::seconds(1));
  CHECK(ask("web.service.consul").answers.size() == 1);
  CHECK(asked.reads.size() == 1);
  asked.read_failure = fail(errc::no_leader, "No cluster leader");
  CHECK(ask("web.service.consul").code ==
        static_cast<unsigned>(dns::rcode::server_failure));
}

/// An agent without a state, and what its servers say.
struct agent_fixture : follower_fixture {
  std::string reply;

  agent_fixture() {
    spawn(world.stand_in<cluster_client_actor>([this](caf::event_based_actor*) {
      return caf::message_handler{[this](at::resolve, const remote_question&) {
        return remote_packet{reply};
      }};
    }));
  }
  std::string reply_of_server() const {
    return dns::server_failure(dns::make_query("web.service.consul", 1), true);
  }
};

TEST_CASE_FIXTURE(agent_fixture, "an agent leaves it to its servers which "
                                 "datacenters there are") {
  reply = reply_of_server();
  CHECK(ask("west1.node.dc2.consul").code ==
        static_cast<unsigned>(dns::rcode::server_failure));
}

TEST_CASE_FIXTURE(agent_fixture, "an agent that reaches no server says so") {
  auto is_failure = [&] {
    return ask("web.service.consul").code ==
           static_cast<unsigned>(dns::rcode::server_failure);
  };
  reply = reply_of_server();
  reply[3] = 0; // no error
  CHECK_FALSE(is_failure());
  reply.clear();
  CHECK(is_failure());
}

TEST_CASE_FIXTURE(agent_fixture, "an agent that wants fresh answers lets its "
                                 "server catch up first") {
  reply = reply_of_server();
  ask("web.service.consul");
  CHECK(asked.reads.empty());
  freshness->allow_stale = false;
  ask("web.service.consul");
  CHECK(asked.reads.size() == 1);
  freshness->use_cache = true; // which implies allow_stale
  ask("web.service.consul");
  CHECK(asked.reads.size() == 1);
}

} // namespace dns_responder_test
} // namespace praetor::actors
