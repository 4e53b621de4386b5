#include "actors/dns/dns_isolation.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::dns_isolation_test {

TEST_CASE("the host's programs and containers are local DNS sources") {
  const local_sources sources(
      {{"lo", "127.0.0.1", 8, IFF_LOOPBACK},
       {"lo", "::1", 128, IFF_LOOPBACK},
       {"br0", "10.0.0.5", 24, IFF_UP, true},
       {"eth1", "10.1.0.5", 24},
       {"docker0", "172.17.0.1", 16}},
      [](const auto& name) { return name == "br0" || name == "docker0"; });
  for (const std::string own :
       {"127.0.0.53", "::1", "10.0.0.5", "::ffff:10.1.0.5", "172.17.3.4"})
    CHECK_MESSAGE(sources.contains(*parse_ip_address(own)), own);
  for (const std::string other :
       {"10.0.0.6", "10.1.0.6", "172.18.0.2", "fd00::1"})
    CHECK_MESSAGE(!sources.contains(*parse_ip_address(other)), other);
}

} // namespace praetor::actors::dns_isolation_test
