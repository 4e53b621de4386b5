#include "actors/grpc/grpc_api.hpp"

#include "actors/grpc/ready_servers.hpp"
#include "actors/proxies/session.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "tests/support/grpc_client.hpp"
#include "tests/unit/actors/serving/http/session_world.hpp"

namespace praetor::actors::grpc_api_test {

using namespace std::chrono_literals;

constexpr const char* features =
    "dataplane.DataplaneService/GetSupportedDataplaneFeatures";
constexpr const char* server_watch =
    "serverdiscovery.ServerDiscoveryService/WatchServers";
constexpr const char* accessor = "10000000-0000-4000-8000-000000000003";
constexpr const char* secret = "10000000-0000-4000-8000-000000000004";

struct grpc_fixture : session_world::access_fixture {
  tests::grpc_client client;
  std::shared_ptr<tests::client_side> side =
      std::make_shared<tests::client_side>();
  grpc_api_actor api;
  proxy_session_actor session;

  grpc_fixture() {
    auto open_session = [this] {
      return open.emplace_back(world.spawn(
          http_session, static_cast<const http_services*>(&services)));
    };
    api = world.spawn(grpc_api, std::make_shared<const grpc_api_parts>(
                                    grpc_api_parts{&services, open_session}));
    auto parts = std::make_shared<proxy_session_parts>();
    parts->time = &world.time;
    parts->api = api;
    session = world.spawn(proxy_session,
                          std::shared_ptr<const proxy_session_parts>(parts));
    world.tell(
        session, at::adopt::value,
        stream_handover{std::make_shared<std::unique_ptr<io::byte_stream>>(
            std::make_unique<tests::fake_stream>(side))});
    auto leader = *raft.readers->raft.current_leadership();
    leader.peer_addresses = {"127.0.0.1:8300", "127.0.0.2:8300"};
    raft.readers->raft.set_leadership(leader);
    add_server("127.0.0.1");
  }
  ~grpc_fixture() {
    world.kill(session);
    world.kill(api);
  }

  void add_server(const std::string& address,
                  const char* status = model::check_status::passing) {
    model::catalog_register entry;
    entry.node.name = entry.node.address = address;
    entry.node.tagged_addresses = model::string_map{{"wan", "127.0.1.1"}};
    model::service server;
    server.id = server.name = storage::server_service;
    server.port = 8300;
    entry.service = server;
    auto& check = entry.checks.emplace_back();
    check.id = check.name = storage::alive_check;
    check.status = status;
    REQUIRE(raft.put(entry).failure.text.empty());
  }
  // These return the number of messages that the client has received.
  std::size_t after(span delay) {
    world.pass(delay);
    return client.receive(std::exchange(side->got, {})).size();
  }
  std::size_t call(const std::string& method, const std::string& token,
                   int messages = 1, const std::string& request = {}) {
    client.open("/hashicorp.consul." + method, {{"x-consul-token", token}});
    for (int i = 0; i < messages; ++i)
      client.send(request);
    client.finish();
    world.tell(session, at::received::value,
               received_bytes{
                   std::make_shared<const std::string>(client.take_output())});
    return after(0s);
  }
};

TEST_CASE_FIXTURE(grpc_fixture, "a server watch sends only changes, needs no "
                                "HTTP session, and ends with its token") {
  CHECK(call(server_watch, secret) == 1);
  add_server("127.0.0.9"); // not a Raft peer
  CHECK(after(31s) == 0);
  CHECK(open.size() == 1);
  CHECK_FALSE(world.is_alive(open.at(0)));
  add_server("127.0.0.2");
  CHECK(after(2 * grpc_watch_interval) == 1);
  add_server("127.0.0.2", model::check_status::critical);
  CHECK(after(2 * grpc_watch_interval) == 1);
  change(
      model::acl_remove{model::acl_remove::kind::token, accessor, "root", 0});
  add_server("127.0.0.2");
  CHECK(after(2 * grpc_watch_interval) == 0);
  CHECK(client.told["grpc-status"] == "16");
}

TEST_CASE_FIXTURE(grpc_fixture, "a closed connection cancels its watch") {
  const auto& calls =
      static_cast<grpc_api_ptr>(caf::actor_cast<caf::abstract_actor*>(api))
          ->state.calls;
  call(server_watch, secret);
  CHECK(calls.size() == 1);
  world.tell(session, at::closed::value);
  CHECK(calls.empty());
}

TEST_CASE_FIXTURE(grpc_fixture, "an authenticated connection may be idle") {
  CHECK(call(features, secret) == 1);
  after(5min);
  CHECK(call(features, secret) == 1);
}

TEST_CASE_FIXTURE(grpc_fixture, "failed calls do not hold a connection open") {
  for (const int messages : {0, 2, 1}) {
    CHECK(call(features, "unknown", messages) == 0);
    CHECK(client.told["grpc-status"] == (messages == 1 ? "16" : "3"));
  }
  call("resource.ResourceService/Read", secret);
  CHECK(client.told["grpc-status"] == "12");
  CHECK(call("acl.ACLService/Logout", "", 1,
             protobuf::message().string(1, "unknown").bytes()) == 1);
  after(proxy_silence_max);
  CHECK_FALSE(world.is_alive(session));
}

TEST_CASE_FIXTURE(grpc_fixture, "a server watch can list WAN addresses") {
  CHECK(ready_servers(raft.state().catalog, {"127.0.0.1:8300"}, true)
            .at(0)
            .address == "127.0.1.1");
}

} // namespace praetor::actors::grpc_api_test
