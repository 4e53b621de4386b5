#include "actors/migration/consul_client.hpp"

#include <doctest/doctest.h>

namespace consul_client_test {

praetor::actors::consul_response response(int status, const char* body) {
  return {.status = status, .body = std::make_shared<std::string>(body)};
}

TEST_CASE("an outage of Consul is not the rejection of a record") {
  for (const auto* text : {"No cluster leader", "Raft leader not found",
                           "rpc error making call: connection reset by peer"})
    CHECK(!response(500, text).is_rejection());
  CHECK(
      response(500, "rpc error making call: Port must be set").is_rejection());
  CHECK(response(503, "rate limit exceeded").is_throttled());
  CHECK(!response(429, "").is_rejection());
}

} // namespace consul_client_test
