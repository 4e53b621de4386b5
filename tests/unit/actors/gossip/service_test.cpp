#include "actors/gossip/service.hpp"

#include "protocol/doctor/agent_report.hpp"
#include "protocol/gossip/codec.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::gossip_service_test {

TEST_CASE("a server's tags fit when every feature gate has a time") {
  agent_config config;
  config.server = true;
  config.datacenter = "us-east-1";
  config.bootstrap_expect = 3;
  config.ports.grpc_tls = 8503;
  auto tags = make_tags(config, std::string(36, '0'));
  gossip::feature_watches upgrades;
  upgrades.fill(gossip::feature_watch(1'800'000'000));
  gossip::add_feature_tags(tags, upgrades);
  tags[health::reports_tag] = "1";
  tags["disk"] = "nearly full";
  CHECK(gossip::pack_tags(tags).size() <= gossip::tags_bytes_max);
}

} // namespace praetor::actors::gossip_service_test
