#include "http/grpc_connection.hpp"

#include "tests/support/grpc_client.hpp"

#include <doctest/doctest.h>

namespace grpc_connection_test {

using namespace praetor::http;
using kind = grpc_connection::event::kind;

struct pair_of_ends {
  praetor::tests::grpc_client client;
  grpc_connection server;

  std::vector<grpc_connection::event> deliver() {
    auto events = server.receive(client.take_output());
    REQUIRE(events);
    return *events;
  }
  std::vector<std::string> answers() {
    return client.receive(server.take_output());
  }
};

TEST_CASE_FIXTURE(pair_of_ends, "a call has a path, metadata and messages") {
  auto id = client.open("/a.B/C", {{"x-consul-token", "secret"}});
  client.send("one");
  client.send("");
  auto events = deliver();
  REQUIRE(events.size() == 3);
  CHECK(events[0].what == kind::opened);
  CHECK(events[0].call == id);
  CHECK(events[0].bytes == "/a.B/C");
  CHECK(events[0].metadata.at("x-consul-token") == "secret");
  CHECK(events[1].what == kind::message);
  CHECK(events[1].bytes == "one");
  CHECK(events[2].bytes.empty());
}

TEST_CASE_FIXTURE(pair_of_ends, "messages go both ways until a call is ended, "
                                "and the client is told why") {
  auto id = client.open("/a.B/C");
  client.send("one");
  deliver();
  server.send(id, "first");
  CHECK(answers() == std::vector<std::string>{"first"});
  server.send(id, "second");
  server.finish(id, grpc_code::not_found, "no \"web\": 100 %\n");
  server.send(id, "too late");
  CHECK(answers() == std::vector<std::string>{"second"});
  CHECK(client.told["grpc-status"] == "5");
  CHECK(client.told["grpc-message"] == "no \"web\": 100 %25%0A");
}

TEST_CASE_FIXTURE(pair_of_ends, "a message may arrive in any pieces") {
  client.open("/a.B/C");
  client.send(std::string(100'000, 'x'));
  std::vector<std::string> got;
  // The client waits for room in between.
  for (auto bytes = client.take_output(); !bytes.empty();
       bytes = client.take_output()) {
    for (std::size_t at = 0; at < bytes.size(); at += 777) {
      auto events = server.receive(bytes.substr(at, 777));
      REQUIRE(events);
      for (auto& one : *events)
        if (one.what == kind::message)
          got.push_back(one.bytes);
    }
    answers();
  }
  REQUIRE(got.size() == 1);
  CHECK(got[0] == std::string(100'000, 'x'));
}

TEST_CASE_FIXTURE(pair_of_ends, "a message beyond the limit ends its call") {
  client.open("/a.B/C");
  client.send("x", grpc_message_bytes_max + 1);
  CHECK(deliver().size() == 1);
  answers();
  CHECK(client.told["grpc-status"] == "8");
  CHECK(client.told["grpc-message"] ==
        "the gRPC message exceeds the limit of 4194304 bytes");
}

TEST_CASE_FIXTURE(pair_of_ends, "too much metadata ends its call alone") {
  client.open("/a.B/C", {{"x-consul-token", std::string(20'000, 'x')}});
  for (auto& one : deliver())
    CHECK(one.what == kind::ended);
  answers();
  client.open("/a.B/D");
  REQUIRE(!deliver().empty());
}

TEST_CASE_FIXTURE(pair_of_ends, "a client that has said all is told so") {
  auto id = client.open("/a.B/C");
  client.finish();
  auto events = deliver();
  REQUIRE(events.size() == 2);
  CHECK(events[1].what == kind::ended);
  server.finish(id, grpc_code::ok, "");
  answers();
  CHECK(client.told["grpc-status"] == "0");
}

TEST_CASE("what is not HTTP/2 is refused") {
  grpc_connection server;
  auto events = server.receive("GET / HTTP/1.1\r\nHost: agent\r\n\r\n");
  CHECK(!events);
}

} // namespace grpc_connection_test
