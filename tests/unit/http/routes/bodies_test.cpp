#include "http/routes/bodies.hpp"

#include "http/connection.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "tests/unit/http/routing.hpp"

namespace praetor::http {
namespace bodies_test {

using model::access;
using model::resource;
using tests::make_request;

model::rights with(const std::function<void(model::acl_rules&)>& fill) {
  model::acl_rules rules;
  fill(rules);
  return std::make_shared<const model::authorizer>(std::move(rules), false);
}

bool may(const result<model::rights>& who, const std::string& target,
         std::vector<header> headers = {}) {
  node_context node;
  node.node_name = "n1";
  return static_cast<bool>(may_send_body(
      make_request("PUT", target, "", std::move(headers)), who, node));
}

body_class class_of(std::string_view path) {
  return find_route(path).policy->body;
}

TEST_CASE("each limit of a body follows its setting") {
  const body_settings set{1'000'000, 2'000'000};
  CHECK(body_bytes_max(class_of("/v1/kv/a"), set) == 1'000'000);
  CHECK(body_setting(class_of("/v1/kv/a")) == "limits.kv_max_value_size");
  CHECK(body_bytes_max(class_of("/v1/txn"), set) == 2'000'000);
  CHECK(body_bytes_max(class_of("/v1/snapshot"), set) == streamed_body);
  CHECK(body_setting(class_of("/v1/snapshot")).empty());
  CHECK(body_bytes_max(class_of("/v1/session/create"), set) > 2'000'000);
  CHECK(body_bytes_max(class_of("/v1/acl/login"), {}) < 100'000);
  CHECK(body_bytes_max(class_of("/v1/acl/token"), {}) > 512 * 1024);
  for (auto* path : {"*", "/v1/snapshots", "/v1/snapshot/x"})
    CHECK(body_bytes_max(class_of(path), {}) == (512 + 64) * 1024);
}

TEST_CASE("a path that names what is written needs the right to write it") {
  auto who = with([](model::acl_rules& rules) {
    rules.of(resource::key).prefixes["web/"] = access::write;
    rules.of(resource::event).exact["deploy"] = access::write;
  });
  CHECK(may(who, "/v1/kv/web/a"));
  CHECK_FALSE(may(who, "/v1/kv/other"));
  CHECK(may(who, "/v1/event/fire/deploy"));
  CHECK_FALSE(may(who, "/v1/event/fire/other"));
  CHECK_FALSE(may(who, "/v1/snapshot"));
  CHECK_FALSE(may(who, "/v1/acl/policy"));
  CHECK_FALSE(may(who, "/v1/agent/token/default"));
  CHECK_FALSE(may(who, "/v1/operator/keyring"));
  // Their bodies say what is written.
  CHECK(may(who, "/v1/txn"));
  CHECK(may(who, "/v1/agent/service/register"));
}

TEST_CASE("operators send what is theirs") {
  auto who = with([](model::acl_rules& rules) {
    rules.plain[static_cast<std::size_t>(resource::operators)] = access::write;
    rules.of(resource::agent).exact["n1"] = access::write;
  });
  CHECK(may(who, "/v1/operator/autopilot/configuration"));
  CHECK(may(who, "/v1/connect/ca/configuration"));
  CHECK(may(who, "/v1/agent/token/default"));
  CHECK_FALSE(may(who, "/v1/operator/keyring"));
}

TEST_CASE("who may only read sends short bodies alone") {
  auto reader = with([](model::acl_rules& rules) {
    rules.of(resource::key).prefixes[""] = access::read;
  });
  CHECK_FALSE(may(reader, "/v1/txn"));
  CHECK_FALSE(may(reader, "/v1/catalog/register"));
  CHECK(may(reader, "/v1/acl/login"));         // which brings credentials
  CHECK(may(model::rights(), "/v1/snapshot")); // access control is off
}

TEST_CASE("another datacenter may know a token that is unknown here") {
  result<model::rights> nobody = token_not_found();
  const std::vector<header> token = {{"X-Consul-Token", "theirs"}};
  CHECK(may(nobody, "/v1/kv/a?dc=dc2", token));
  CHECK_FALSE(may(nobody, "/v1/kv/a", token));
  CHECK_FALSE(may(nobody, "/v1/kv/a?dc=dc2"));
  CHECK_FALSE(may(nobody, "/v1/snapshot?dc=dc2", token));
}

} // namespace bodies_test
} // namespace praetor::http
