#include "actors/net/dns_exchange.hpp"

#include "tests/unit/actors/name_server.hpp"
#include "tests/unit/actors/probe_loop.hpp"

namespace dns_exchange_test {

using namespace praetor;
using namespace praetor::tests;
using namespace std::chrono_literals;
using dns::transport;
using texts = std::vector<std::string>;

std::string query() {
  return dns::make_query("www.example.com", dns::type::a);
}

struct answered {
  std::string reply;
  std::string failure;
};

answered ask(probe_loop& loop, const texts& servers,
             io::dns_exchange_options with = {}) {
  auto list = std::make_shared<io::socket_addresses>();
  for (auto& text : servers)
    REQUIRE(io::read_server_address(text, list->emplace_back()));
  with.servers = list;
  if (with.timeout == span{})
    with.timeout = 5s;
  std::optional<answered> out;
  std::make_shared<io::dns_exchange>(
      loop.get(), with, query(),
      [&](std::string reply, std::string failure) {
        CHECK_FALSE(out);
        out = answered{std::move(reply), std::move(failure)};
      })
      ->start();
  CHECK_FALSE(out);
  loop.run_until([&] { return out.has_value(); });
  return out.value_or(answered{});
}

std::string truncated(std::string reply) {
  reply[2] = static_cast<char>(reply[2] | 0x02);
  return reply;
}

TEST_CASE("a reply comes with the id of the query, which the server never "
          "sees") {
  probe_loop loop;
  std::set<unsigned> seen;
  name_server server(loop.get(), [&](const std::string& asked, transport) {
    seen.insert(dns::id_of(asked));
    return texts{dns_reply(asked, 0, {"10.0.0.1"})};
  });
  for (int i = 0; i < 8; ++i)
    CHECK(ask(loop, {server.address()}).reply ==
          dns_reply(query(), 0, {"10.0.0.1"}));
  CHECK(seen.size() > 4); // each has an id of its own
}

TEST_CASE("a reply to another question is passed over, whatever its id") {
  probe_loop loop;
  name_server server(loop.get(), [](const std::string& asked, transport) {
    auto other = dns::make_query("www.example.net", dns::type::a);
    dns::set_id(other, dns::id_of(asked));
    auto old = asked;
    dns::set_id(old, static_cast<std::uint16_t>(dns::id_of(asked) + 1));
    return texts{dns_reply(other, 0, {"6.6.6.6"}),
                 dns_reply(old, 0, {"6.6.6.6"}), "x",
                 dns_reply(asked, 0, {"10.0.0.1"})};
  });
  CHECK(ask(loop, {server.address()}).reply ==
        dns_reply(query(), 0, {"10.0.0.1"}));
}

TEST_CASE("servers are asked in turn until one settles the query") {
  probe_loop loop;
  name_server broken(loop.get(), [](const std::string& asked, transport) {
    return texts{dns_reply(asked, 2)};
  });
  name_server silent(loop.get(),
                     [](const std::string&, transport) { return texts{}; });
  name_server good(loop.get(), [](const std::string& asked, transport) {
    return texts{dns_reply(asked, 3)};
  });
  for (auto via : {transport::udp, transport::tcp}) {
    io::dns_exchange_options with;
    with.via = via;
    with.timeout = 500ms; // also limits the servers that respond
    CHECK(ask(loop, {broken.address(), silent.address(), good.address()}, with)
              .reply == dns_reply(query(), 3));
    with.timeout = 50ms;
    with.rounds = 2;
    broken.asked.clear();
    auto none = ask(loop, {broken.address(), silent.address()}, with);
    CHECK(none.reply.empty());
    CHECK(none.failure == "i/o timeout");
    CHECK(broken.asked.size() == 2);
  }
  CHECK(ask(loop, {broken.address()}).failure == "server misbehaving");
  CHECK(ask(loop, {}).reply.empty());
}

TEST_CASE("a truncated reply is fetched again by TCP") {
  probe_loop loop;
  texts whole(20, "10.0.0.1");
  name_server server(loop.get(), [&](const std::string& asked, transport via) {
    return via == transport::tcp
               ? texts{dns_reply(asked, 0, whole)}
               : texts{truncated(dns_reply(asked, 0, {"10.0.0.1"}))};
  });
  CHECK(ask(loop, {server.address()}).reply == dns_reply(query(), 0, whole));
  // The client could not take the whole.
  io::dns_exchange_options with;
  with.reply_bytes_max = 100;
  CHECK(ask(loop, {server.address()}, with).reply ==
        truncated(dns_reply(query(), 0, {"10.0.0.1"})));
}

TEST_CASE("a truncated reply counts when TCP fails") {
  probe_loop loop;
  name_server server(loop.get(), [](const std::string& asked, transport via) {
    return via == transport::tcp ? texts{}
                                 : texts{truncated(dns_reply(asked, 0))};
  });
  io::dns_exchange_options with;
  with.timeout = 500ms; // also limits the UDP response
  CHECK(ask(loop, {server.address()}, with).reply ==
        truncated(dns_reply(query(), 0)));
}

TEST_CASE("an exchange may be cancelled at any time") {
  probe_loop loop;
  name_server server(loop.get(),
                     [](const std::string&, transport) { return texts{}; });
  auto list = std::make_shared<io::socket_addresses>(1);
  REQUIRE(io::read_server_address(server.address(), list->front()));
  for (auto via : {transport::udp, transport::tcp})
    for (int turns = 0; turns < 4; ++turns) {
      auto one = std::make_shared<io::dns_exchange>(
          loop.get(), io::dns_exchange_options{list, 5s, 1, via}, query(),
          [](const std::string&, const std::string&) {
            FAIL("it was cancelled");
          });
      if (turns > 0)
        one->start();
      for (int i = 1; i < turns; ++i)
        uv_run(loop.get(), UV_RUN_NOWAIT);
      one->cancel();
      one->cancel();
    }
}

TEST_CASE("addresses of servers are written in four ways") {
  sockaddr_storage out{};
  for (auto good : {"10.0.0.1", "10.0.0.1:5353", "::1", "[::1]", "[::1]:5353"})
    CHECK(io::read_server_address(good, out));
  for (auto bad : {"", "ns.example.com", "10.0.0.1:", "10.0.0.1:0",
                   "10.0.0.1:x", "[::1", "10.0.0.1:70000"})
    CHECK_FALSE(io::read_server_address(bad, out));
}

} // namespace dns_exchange_test
