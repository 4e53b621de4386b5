#include "actors/transport/link_codec.hpp"
#include "protocol/base/bytes.hpp"
#include "tests/unit/actors/link_world.hpp"
#include "tests/unit/actors/raw_client.hpp"

#include <deque>
#include <set>

namespace praetor::actors::io {
namespace link_placement_test {

using tests::by_name;
using tests::settings_of;
using tests::wait_for;

constexpr auto for_servers = caf::atom("raft");

// Each of its three client loops responds with its number and the request.
struct server {
  explicit server(int connections_max = 0) : node(settings(connections_max)) {
    std::vector<placed_actor> placed;
    for (int number = 0; number < 3; ++number) {
      auto serve = [=](pinned<caf::event_based_actor>*) -> caf::behavior {
        return {[=](const std::string& text) {
          return std::to_string(number) + text;
        }};
      };
      auto& where = loops.emplace_back(node.system);
      caf::actor_config config{&where};
      placed.push_back(
          {&where, node.system.spawn_functor<caf::no_spawn_options>(
                       std::true_type{}, config, serve)});
      where.start();
    }
    node.carrier->offer_each(by_name, std::move(placed));
    node.carrier->offer(for_servers, node.system.spawn(tests::echo));
    node.start();
  }
  ~server() { node.carrier->stop(); }

  static link_settings settings(int connections_max) {
    auto made = settings_of("server");
    made.for_servers = {for_servers};
    made.limits.accepted_of_one_max = connections_max;
    return made;
  }

  // Keeps the loop busy until the result is destroyed.
  static std::promise<void> block(loop& busy) {
    std::promise<void> release;
    auto blocked = std::make_shared<std::promise<void>>();
    busy.post([blocked, released = release.get_future().share()] {
      blocked->set_value();
      released.wait();
    });
    wait_for(blocked->get_future());
    return release;
  }

  tests::world_node node;
  std::deque<loop> loops;
};

// Sends its hello together with its first requests.
struct peer {
  peer(server& to, const std::string& id, priority lane = priority::bulk)
      : system(to.node.system), socket(to.node.carrier->ports().front()),
        unread_hello(encode(link_hello{"dc1", "server", 1, lane}).size()) {
    const auto hello = encode(link_hello{"dc1", id, 1, lane});
    output.assign(hello.begin(), hello.end());
  }

  void request(const std::string& text, caf::atom_value name = by_name) {
    const frame_header header{frame_kind::request, ++last_id,
                              static_cast<std::uint64_t>(name)};
    REQUIRE(append_frame(system, output, header, caf::make_message(text)));
  }

  // Empty if the server has closed the connection.
  std::string next_reply() {
    socket.send({output.data(), output.size()});
    output.clear();
    if (unread_hello > 0)
      socket.receive(std::exchange(unread_hello, 0));
    for (;;) {
      const auto head = socket.receive(frame_header_bytes);
      if (head.size() < frame_header_bytes)
        return {};
      const auto kind = decode_header(head)->kind;
      if (kind == frame_kind::ping)
        continue;
      const auto payload = socket.receive(byte_reader(head).u32() +
                                          frame_length_bytes - head.size());
      return read_payload(system, kind, payload)->get_as<std::string>(0);
    }
  }

  std::string ask(const std::string& text, caf::atom_value name = by_name) {
    request(text, name);
    return next_reply();
  }

  caf::actor_system& system;
  tests::raw_client socket;
  std::size_t unread_hello;
  std::vector<char> output;
  std::uint64_t last_id = 0;
};

TEST_CASE("agents use all client loops, and need no turn of the link's own") {
  server site;
  std::deque<peer> agents;
  std::set<std::string> used;
  for (int number = 0; number < 12; ++number)
    used.insert(
        agents.emplace_back(site, "agent-" + std::to_string(number)).ask(""));
  CHECK(used == std::set<std::string>{"0", "1", "2"});
  const auto blocked = server::block(site.node.on);
  for (auto& agent : agents)
    CHECK(agent.ask(" again").ends_with(" again"));
}

TEST_CASE("all connections of a node reach the same actor") {
  server site;
  for (const auto* id : {"one", "two", "three"}) {
    const auto first = peer(site, id).ask("");
    CHECK(first.size() == 1);
    CHECK(peer(site, id).ask("") == first);
    CHECK(peer(site, id, priority::control).ask("") == first);
  }
}

TEST_CASE("requests keep their order while their connection moves") {
  constexpr int many = 2000;
  server site;
  peer agent(site, "agent");
  for (int number = 0; number < many; ++number)
    agent.request(std::to_string(number));
  int in_order = 0;
  while (in_order < many &&
         agent.next_reply().substr(1) == std::to_string(in_order))
    ++in_order;
  CHECK(in_order == many);
}

TEST_CASE("the connections of servers need no turn of a client loop") {
  server site;
  peer heartbeats(site, "other", priority::control);
  peer entries(site, "other");
  REQUIRE(heartbeats.ask("").size() == 1);
  REQUIRE(entries.ask("you", for_servers) == "heard you");
  REQUIRE(entries.ask("").size() == 1);
  std::vector<std::promise<void>> blocked;
  blocked.reserve(site.loops.size());
  for (auto& busy : site.loops)
    blocked.push_back(server::block(busy));
  CHECK(heartbeats.ask("you", for_servers) == "heard you");
  CHECK(entries.ask("you", for_servers) == "heard you");
}

TEST_CASE("a connection counts against its address until it closes") {
  server site(1);
  auto first = std::make_unique<peer>(site, "agent");
  REQUIRE(!first->ask("").empty());
  CHECK(peer(site, "agent").ask("").empty());
  first.reset();
  const auto later = tests::retry([&] {
    auto reply = peer(site, "agent").ask("");
    return reply.empty() ? tests::answer{} : tests::answer{reply, {}};
  });
  CHECK(later.text);
}

TEST_CASE("a frame that is invalid ends a connection after its move") {
  server site;
  peer agent(site, "agent");
  agent.request("first");
  REQUIRE(append_frame(site.node.system, agent.output,
                       {frame_kind::answer, 1, 0}, caf::make_message()));
  agent.socket.send({agent.output.data(), agent.output.size()});
  CHECK(agent.socket.rest());
  CHECK(!peer(site, "agent").ask("").empty());
}

TEST_CASE("stopping closes the connections on all loops") {
  server site;
  peer agent(site, "agent");
  REQUIRE(!agent.ask("").empty());
  site.node.carrier->stop();
  CHECK(agent.socket.rest());
}

} // namespace link_placement_test
} // namespace praetor::actors::io
