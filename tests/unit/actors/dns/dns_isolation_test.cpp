#include "actors/dns/dns_isolation.hpp"

#include <doctest/doctest.h>
#include <sstream>

namespace praetor::actors::dns_isolation_test {

TEST_CASE("the host's programs and containers are local DNS sources") {
  const local_sources sources({{"lo", "127.0.0.1", 8, IFF_LOOPBACK},
                               {"lo", "::1", 128, IFF_LOOPBACK},
                               {"br0", "10.0.0.5", 24, IFF_UP, true},
                               {"eth1", "10.1.0.5", 24},
                               {"docker0", "172.17.0.1", 16}},
                              {}, [](const auto& name) {
                                return name == "br0" || name == "docker0"
                                           ? "bridge"
                                           : "";
                              });
  for (const std::string own :
       {"127.0.0.53", "::1", "10.0.0.5", "::ffff:10.1.0.5", "172.17.3.4"})
    CHECK_MESSAGE(sources.contains(*parse_ip_address(own)), own);
  for (const std::string other :
       {"10.0.0.6", "10.1.0.6", "172.18.0.2", "fd00::1"})
    CHECK_MESSAGE(!sources.contains(*parse_ip_address(other)), other);
}

TEST_CASE("pods on routed devices are local DNS sources") {
  std::istringstream ipv4(
      "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n"
      "eth0 00000000 0100000A 0003 0 0 0 00000000 0 0 0\n"
      "eth0 0700000A 00000000 0005 0 0 0 FFFFFFFF 0 0 0\n"
      "eth1 0000010A 00000000 0001 0 0 0 00FFFFFF 0 0 0\n"
      "cali1 0500020A 00000000 0005 0 0 0 FFFFFFFF 0 0 0\n"
      "wg0 0600020A 00000000 0005 0 0 0 FFFFFFFF 0 0 0\n"
      "cilium 0000030A 0900030A 0003 0 0 0 00FFFFFF 0 0 0\n"
      "cilium 0001030A 0900030A 0003 0 0 0 00FFFFFF 0 0 0\n"
      "cut off\n");
  const std::string none(32, '0');
  std::istringstream ipv6("fd000000000000000000000000000005 80 " + none +
                          " 00 " + none + " 400 1 0 1 cali1\n");
  const local_sources sources(
      {{"eth0", "10.0.0.5", 24, IFF_UP, true}, {"cilium", "10.3.0.9", 32}},
      parse_routes(ipv4, ipv6),
      [](const auto& name) { return name == "wg0" ? "wireguard" : "veth"; });
  for (const std::string own : {"10.2.0.5", "10.3.0.77", "fd00::5"})
    CHECK_MESSAGE(sources.contains(*parse_ip_address(own)), own);
  for (const std::string other :
       {"10.0.0.7", "10.1.0.6", "10.2.0.6", "10.3.1.77", "fd00::6"})
    CHECK_MESSAGE(!sources.contains(*parse_ip_address(other)), other);
}

} // namespace praetor::actors::dns_isolation_test
