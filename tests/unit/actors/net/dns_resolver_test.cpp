#include "actors/net/dns_resolver.hpp"

#include "actors/net/sockets.hpp"
#include "actors/probes/tcp_probe.hpp"
#include "tests/unit/actors/name_server.hpp"
#include "tests/unit/actors/probe_loop.hpp"

#include <cstdio>
#include <fstream>
#include <unistd.h>

namespace dns_resolver_test {

using namespace praetor;
using namespace praetor::tests;
using namespace std::chrono_literals;
using dns::transport;
using texts = std::vector<std::string>;

/// A file of its own for as long as it lives.
struct own_file {
  explicit own_file(const std::string& text) {
    char name[] = "/tmp/praetor-resolver-XXXXXX";
    int opened = ::mkstemp(name);
    REQUIRE(opened >= 0);
    ::close(opened);
    path = name;
    write(text);
  }
  ~own_file() { std::remove(path.c_str()); }
  void write(const std::string& text) const { std::ofstream(path) << text; }
  std::string path;
};

/// What the machine's files would say.
struct machine {
  explicit machine(const std::string& settings, const std::string& hosts = "")
      : resolv_conf(settings), hosts_file(hosts) {
    io::use_resolver_files({hosts_file.path, resolv_conf.path, "/dev/null"});
  }
  ~machine() { io::use_resolver_files({}); }
  own_file resolv_conf;
  own_file hosts_file;
};

texts look_up(probe_loop& loop, const std::string& host) {
  std::optional<texts> out;
  auto running =
      io::look_up(loop.get(), host, 80, [&](const io::lookup_result& found) {
        out.emplace();
        for (auto& one : found.addresses)
          out->push_back(actors::io::address_text(
              reinterpret_cast<const sockaddr*>(&one)));
        if (!found.failure.empty())
          out->push_back(found.failure);
      });
  CHECK_FALSE(out);
  loop.run_until([&] { return out.has_value(); });
  return out.value_or(texts{});
}

// Knows some names, says of others that there are none, and is silent on those
// that are called "dead".
texts answer_by_name(const std::string& asked, transport) {
  auto at = dns::header_size;
  auto name = dns::pull_name(asked, at);
  bool is_v4 = dns::pull_u16(asked, at) == dns::type::a;
  if (name.starts_with("dead"))
    return {};
  if (name == "both.example.com")
    return {dns_reply(asked, 0, {is_v4 ? "10.0.0.1" : "2001:db8::1"})};
  if (name == "six.example.com")
    return {dns_reply(asked, 0, is_v4 ? texts{} : texts{"2001:db8::6"})};
  if (name == "home.example.com" && is_v4)
    return {dns_reply(asked, 0, {"127.0.0.1"})};
  return {dns_reply(asked, name == "home.example.com" ? 0 : 3)};
}

TEST_CASE("a host's addresses come from its name server, IPv4 first") {
  probe_loop loop;
  name_server server(loop.get(), answer_by_name);
  machine here("nameserver " + server.address() + "\nsearch example.com\n");
  CHECK(look_up(loop, "both.example.com") == texts{"10.0.0.1", "2001:db8::1"});
  CHECK(look_up(loop, "six.example.com") == texts{"2001:db8::6"});
  CHECK(look_up(loop, "none.example.com.") == texts{"no such host"});
  server.asked.clear();
  CHECK(look_up(loop, "both") == texts{"10.0.0.1", "2001:db8::1"});
  CHECK(server.asked == texts(2, "both.example.com"));
}

TEST_CASE("no name server is asked for addresses, known hosts and this "
          "machine") {
  probe_loop loop;
  name_server server(loop.get(), answer_by_name);
  machine here("nameserver " + server.address() + "\n",
               "10.0.0.7 db\n::7 db\n");
  CHECK(look_up(loop, "10.0.0.9") == texts{"10.0.0.9"});
  CHECK(look_up(loop, "::1") == texts{"::1"});
  CHECK(look_up(loop, "DB") == texts{"10.0.0.7", "::7"});
  CHECK(look_up(loop, "localhost") == texts{"127.0.0.1", "::1"});
  CHECK(look_up(loop, "no such name") == texts{"no such host"});
  CHECK(server.asked.empty());
  here.hosts_file.write("10.0.0.8 db and more\n"); // of another size
  CHECK(look_up(loop, "db") == texts{"10.0.0.8"});
}

TEST_CASE("a server that never tells of IPv6 delays nobody for long") {
  probe_loop loop;
  name_server server(loop.get(), [](const std::string& asked, transport via) {
    auto at = dns::header_size;
    dns::pull_name(asked, at);
    return dns::pull_u16(asked, at) == dns::type::a ? answer_by_name(asked, via)
                                                    : texts{};
  });
  machine here("nameserver " + server.address() + "\noptions timeout:30\n");
  CHECK(look_up(loop, "both.example.com") == texts{"10.0.0.1"});
}

// Each look-up waits for itself alone.
TEST_CASE("hosts that nobody answers for hold up no healthy target") {
  probe_loop loop;
  name_server server(loop.get(), answer_by_name);
  machine here("nameserver " + server.address() + "\noptions timeout:30\n");
  std::vector<io::probe> stuck;
  for (int i = 0; i < 200; ++i)
    stuck.push_back(io::start_tcp_probe(
        loop.get(), {"dead" + std::to_string(i) + ".example.com:80", 60s},
        [](health::probe_result) { FAIL("nobody answered"); }));
  loop.run_until([&] { return server.asked.size() == 200; });
  auto port = server.address().substr(server.address().find(':'));
  auto running = io::start_tcp_probe(
      loop.get(), {"home.example.com" + port, 10s}, loop.keep());
  CHECK(loop.wait().status == "passing");
}

TEST_CASE("a name that nobody answers for fails when the time is up") {
  probe_loop loop;
  name_server server(loop.get(), answer_by_name);
  machine here("nameserver " + server.address() + "\n");
  auto running = io::start_tcp_probe(loop.get(), {"dead.example.com:80", 50ms},
                                     loop.keep());
  CHECK(loop.wait() ==
        health::probe_result{"critical",
                             "dial tcp: lookup dead.example.com: i/o timeout"});
}

TEST_CASE("a look-up may be cancelled at any time, and by its callback") {
  probe_loop loop;
  name_server server(loop.get(), answer_by_name);
  machine here("nameserver " + server.address() + "\n");
  for (auto host : {"localhost", "both.example.com", "dead.example.com"})
    for (int turns = 0; turns < 3; ++turns) {
      bool is_told = false;
      auto running =
          io::look_up(loop.get(), host, 80,
                      [&](const io::lookup_result&) { is_told = true; });
      for (int i = 0; i < turns; ++i)
        uv_run(loop.get(), UV_RUN_NOWAIT);
      running.cancel();
      auto before = is_told;
      uv_run(loop.get(), UV_RUN_NOWAIT);
      CHECK(is_told == before);
    }
  bool called = false;
  io::name_lookup own;
  own = io::look_up(loop.get(), "localhost", 80, [&](const io::lookup_result&) {
    own = {};
    called = true;
  });
  loop.run_until([&] { return called; });
}

} // namespace dns_resolver_test
