#include "protocol/base/ip_address.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

#include <arpa/inet.h>

namespace ip_address_test {

using namespace praetor;

std::string canonical(std::string_view text,
                      leading_zeros zeros = leading_zeros::rejected) {
  auto address = parse_ip_address(text, zeros);
  return address ? format_address(*address) : "invalid";
}

std::string canonical_by_libc(const std::string& text) {
  for (int family : {AF_INET, AF_INET6}) {
    in6_addr bytes{};
    char formatted[INET6_ADDRSTRLEN];
    if (inet_pton(family, text.c_str(), &bytes) == 1)
      return inet_ntop(family, &bytes, formatted, sizeof formatted);
  }
  return "invalid";
}

TEST_CASE("IP addresses are formatted as RFC 5952 recommends") {
  CHECK(canonical("10.0.0.1") == "10.0.0.1");
  CHECK(canonical("2001:DB8:0:0:0:0:0:0001") == "2001:db8::1");
  CHECK(canonical("::") == "::");
  CHECK(canonical("::1") == "::1");
  CHECK(canonical("1::") == "1::");
  CHECK(canonical("1:0:0:2:0:0:0:3") == "1:0:0:2::3");
  CHECK(canonical("1:0:0:2:0:0:3:4") == "1::2:0:0:3:4");
  CHECK(canonical("1:2:3:4:5:6::8") == "1:2:3:4:5:6:0:8");
  CHECK(canonical("64:ff9b::1.2.3.4") == "64:ff9b::102:304");
  CHECK(canonical("::ffff:a00:1") == "::ffff:10.0.0.1");
  CHECK(canonical("::a00:1") == "::10.0.0.1");
}

TEST_CASE("malformed IP addresses, zones, brackets and ports are rejected") {
  for (auto zeros : {leading_zeros::rejected, leading_zeros::allowed}) {
    for (std::string_view text : {"",
                                  "10.0.0",
                                  "10.0.0.256",
                                  "10.0.0.1.",
                                  "1.2.3.4.5",
                                  "0x1.2.3.4",
                                  " 1.2.3.4",
                                  "1.2.3.4:80",
                                  "www.example.com",
                                  ":",
                                  ":::",
                                  "1::2::3",
                                  "1:2:3:4:5:6:7",
                                  "1:2:3:4:5:6:7:",
                                  "1:2:3:4:5:6:7:8:9",
                                  "12345::",
                                  "1:2:3:4:5:6:7::8",
                                  "1:2:3:4:5:6:7:1.2.3.4",
                                  "g::",
                                  "::1.2.3",
                                  "1.2.3.4::",
                                  "::1.2.3.4:5",
                                  "fe80::1%eth0",
                                  "[::1]"})
      CHECK_MESSAGE(canonical(text, zeros) == "invalid", text);
    CHECK(canonical(std::string_view("1.2.3.4\0x", 9), zeros) == "invalid");
  }
}

TEST_CASE("an IPv4 octet has leading zeros only where they are allowed") {
  CHECK(canonical("010.0.0.1") == "invalid");
  CHECK(canonical("::ffff:10.0.0.01") == "invalid");
  CHECK(canonical("010.0.0.1", leading_zeros::allowed) == "10.0.0.1");
  CHECK(canonical("::ffff:10.0.0.01", leading_zeros::allowed) ==
        "::ffff:10.0.0.1");
  CHECK(canonical("0010.0.0.1", leading_zeros::allowed) == "invalid");
}

TEST_CASE("only an IPv4-mapped address is changed by unmapping") {
  auto unmapped = [](std::string_view text) {
    return parse_ip_address(text).value_or(ip_address{}).unmapped();
  };
  CHECK(unmapped("::ffff:10.0.0.1") == parse_ip_address("10.0.0.1"));
  for (auto* text : {"10.0.0.1", "::10.0.0.1", "1::ffff:10.0.0.1"})
    CHECK(unmapped(text) == parse_ip_address(text));
}

// Sockets are opened with libc's parser. If the two disagreed, an address could
// pass an allow list and then mean something else.
TEST_CASE("IP addresses are parsed and formatted as libc does") {
  constexpr std::string_view pieces[] = {
      "0",    "0",     "0", "0",       "1",         "ffff",     "0A",
      "0000", "00000", "",  "1.2.3.4", "0.0.0.255", "1.02.3.4", "256.1.1.1"};
  prng random(1);
  for (int round = 0; round < 50'000; ++round) {
    std::string text = random.below(4) == 0 ? "::" : "";
    for (auto remaining = 1 + random.below(9); remaining > 0; --remaining)
      text.append(pieces[random.below(std::size(pieces))])
          .append(remaining > 1 ? ":" : "");
    if (canonical(text) != canonical_by_libc(text))
      FAIL(text);
  }
}

} // namespace ip_address_test
