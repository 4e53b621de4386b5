#include "actors/proxies/session.hpp"

#include "tests/support/fake_api.hpp"
#include "tests/support/fake_stream.hpp"
#include "tests/support/grpc_client.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace proxy_session_test {

using namespace std::chrono_literals;
namespace xds = http::xds;

constexpr const char* delta = "/envoy.service.discovery.v3."
                              "AggregatedDiscoveryService/"
                              "DeltaAggregatedResources";

// A proxy, its session, and our API as the session sees it.
struct proxy_trial {
  tests::actor_world world;
  tests::grpc_client client;
  std::shared_ptr<tests::client_side> side =
      std::make_shared<tests::client_side>();
  tests::fake_api api{world};
  std::vector<remote_request>& asked = api.requests;
  std::shared_ptr<proxy_session_parts> parts =
      std::make_shared<proxy_session_parts>();
  proxy_session_actor session;

  proxy_trial() {
    parts->time = &world.time;
    parts->agent.datacenter = "dc1";
    parts->feeds =
        world.spawn(proxy_feeds,
                    std::make_shared<const proxy_feeds_parts>(proxy_feeds_parts{
                        &world.time, [this] { return api.open(); }}));
    session = world.spawn(proxy_session,
                          std::shared_ptr<const proxy_session_parts>(parts));
    auto stream = std::make_shared<std::unique_ptr<io::byte_stream>>(
        std::make_unique<tests::fake_stream>(side));
    caf::anon_send(session, at::adopt::value, stream_handover{stream});
    world.settle();
  }
  ~proxy_trial() {
    world.kill(session);
    world.kill(parts->feeds);
  }

  std::vector<std::string> talk() {
    caf::anon_send(session, at::received::value,
                   received_bytes{std::make_shared<const std::string>(
                       client.take_output())});
    world.settle();
    return hear();
  }
  std::vector<std::string> hear() {
    return client.receive(std::exchange(side->got, {}));
  }
  void begin(const std::string& token = "secret") {
    client.open(delta, {{"x-consul-token", token}});
    client.send(protobuf::message()
                    .embed(1, protobuf::message().string(1, "web-proxy"))
                    .string(2, type_of(xds::kind::cluster))
                    .bytes());
    talk();
  }
  void answer(const std::string& target, const std::string& body,
              int status = 200) {
    api.respond(target, status, body, 5);
  }
  void answer_all() {
    answer("/v1/agent/service/web-proxy", R"({"Kind":"connect-proxy",
      "Port":21000,"Proxy":{"DestinationServiceName":"web",
      "LocalServicePort":80}})");
    answer("/v1/agent/connect/ca/roots",
           R"({"TrustDomain":"td","Roots":[{"RootCert":"r"}]})");
    answer("/v1/agent/connect/ca/leaf/web",
           R"({"CertPEM":"c","PrivateKeyPEM":"k"})");
    answer("/v1/connect/intentions/match", R"({"web":[]})");
    answer("/v1/config/proxy-defaults/global", "", 404);
    answer("/v1/config/service-defaults/web", "", 404);
    answer("/v1/config/mesh/mesh", "", 404);
    answer("/v1/internal/mesh-peers/web", "{}");
  }
};

TEST_CASE_FIXTURE(proxy_trial, "a proxy is configured once our API has "
                               "answered, with the proxy's token") {
  begin();
  REQUIRE(asked.size() == 2);
  CHECK(asked[0].target == "/v1/agent/service/web-proxy?as-registered&index=0");
  CHECK(asked[0].headers ==
        std::vector<http::header>{
            {"Cache-Control", "must-revalidate, stale-if-error=2147483647"},
            {"Host", "127.0.0.1"},
            {"X-Consul-Token", "secret"}});
  CHECK(hear().empty());
  answer_all();
  auto told = hear();
  REQUIRE(told.size() == 1);
  CHECK(told[0].find("local_app") != std::string::npos);
  // It waits for what is newer.
  CHECK(asked.back().target.ends_with("?index=5"));
  CHECK(!parts->board->by_id().at("web-proxy").is_up_to_date);
}

