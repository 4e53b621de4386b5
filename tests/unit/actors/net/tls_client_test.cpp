#include "actors/net/dns_exchange.hpp"
#include "actors/probes/check_protocol.hpp"

#include <doctest/doctest.h>

#include <netinet/in.h>

namespace tls_client_test {

using namespace praetor;
using namespace praetor::io;

TEST_CASE("a conversation by TLS begins with a hello that names the target") {
  tls_context shared(std::make_shared<probe_rules>());
  check_protocol one({"other.test", tls_options{true, "check.test"}, false},
                     &shared);
  auto hello = one.take_outgoing();
  REQUIRE(hello.size() > 5);
  CHECK(hello[0] == 22); // a handshake (RFC 8446, section 5.1)
  CHECK(hello.find("check.test") != std::string::npos);
  CHECK(hello.find("other.test") == std::string::npos);
  CHECK_FALSE(one.is_done());
  CHECK(one.failure() == "");
}

TEST_CASE("an answer that is no TLS ends the handshake") {
  tls_context shared(std::make_shared<probe_rules>());
  check_protocol one({"x.test", tls_options{true, ""}, true}, &shared);
  one.on_bytes("HTTP/1.1 400 Bad Request\r\n\r\n");
  CHECK(one.failure() ==
        "tls: first record does not look like a TLS handshake");
  check_protocol ended({"x.test", tls_options{true, ""}, false}, &shared);
  ended.on_end();
  CHECK(ended.failure() == "EOF");
}

TEST_CASE("certificates that cannot be read are named") {
  auto rules = std::make_shared<probe_rules>();
  rules->ca_file = "/nonexistent/ca.pem";
  tls_context shared(rules);
  check_protocol one({"x.test", tls_options{}, false}, &shared);
  CHECK(one.failure().find("/nonexistent/ca.pem") != std::string::npos);
  CHECK(one.take_outgoing() == "");
}

TEST_CASE("without TLS a ping is said in the open") {
  check_protocol one({"x.test", std::nullopt, true}, nullptr);
  CHECK(one.take_outgoing().starts_with("PRI * HTTP/2.0\r\n"));
  one.on_bytes(std::string_view("\0\0\0\4\0\0\0\0\0", 9));
  one.on_bytes(std::string_view("\0\0\10\6\1\0\0\0\0praetor!", 17));
  CHECK(one.is_done());
}

TEST_CASE("rules let probes call the networks that they name") {
  probe_rules rules;
  sockaddr_in here{};
  here.sin_family = AF_INET;
  here.sin_addr.s_addr = htonl(0x7F010203);
  auto& target = reinterpret_cast<const sockaddr&>(here);
  CHECK(rules.refusal(target) == nullptr);
  rules.allowed = network_list({"127.1.0.0/16"});
  CHECK(rules.refusal(target) == nullptr);
  rules.allowed = network_list({"127.2.0.0/16"});
  REQUIRE(rules.refusal(target) != nullptr);
  CHECK(std::string(rules.refusal(target)) == forbidden_target);
}

TEST_CASE("only rules for files let probes call a metadata address") {
  auto is_refused = [](const char* text, bool refuses_metadata) {
    sockaddr_storage target{};
    REQUIRE(read_ip_address(text, 80, target));
    const probe_rules rules{.refuses_metadata = refuses_metadata};
    return rules.refusal(reinterpret_cast<const sockaddr&>(target)) != nullptr;
  };
  for (const auto* address :
       {"169.254.169.254", "::ffff:169.254.169.254", "64:ff9b::169.254.169.254",
        "169.254.170.2", "169.254.170.23", "fd00:ec2::254", "168.63.129.16",
        "100.100.100.200", "fd20:ce::254"}) {
    CAPTURE(address);
    CHECK(is_refused(address, true));
    CHECK_FALSE(is_refused(address, false));
  }
  for (const auto* address :
       {"169.254.20.10", "169.254.1.1", "::1", "10.0.0.1"})
    CHECK_FALSE(is_refused(address, true));
}

} // namespace tls_client_test
