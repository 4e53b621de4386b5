#include "actors/agent/diagnostics/self_checks.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::self_checks_test {

TEST_CASE("missing security is noted unless the server is on loopback") {
  agent_config config;
  config.server = true;
  config.addresses.advertise = "127.0.0.2";
  CHECK(find_security_gaps(config, false).empty());
  config.addresses.advertise = "192.0.2.1";
  CHECK(find_security_gaps(config, false).size() == 3);
  CHECK(find_security_gaps(config, true)[0].level == health::severity::note);
  config.acl.enabled = true;
  CHECK(find_security_gaps(config, true)[0].level == health::severity::error);
  config.tls.rpc.verify_incoming = config.tls.verify_outgoing = true;
  CHECK(find_security_gaps(config, true).size() == 2);
  config.tls.verify_server_hostname = true;
  config.acl.default_policy = "deny";
  CHECK(find_security_gaps(config, true).empty());
}

} // namespace praetor::actors::self_checks_test
