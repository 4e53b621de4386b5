#include "http/records/migration/join_obstacles.hpp"

#include <doctest/doctest.h>

namespace praetor::http::join_obstacles_test {

TEST_CASE("each side must have the gossip key that the other encrypts with") {
  const join_requirements own{.gossip_keys = {"a"}};
  CHECK(check_join_keys(own, R"([{"WAN":true,"Keys":{"b":1}}])"));
  CHECK(check_join_keys(own,
                        R"([{"Keys":{"a":1,"b":1},"PrimaryKeys":{"a":1}}])"));
  CHECK(!check_join_keys(own,
                         R"([{"Keys":{"a":1,"b":1},"PrimaryKeys":{"b":1}}])"));
  CHECK(!check_join_keys(own, R"([{"Keys":{"b":1}}])"));
}

TEST_CASE("security that only one side has keeps hosts from joining") {
  const auto* open = R"({"Stats": {"serf_lan": {"encrypted": "false"}},
      "DebugConfig": {"TLS": {"InternalRPC": {"CertFile": ""}}}})";
  CHECK(check_join_security({}, open));
  CHECK(!check_join_security({.requires_certificate = true}, open));
  CHECK(!check_join_security(
      {.gossip_keys = {"a"}, .requires_encryption = true}, open));
  CHECK(!check_join_security({}, R"({"Stats":{"serf_lan":{"encrypted":"true"}},
      "DebugConfig":{"StaticRuntimeConfig":{"EncryptVerifyIncoming":true}}})"));
}

TEST_CASE("the servers must be open to the network of Consul's hosts") {
  const auto* hosts = R"([{"Name":"a","Addr":"10.0.0.9","Port":1,"Status":1}])";
  CHECK(check_join_networks({.address = "10.0.0.1"}, hosts));
  CHECK(!check_join_networks({.address = "127.0.0.1"}, hosts));
  CHECK(!check_join_networks({.allowed_cidrs = {"10.1.0.0/16"}}, hosts));
}

} // namespace praetor::http::join_obstacles_test
