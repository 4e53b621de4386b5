#include "protocol/gossip/memberlist.hpp"

#include "protocol/gossip/codec.hpp"

#include <doctest/doctest.h>

#include <string>

namespace memberlist_test {

using namespace praetor::gossip;
using namespace std::string_view_literals;

TEST_CASE("the first bytes that Consul 1.8.7 sends are recognized") {
  CHECK(is_memberlist_stream("\x09\x82\xa4\x41lgo\x00\xa3"sv));
  CHECK(is_memberlist_stream("\x0a\x00\x00\x00\x55\x01\xdd"sv));
  CHECK(is_memberlist_stream("\x0a\x00\x00\x01\xc2\x01\x38"sv));
}

TEST_CASE("other protocols and short input are not taken for memberlist") {
  for (auto bytes : {""sv, "\x09\x82"sv, "\x0a\x00\x00\x01\xc2"sv,
                     "HTTP/1.1 400 Bad Request"sv, "\n\n\n\n\n\n"sv})
    CHECK_FALSE(is_memberlist_stream(bytes));
}

TEST_CASE("a stream of ours with a similar length is not memberlist") {
  for (unsigned high = 0; high < 256; ++high) {
    std::string length{'\x0a', '\0', static_cast<char>(high), '\0'};
    CHECK_FALSE(is_memberlist_stream(length + char{wire_version} + '\x01'));
    if (high > 0) // an encrypted message has more than 10 bytes
      CHECK_FALSE(is_memberlist_stream(length + "\xa1\x01"));
  }
  std::string probe{'\x0a', '\0', '\0', '\0'};
  probe.append(memberlist_probe_bytes, '\0');
  CHECK_FALSE(is_memberlist_stream(probe));
}

} // namespace memberlist_test
