#include "protocol/base/ip_network.hpp"

#include <doctest/doctest.h>

namespace ip_network_test {

using namespace praetor;

ip_network network_of(std::string_view text) {
  auto network = parse_cidr_or_address(text);
  REQUIRE(network);
  return network.value_or(ip_network{});
}

TEST_CASE("a CIDR needs an address and a prefix length in range") {
  for (std::string_view text : {"10.0.0.0/8", "0.0.0.0/0", "10.0.0.1/32",
                                "::/0", "::1/128", "::ffff:10.0.0.0/104"})
    CHECK_MESSAGE(parse_cidr(text), text);
  for (std::string_view text :
       {"", "/8", "x/8", "10.0.0.0/", "10.0.0.0/x", "10.0.0.0/8x",
        "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/+8", "10.0.0.0/ 8",
        "10.0.0.0/8/8", "10.0.0.0/4294967304", "10.0.0.0/255.0.0.0", "10/8",
        "10.0.0.0/-0", "::/129", "fe80::%eth0/10", "[::1]/128"}) {
    CHECK_MESSAGE(!parse_cidr(text), text);
    CHECK_MESSAGE(!parse_cidr_or_address(text), text);
  }
}

TEST_CASE("a CIDR may have leading zeros only in its prefix length") {
  CHECK(parse_cidr("10.0.0.0/008") == network_of("10.0.0.0/8"));
  CHECK_FALSE(parse_cidr("010.0.0.0/8"));
}

TEST_CASE("a plain address is no CIDR, but can stand for a single host") {
  CHECK_FALSE(parse_cidr("10.0.0.1"));
  CHECK(network_of("10.0.0.1").prefix_length == 32);
  CHECK(network_of("::1").prefix_length == 128);
  CHECK(format_network(network_of("10.0.0.1/32")) == "10.0.0.1");
}

TEST_CASE("a network keeps its host bits, which do not affect its range") {
  auto network = network_of("10.1.3.7/23");
  CHECK(format_network(network) == "10.1.3.7/23");
  CHECK(format_address(network.netmask()) == "255.255.254.0");
  CHECK(format_address(network.first_address()) == "10.1.2.0");
  CHECK(format_address(network.last_address()) == "10.1.3.255");
  CHECK(network_list({"10.1.3.7/23"}).contains("10.1.2.1"));
}

TEST_CASE("a network contains its subnets of the same address family") {
  auto contains = [](std::string_view outer, std::string_view inner) {
    return network_of(outer).contains(network_of(inner));
  };
  CHECK(contains("10.0.0.0/8", "10.0.0.0/8"));
  CHECK(contains("10.0.0.0/8", "10.9.0.0/16"));
  CHECK_FALSE(contains("10.0.0.0/8", "10.0.0.0/7"));
  CHECK_FALSE(contains("10.0.0.0/8", "11.0.0.0/16"));
  CHECK_FALSE(contains("::/0", "10.0.0.1"));
  CHECK_FALSE(contains("0.0.0.0/0", "::ffff:10.0.0.1"));
  CHECK(contains("::/0", "::ffff:10.0.0.1"));
}

TEST_CASE("an empty network list contains no address") {
  CHECK(network_list().empty());
  CHECK_FALSE(network_list().contains("127.0.0.1"));
}

TEST_CASE("a network list compares up to the last bit of each prefix") {
  network_list list({"10.1.2.0/23", "192.0.2.7/32", "2001:db8:8000::/33"});
  CHECK_FALSE(list.empty());
  for (std::string_view address : {"10.1.2.0", "10.1.3.255", "192.0.2.7",
                                   "2001:db8:8000::1", "2001:db8:ffff::"})
    CHECK_MESSAGE(list.contains(address), address);
  for (std::string_view address :
       {"10.1.4.0", "10.1.1.255", "192.0.2.6", "2001:db8:7fff::1"})
    CHECK_MESSAGE(!list.contains(address), address);
}

TEST_CASE("a prefix length of 0 matches only its own address family") {
  network_list all_v4({"0.0.0.0/0"});
  CHECK(all_v4.contains("8.8.8.8"));
  CHECK_FALSE(all_v4.contains("2001:db8::1"));
  network_list all_v6({"::/0"});
  CHECK(all_v6.contains("2001:db8::1"));
  CHECK_FALSE(all_v6.contains("8.8.8.8"));
  CHECK_FALSE(all_v6.contains("::ffff:8.8.8.8"));
}

TEST_CASE("a network list treats IPv4-mapped peers and networks as IPv4") {
  for (auto* cidr : {"10.0.0.0/8", "::ffff:10.0.0.0/104"}) {
    network_list list({cidr});
    CHECK(list.contains("10.1.2.3"));
    CHECK(list.contains("::ffff:10.1.2.3"));
    CHECK_FALSE(list.contains("11.1.2.3"));
    CHECK_FALSE(list.contains("::ffff:11.1.2.3"));
    CHECK_FALSE(list.contains("::10.1.2.3"));
  }
}

TEST_CASE("an IPv4-mapped network needs 96 bits to match IPv4 peers") {
  CHECK(network_list({"::ffff:0:0/96"}).contains("11.1.2.3"));
  CHECK_FALSE(network_list({"::ffff:0:0/96"}).contains("::1"));
  CHECK_FALSE(network_list({"::ffff:10.0.0.0/8"}).contains("11.1.2.3"));
}

TEST_CASE("a network list ignores entries that are no CIDR") {
  network_list list({"10.0.0.0", "10.0.0.0/x", "10.0.0.0/33", ""});
  CHECK(list.empty());
  CHECK_FALSE(list.contains("10.0.0.0"));
}

TEST_CASE("a network list contains nothing that is no plain IP address") {
  network_list list({"0.0.0.0/0", "::/0", "nonsense", "nonsense/8"});
  for (std::string_view text : {"", "localhost", "10.0.0.1:80", "10.0.0.1/32",
                                "010.0.0.1", "fe80::1%eth0", "[::1]"})
    CHECK_MESSAGE(!list.contains(text), text);
}

} // namespace ip_network_test
