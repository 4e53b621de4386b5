#include "actors/net/dns_sockets.hpp"

#include "actors/dns/dns_responder.hpp"
#include "actors/net/sockets.hpp"
#include "tests/unit/actors/carrier_world.hpp"
#include "tests/unit/dns/packets.hpp"

#include <cstring>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace dns_sockets_test {

using namespace praetor;
using namespace praetor::actors;
using namespace praetor::tests;
namespace io = praetor::actors::io;

// A node's DNS on a loop, bound to one address and a free port.
struct dns_node {
  carrier_config config;
  caf::actor_system system{config};
  io::loop on{system};
  int port = 0;

  explicit dns_node(const std::string& address) {
    system.await_actors_before_shutdown(false);
    auto socket = io::bind_udp(address, 0);
    REQUIRE(socket);
    sockaddr_storage bound{};
    socklen_t size = sizeof bound;
    REQUIRE(::getsockname(*socket, reinterpret_cast<sockaddr*>(&bound),
                          &size) == 0);
    // The port is at the same place in both kinds of address.
    port = ntohs(reinterpret_cast<sockaddr_in&>(bound).sin_port);
    on.start();
    std::promise<void> serves;
    on.post([&] {
      auto responder = io::spawn_on(
          system, &on, dns_responder, std::make_shared<const dns::settings>(),
          std::make_shared<shared_state>(), std::uint64_t{1}, dns_helpers{});
      io::serve_dns_udp(on, *socket, responder);
      serves.set_value();
    });
    wait_for(serves.get_future());
  }
  ~dns_node() { on.stop(); }

  // Asks so often that several datagrams are read at once, and tells where the
  // last answer came from.
  std::string ask_at(const std::string& address, int count = 1) const {
    sockaddr_storage to{};
    socklen_t size = 0;
    REQUIRE(io::to_socket_address(address, port, to, size));
    int client = ::socket(to.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    REQUIRE(client >= 0);
    timeval longest{10, 0};
    ::setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &longest, sizeof longest);
    auto query = dns::make_query("consul", dns::type::soa);
    for (int i = 0; i < count; ++i)
      CHECK(::sendto(client, query.data(), query.size(), 0,
                     reinterpret_cast<sockaddr*>(&to),
                     size) == static_cast<ssize_t>(query.size()));
    sockaddr_storage from{};
    for (int i = 0; i < count; ++i) {
      char answer[512];
      socklen_t room = sizeof from;
      auto got = ::recvfrom(client, answer, sizeof answer, 0,
                            reinterpret_cast<sockaddr*>(&from), &room);
      REQUIRE(got > 0);
      CHECK(dns::read({answer, static_cast<std::size_t>(got)}).id == 0x1234);
    }
    ::close(client);
    return io::address_text(reinterpret_cast<sockaddr*>(&from));
  }
};

TEST_SUITE("DNS sockets") {
  TEST_CASE("an answer leaves from the address that was asked (RFC 2181, "
            "section 4.1)") {
    dns_node node("0.0.0.0");
    for (auto address : {"127.0.0.1", "127.0.0.2", "127.9.8.7"})
      CHECK(node.ask_at(address) == address);
    CHECK(node.ask_at("127.0.0.2", 50) == "127.0.0.2");
  }

  TEST_CASE("the same by IPv6, and by IPv4 to a socket for both") {
    if (auto probe = io::bind_udp("::1", 0))
      ::close(*probe);
    else
      return; // a machine without IPv6
    dns_node node("::");
    for (auto address : {"::1", "127.0.0.1", "127.0.0.2"})
      CHECK(node.ask_at(address) == address);
  }

  TEST_CASE("a socket of one address needs no such help") {
    dns_node node("127.0.0.3");
    CHECK(node.ask_at("127.0.0.3") == "127.0.0.3");
  }
}

} // namespace dns_sockets_test