TEST_CASE_FIXTURE(proxy_trial, "proxies share a question only if they have "
                               "the same token") {
  begin();
  begin();
  CHECK(asked.size() == 2);
  begin("other");
  CHECK(asked.size() == 4);
}

TEST_CASE_FIXTURE(proxy_trial, "a proxy that comes later is not told what its "
                               "token was allowed before") {
  begin();
  answer_all();
  REQUIRE(hear().size() == 1);
  begin();
  answer("/v1/agent/service/web-proxy", "ACL not found", 403);
  CHECK(hear().empty());
  CHECK(client.told["grpc-status"] == "16");
  CHECK(parts->board->by_id().empty());
}

TEST_CASE_FIXTURE(proxy_trial, "a token that may not speak for the service "
                               "gets nothing") {
  begin();
  answer("/v1/agent/service/web-proxy", R"({"Kind":"connect-proxy",
    "Proxy":{"DestinationServiceName":"web"}})");
  answer("/v1/agent/connect/ca/leaf/web", "Permission denied", 403);
  CHECK(hear().empty());
  CHECK(client.told["grpc-status"] == "7");
  CHECK(client.told["grpc-message"] == "Permission denied");
  CHECK(api.closed == 3); // nobody asks any more
}

TEST_CASE_FIXTURE(proxy_trial, "an unknown proxy is told so") {
  begin();
  answer("/v1/agent/service/web-proxy", "unknown service ID: web-proxy", 404);
  hear();
  CHECK(client.told["grpc-status"] == "5");
}

TEST_CASE_FIXTURE(proxy_trial, "after a failure the question is repeated") {
  begin();
  auto before = asked.size();
  answer("/v1/agent/connect/ca/roots", "No cluster leader", 500);
  CHECK(asked.size() == before);
  world.pass(xds::retry_step);
  CHECK(asked.size() == before + 1);
  CHECK(asked.back().target == "/v1/agent/connect/ca/roots?index=0");
}

TEST_CASE_FIXTURE(proxy_trial, "who says nothing is not kept") {
  world.pass(proxy_silence_max);
  CHECK(side->closed);
}

TEST_CASE_FIXTURE(proxy_trial, "other calls are unknown") {
  client.open("/grpc.health.v1.Health/Check");
  talk();
  CHECK(client.told["grpc-status"] == "12");
  client.open(delta);
  client.send(
      protobuf::message().string(2, type_of(xds::kind::cluster)).bytes());
  talk();
  CHECK(client.told["grpc-message"] ==
        "the first request must contain the proxy's service ID in node.id");
}

TEST_CASE_FIXTURE(proxy_trial, "a program that names services is led to their "
                               "instances") {
  client.open("/envoy.service.discovery.v3.AggregatedDiscoveryService/"
              "StreamAggregatedResources");
  client.send(protobuf::message()
                  .embed(2, protobuf::message().string(1, "any"))
                  .explicit_string(3, "web")
                  .string(4, type_of(xds::kind::listener))
                  .bytes());
  talk();
  answer("/v1/discovery-chain/web", R"({"Chain":{"StartNode":"a","Nodes":{
    "a":{"Resolver":{"Target":"t"}}},"Targets":{"t":{"Name":"to-web",
    "Service":"web","Datacenter":"dc1"}}}})");
  CHECK(hear().empty());
  answer("/v1/config/service-resolver/web", "", 404);
  answer("/v1/health/service/web", R"([{"Service":{"Address":"10.0.0.1",
    "Port":80}}])");
  auto told = hear();
  REQUIRE(told.size() == 1);
  CHECK(told[0].find("to-web") != std::string::npos);
  client.send(protobuf::message()
                  .explicit_string(3, "to-web")
                  .string(4, type_of(xds::kind::endpoints))
                  .bytes());
  told = talk();
  REQUIRE(told.size() == 1);
  CHECK(told[0].find("10.0.0.1") != std::string::npos);
}

TEST_CASE_FIXTURE(proxy_trial, "when a proxy is gone, its questions end") {
  begin();
  caf::anon_send(session, at::closed::value);
  world.settle();
  CHECK(api.closed == 2);
}

} // namespace proxy_session_test
} // namespace praetor::actors
