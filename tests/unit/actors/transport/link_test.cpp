#include "actors/transport/link.hpp"

#include "actors/messages/remote.hpp"
#include "actors/transport/link_frame.hpp"
#include "protocol/base/errors.hpp"
#include "tests/unit/actors/link_world.hpp"
#include "tests/unit/actors/raw_client.hpp"

#include <deque>

namespace praetor::actors::io {
namespace link_test {

using tests::ask;
using tests::ask_message;
using tests::by_name;
using tests::counter;
using tests::echo_node;
using tests::raw_client;
using tests::settings_of;
using tests::wait_for;
using tests::world_node;

TEST_CASE("a request crosses the link and its answer comes back, both ways") {
  auto one = echo_node("one");
  auto two = echo_node("two");
  for (auto by : {priority::control, priority::bulk}) {
    auto there = one->carrier->reach(two->address(), by_name, by);
    auto back = two->carrier->reach(one->address(), by_name, by);
    for (auto* where : {static_cast<loop*>(nullptr), &one->on}) {
      auto found = wait_for(ask_message(
          one->system, there, caf::make_message(std::string("you")), where));
      CHECK(found.text == "heard you");
    }
    CHECK(wait_for(ask(two->system, back, std::string("me"))).text ==
          "heard me");
  }
}

TEST_CASE("the same triple gives the same handle") {
  world_node one(settings_of("one"));
  auto first = one.carrier->reach("127.0.0.1:1", by_name, priority::control);
  CHECK(first == one.carrier->reach("127.0.0.1:1", by_name, priority::control));
  CHECK(first != one.carrier->reach("127.0.0.1:1", by_name, priority::bulk));
  CHECK(first != one.carrier->reach("127.0.0.1:2", by_name, priority::control));
  CHECK(first !=
        one.carrier->reach("127.0.0.1:1", caf::atom("b"), priority::control));
}

TEST_CASE("errors and unknown names are answered with errors") {
  auto one = echo_node("one");
  auto two = echo_node("two");
  auto there = one->carrier->reach(two->address(), by_name, priority::control);
  auto refused = wait_for(ask(one->system, there, at::check::value));
  CHECK(refused.why == caf::sec::invalid_argument);
  CHECK(caf::to_string(refused.why).find("no such check") != std::string::npos);
  auto nobody = one->carrier->reach(two->address(), caf::atom("nobody"),
                                    priority::control);
  auto unknown = wait_for(ask(one->system, nobody, std::string("hello")));
  CHECK(unknown.why == caf::sec::remote_lookup_failed);
}

TEST_CASE("a name of another machine is looked up") {
  auto one = echo_node("one");
  auto two = echo_node("two");
  auto port = std::to_string(two->carrier->ports().front());
  auto there =
      one->carrier->reach("localhost:" + port, by_name, priority::control);
  // The first attempt uses the first address, which is the IPv4 one.
  CHECK(wait_for(ask(one->system, there, std::string("you"))).text ==
        "heard you");
}

TEST_CASE("a name with an impossible port is out of reach") {
  auto one = echo_node("one");
  for (auto* place : {"localhost:-1", "localhost:+70000"}) {
    auto there = one->carrier->reach(place, by_name, priority::control);
    auto found = wait_for(ask(one->system, there, std::string("you")));
    CHECK_FALSE(found.text);
  }
}

TEST_CASE("messages up to the largest frame cross, larger ones are refused") {
  auto one = echo_node("one");
  auto two = echo_node("two");
  auto there = one->carrier->reach(two->address(), by_name, priority::bulk);
  for (std::size_t size : {std::size_t{100'000}, entry_bytes_max}) {
    std::string text(size, 'x');
    auto found = wait_for(ask(one->system, there, text));
    REQUIRE(found.text);
    CHECK(*found.text == "heard " + text);
  }
  auto refused =
      wait_for(ask(one->system, there, std::string(frame_bytes_max, 'x')));
  CHECK(refused.why == caf::sec::runtime_error);
  // The connection is as good as before.
  CHECK(wait_for(ask(one->system, there, std::string("a"))).text == "heard a");
}

TEST_CASE("what is in no table is refused on the sender's side") {
  auto one = echo_node("one");
  auto two = echo_node("two");
  auto there = one->carrier->reach(two->address(), by_name, priority::control);
  auto refused = wait_for(ask(one->system, there, save_request{}));
  CHECK(refused.why == caf::sec::runtime_error);
  CHECK(one->carrier->counts().refused == 1);
}

TEST_CASE("without a listener a request fails as not connected") {
  std::string address;
  {
    world_node gone(settings_of("gone"));
    address = gone.address();
  }
  auto one = echo_node("one");
  auto there = one->carrier->reach(address, by_name, priority::control);
  auto failed = wait_for(ask(one->system, there, std::string("you")));
  CHECK(failed.why == caf::sec::cannot_connect_to_node);
}

TEST_CASE("requests to a peer that dies fail, and the same handle reaches it "
          "when it is back") {
  auto one = echo_node("one");
  auto got = std::make_shared<counter>();
  auto two = std::make_unique<world_node>(settings_of("two"));
  two->carrier->offer(by_name, two->system.spawn(tests::silent, got));
  two->start();
  auto port = two->carrier->ports().front();
  auto there = one->carrier->reach(two->address(), by_name, priority::control);
  std::vector<std::future<tests::answer>> waiting;
  for (int i = 0; i < 100; ++i)
    waiting.push_back(ask(one->system, there, std::string("you")));
  REQUIRE(got->wait_until(100));
  two.reset();
  for (auto& each : waiting)
    CHECK(wait_for(std::move(each)).why == caf::sec::request_receiver_down);
  two = echo_node("two", port);
  auto found = tests::retry(
      [&] { return wait_for(ask(one->system, there, std::string("you"))); });
  CHECK(found.text == "heard you");
}

TEST_CASE("stopping fails what is under way and what comes after") {
  auto one = echo_node("one");
  auto got = std::make_shared<counter>();
  world_node two(settings_of("two"));
  two.carrier->offer(by_name, two.system.spawn(tests::silent, got));
  two.start();
  auto there = one->carrier->reach(two.address(), by_name, priority::control);
  auto waiting = ask(one->system, there, std::string("you"));
  REQUIRE(got->wait_until(1));
  one->carrier->stop();
  CHECK(wait_for(std::move(waiting)).why == caf::sec::request_receiver_down);
  CHECK(wait_for(ask(one->system, there, std::string("you"))).why ==
        caf::sec::cannot_connect_to_node);
}

TEST_CASE("a lane keeps the order of what it carries") {
  constexpr int many = 20'000;
  auto one = echo_node("one");
  world_node two(settings_of("two"));
  auto in_order = std::make_shared<std::promise<bool>>();
  auto next = std::make_shared<int>(0);
  two.carrier->offer(by_name, two.system.spawn([=]() -> caf::behavior {
    return {[=](std::int32_t number) {
      if (number != (*next)++)
        in_order->set_value(false);
      else if (*next == many)
        in_order->set_value(true);
    }};
  }));
  two.start();
  auto there = one->carrier->reach(two.address(), by_name, priority::control);
  one->system.spawn([=](caf::event_based_actor* self) {
    for (std::int32_t i = 0; i < many; ++i)
      self->send(there, i);
  });
  CHECK(wait_for(in_order->get_future()));
  CHECK(one->carrier->counts().dropped == 0);
}

TEST_CASE("a full queue refuses requests and drops messages") {
  auto settings = settings_of("one");
  settings.limits.bulk_queue_bytes_max = 1000;
  world_node one(settings);
  // Before the start nothing is written.
  auto there = one.carrier->reach("127.0.0.1:1", by_name, priority::bulk);
  caf::anon_send(there, std::string(2000, 'x'));
  auto refused = wait_for(ask(one.system, there, std::string("you")));
  CHECK(refused.why == caf::sec::runtime_error);
  CHECK(is_queue_full(one.system.render(refused.why)));
  caf::anon_send(there, std::string("and more"));
  CHECK(one.carrier->counts().dropped == 1);
}

TEST_CASE("a full queue has a reserve for session renewals") {
  auto settings = settings_of("one");
  settings.limits.bulk_queue_bytes_max = 1000;
  world_node one(settings);
  auto there = one.carrier->reach("127.0.0.1:1", by_name, priority::bulk);
  caf::anon_send(there, std::string(1000, 'x'));
  remote_request request;
  request.target = "/v1/session/renew/id";
  caf::anon_send(there, at::call::value, request);
  caf::anon_send(there, at::renew::value, std::string("id"));
  CHECK(one.carrier->counts().dropped == 0);
  caf::anon_send(there, at::call::value, remote_request());
  CHECK(one.carrier->counts().dropped == 1);
}

link_settings impatient_settings() {
  auto settings = settings_of("one");
  settings.limits.attempt_max = std::chrono::milliseconds(10);
  settings.limits.retry_min = {};
  return settings;
}

TEST_CASE("requests to a busy peer fail, but the connection waits for it") {
  auto settings = impatient_settings();
  settings.limits.connected_attempt_max = std::chrono::hours(1);
  auto one = tests::start_echo(settings);
  std::atomic<int> accepted = 0;
  settings = settings_of("busy");
  settings.on_accept = [&] { ++accepted; };
  world_node busy(settings);
  busy.offer_echo();
  auto there = one->carrier->reach(busy.address(), by_name, priority::bulk);
  auto call = [&] { return wait_for(ask(one->system, there, std::string())); };
  constexpr int requests = 10;
  for (int i = 0; i < requests; ++i)
    CHECK(call().why == caf::sec::cannot_connect_to_node);
  busy.start();
  REQUIRE(tests::retry(call).text);
  CHECK(accepted < requests);
}

TEST_CASE("requests do not shorten the pause after a failed handshake") {
  auto settings = impatient_settings();
  settings.limits.connected_attempt_max = {};
  settings.limits.retry_max = std::chrono::hours(1);
  settings.limits.busy_retry_max = std::chrono::hours(1);
  auto one = tests::start_echo(settings);
  world_node busy(settings_of("busy"));
  auto there = one->carrier->reach(busy.address(), by_name, priority::bulk);
  auto has_dialled = [&] {
    auto why = wait_for(ask(one->system, there, std::string())).why;
    return caf::to_string(why).find("timed out") != std::string::npos;
  };
  for (int attempts = 0; has_dialled(); ++attempts)
    REQUIRE(attempts < 100);
  CHECK_FALSE(has_dialled());
}

TEST_CASE("all peers get pings when a sweep takes several turns") {
  auto settings = settings_of("two");
  settings.limits.ping_interval = std::chrono::milliseconds(50);
  settings.limits.silence_max = std::chrono::hours(1);
  auto two = tests::start_echo(settings);
  auto hello = encode(link_hello{"dc1", "two", 1, priority::control});
  std::deque<raw_client> peers;
  for (int i = 0; i < 150; ++i)
    peers.emplace_back(two->carrier->ports().front()).send(hello);
  auto size = hello.size() + frame_header_bytes;
  for (auto& peer : peers)
    REQUIRE(peer.receive(size).size() == size);
}

TEST_CASE("no more requests wait than may") {
  auto settings = settings_of("one");
  settings.limits.pending_max = 2;
  world_node one(settings);
  one.start();
  auto got = std::make_shared<counter>();
  world_node two(settings_of("two"));
  two.carrier->offer(by_name, two.system.spawn(tests::silent, got));
  two.start();
  auto there = one.carrier->reach(two.address(), by_name, priority::control);
  auto first = ask(one.system, there, std::string("you"));
  auto second = ask(one.system, there, std::string("you"));
  REQUIRE(got->wait_until(2));
  CHECK(wait_for(ask(one.system, there, std::string("you"))).why ==
        caf::sec::runtime_error);
}

TEST_CASE("a node of another cluster is refused, on both sides") {
  auto settings = settings_of("one");
  settings.cluster = "dc2";
  world_node one(settings);
  one.offer_echo();
  one.start();
  auto two = echo_node("two");
  auto there = one.carrier->reach(two->address(), by_name, priority::control);
  CHECK(wait_for(ask(one.system, there, std::string("you"))).why ==
        caf::sec::cannot_connect_to_node);
  auto back = two->carrier->reach(one.address(), by_name, priority::control);
  CHECK(wait_for(ask(two->system, back, std::string("you"))).why ==
        caf::sec::cannot_connect_to_node);
}

TEST_CASE("garbage closes its connection and harms nobody else") {
  auto one = echo_node("one");
  auto two = echo_node("two");
  auto there = one->carrier->reach(two->address(), by_name, priority::control);
  auto port = two->carrier->ports().front();
  auto hello = encode(link_hello{"dc1", "three", 3, priority::control});
  std::vector<std::string> all = {
      "GET / HTTP/1.1\r\n\r\n",
      hello + std::string("\xFF\xFF\xFF\xFF", 4),
      hello + std::string(4, '\0'),
      hello + std::string("\x11\0\0\0\x09", 5) + std::string(16, '\0'),
      // An answer that nobody asked for.
      hello + std::string("\x11\0\0\0\x03", 5) + std::string(16, '\1'),
  };
  for (auto& bytes : all) {
    raw_client stranger(port);
    stranger.send(bytes);
    CHECK(stranger.rest());
    CHECK(wait_for(ask(one->system, there, std::string("you"))).text ==
          "heard you");
  }
}

TEST_CASE("a message that cannot be read is answered and the connection "
          "lives") {
  auto two = echo_node("two");
  raw_client stranger(two->carrier->ports().front());
  auto hello = encode(link_hello{"dc1", "three", 3, priority::control});
  std::vector<char> frame(frame_header_bytes);
  for (char c : std::string_view("\0\0\x0c@<>+@message", 15))
    frame.push_back(c);
  put_header(frame, 0,
             {frame_kind::request, 7, static_cast<std::uint64_t>(by_name)});
  std::string bytes(frame.begin(), frame.end());
  stranger.send(hello + bytes + bytes);
  stranger.receive(
      encode(link_hello{"dc1", "two", 1, priority::control}).size());
  for (int i = 0; i < 2; ++i) {
    auto head = stranger.receive(frame_header_bytes);
    REQUIRE(head.size() == frame_header_bytes);
    auto found = decode_header(head);
    REQUIRE(found);
    CHECK(found->kind == frame_kind::failure);
    CHECK(found->id == 7);
    auto left = static_cast<unsigned char>(head[0]) +
                256u * static_cast<unsigned char>(head[1]) -
                (frame_header_bytes - frame_length_bytes);
    CHECK(stranger.receive(left).size() == left);
  }
}

TEST_CASE("who does not say hello in time is closed") {
  auto settings = settings_of("two");
  settings.limits.handshake_max = std::chrono::milliseconds(10);
  settings.limits.ping_interval = std::chrono::milliseconds(20);
  world_node two(settings);
  two.start();
  raw_client stranger(two.carrier->ports().front());
  stranger.send("praetor\n");
  auto rest = stranger.rest();
  REQUIRE(rest);
  CHECK(rest->empty());
}

TEST_CASE("a peer that falls silent is lost, one that pings is not") {
  auto settings = settings_of("two");
  settings.limits.ping_interval = std::chrono::milliseconds(20);
  settings.limits.silence_max = std::chrono::milliseconds(100);
  world_node two(settings);
  two.start();
  raw_client stranger(two.carrier->ports().front());
  stranger.send(encode(link_hello{"dc1", "three", 3, priority::control}));
  auto rest = stranger.rest();
  REQUIRE(rest);
  // Its hello and some pings.
  CHECK(rest->size() > 2 * frame_header_bytes);
}

TEST_CASE("a connection without messages sends fewer pings") {
  auto settings = settings_of("two");
  settings.limits.ping_interval = std::chrono::milliseconds(40);
  auto two = tests::start_echo(settings);
  raw_client peer(two->carrier->ports().front());
  auto hello = encode(link_hello{"dc1", "two", 1, priority::bulk});
  const auto start = std::chrono::steady_clock::now();
  peer.send(hello);
  constexpr int pings = 8; // after the echo request
  auto size = hello.size() + ((1 + pings) * frame_header_bytes);
  REQUIRE(peer.receive(size).size() == size);
  CHECK(std::chrono::steady_clock::now() - start >=
        pings * settings.limits.ping_interval * 7 / 4);
}

TEST_CASE("a resting peer gets one ping, and is lost if it stays silent") {
  auto settings = settings_of("two");
  settings.limits.ping_interval = std::chrono::milliseconds(20);
  settings.limits.silence_max = std::chrono::seconds(1);
  auto two = tests::start_echo(settings);
  raw_client peer(two->carrier->ports().front());
  auto hello = encode(link_hello{"dc1", "two", 1, priority::bulk});
  std::vector<char> ping(frame_header_bytes);
  put_header(ping, 0, {frame_kind::ping, 0, std::uint64_t(ping_kind::rest)});
  const std::string rest(ping.begin(), ping.end());
  peer.send(hello);
  peer.receive(hello.size() + frame_header_bytes); // the echo request
  peer.send(rest);
  auto received = peer.rest();
  REQUIRE(received);
  CHECK(received->find(rest) == received->size() - rest.size());
}

TEST_CASE("our own address is the local actor") {
  world_node one(settings_of("one"));
  auto settings = settings_of("two");
  settings.own_addresses = {"10.1.2.3:8300"};
  world_node two(settings);
  auto own = two.system.spawn(tests::echo);
  two.carrier->offer(by_name, own);
  CHECK(two.carrier->reach("10.1.2.3:8300", by_name, priority::control) == own);
}

TEST_CASE("no more connections are accepted than may be open") {
  auto settings = settings_of("two");
  SUBCASE("of all") {
    settings.limits.accepted_max = 1;
  }
  SUBCASE("of one address") {
    settings.limits.accepted_of_one_max = 1;
  }
  world_node two(settings);
  two.start();
  auto hello = encode(link_hello{"dc1", "three", 3, priority::control});
  raw_client first(two.carrier->ports().front());
  first.send(hello);
  CHECK(!first.receive(8).empty());
  raw_client second(two.carrier->ports().front());
  second.send(hello);
  auto rest = second.rest();
  REQUIRE(rest);
  CHECK(rest->empty());
}

} // namespace link_test
} // namespace praetor::actors::io
