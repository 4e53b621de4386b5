#include "protocol/base/errors.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace praetor {
namespace {

struct released_error {
  error built;
  std::string text;
  bool (*predicate)(std::string_view);
};

std::vector<released_error> released_errors() {
  return {
      {no_leader(), "No cluster leader", is_no_leader},
      {no_known_server(), "No known Consul servers", is_no_server},
      {no_reachable_server("a:1: EOF"),
       "rpc error making call: no server can be reached: a:1: EOF",
       is_no_server},
      {token_not_found(), "ACL not found", is_token_not_found},
      {acls_not_bootstrapped(),
       "ACL system must be bootstrapped before making any requests that "
       "require authorization: ACL not found",
       is_token_not_found},
      {permission_denied("no"), "Permission denied: no", is_permission_denied},
      {server_rate_limited(),
       "rate limit exceeded, try again later or against a different server",
       is_rate_limited},
      {leader_rate_limited(),
       "rate limit exceeded for operation that can only be performed by the "
       "leader, try again later",
       is_rate_limited},
      {agent_rate_limited(), "RPC rate limit exceeded", is_rate_limited},
      {write_overload(),
       "the servers are overloaded with writes, try again later",
       is_write_overload},
      {queue_full("9 bytes"), "queue full: 9 bytes", is_queue_full},
      {query_not_found(), "Query not found", is_query_not_found},
  };
}

TEST_CASE("a known error has its released text, and one predicate matches it") {
  const std::string relayed = "rpc error making call: rpc error making call: ";
  for (const auto& known : released_errors()) {
    CAPTURE(known.text);
    CHECK(known.built.text == known.text);
    CHECK(known.predicate(relayed + known.text));
    for (const auto& other : released_errors())
      CHECK(other.predicate(known.text) ==
            (other.predicate == known.predicate));
  }
}

TEST_CASE("a name that spells an error does not turn another error into it") {
  for (const auto& known : released_errors()) {
    CAPTURE(known.text);
    CHECK_FALSE(known.predicate("Unknown service: " + known.text));
    CHECK(known.predicate(accessor_lacks("id", known.text).text) ==
          (known.predicate == is_permission_denied));
  }
}

TEST_CASE("only the accessor ID marks the denial of an unresolved token") {
  auto unresolved = accessor_lacks(unresolved_accessor, "permission").text;
  CHECK(is_token_unresolved(unresolved));
  CHECK_FALSE(is_token_unresolved(accessor_lacks("id", unresolved).text));
}

TEST_CASE("a denial can be shared without its accessor ID") {
  CHECK(without_accessor(accessor_lacks("id", "permission 'x'").text) ==
        "Permission denied: token lacks permission 'x'");
  CHECK(without_accessor("no proxy 'a' lacks b") == "no proxy 'a' lacks b");
}

TEST_CASE("adding context to an error preserves its typed cause") {
  CHECK(named("read", agent_rate_limited()).cause ==
        error_cause::agent_rate_limit);
}

} // namespace
} // namespace praetor
