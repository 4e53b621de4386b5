#include "actors/serving/admission.hpp"

#include "actors/serving/rate_limiter.hpp"
#include "http/uri.hpp"
#include "tests/unit/actors/serving/http/session_world.hpp"

namespace praetor::actors::admission_test {
namespace {

using namespace std::chrono_literals;
using session_world::has;
using session_world::session_fixture;

TEST_CASE_FIXTURE(session_fixture, "a backlog of writes rejects only writes") {
  services.admission = std::make_shared<admission_gates>();
  std::vector<backlog_gate::lease> pending;
  while (
      pending.emplace_back(services.admission->writes.enter(world.time.now())))
    world.pass(5ms);
  auto response_to = [&](const std::string& method) {
    auto session = connect();
    send(session, method + " /v1/kv/new HTTP/1.1\r\nHost: x\r\n\r\n");
    return session.client->got;
  };
  CHECK(has(response_to("PUT"), "HTTP/1.1 503"));
  CHECK(has(response_to("GET"), "HTTP/1.1 404"));
  auto transact = [&] {
    auto session = connect();
    send(session,
         "PUT /v1/txn HTTP/1.1\r\nHost: x\r\nContent-Length: 2000\r\n\r\n" +
             std::string(2000, '?'));
    return session.client->got;
  };
  auto rejection = transact();
  CHECK(has(rejection, "HTTP/1.1 503"));
  pending.clear();
  CHECK(has(response_to("PUT"), "HTTP/1.1 200"));

  remote_reply from_server;
  from_server.status = 503;
  from_server.body = rejection.substr(rejection.find("\r\n\r\n") + 4);
  note_server_response(services, from_server);
  CHECK(has(transact(), "HTTP/1.1 503"));
  world.pass(200ms);
  CHECK(has(transact(), "HTTP/1.1 400"));
}

TEST_CASE_FIXTURE(session_fixture,
                  "a backlog of writes spares a light client") {
  services.admission = std::make_shared<admission_gates>();
  const model::command put = model::kv_operation{};
  std::vector<backlog_gate::lease> pending;
  for (int rejected = 0; rejected < 50; world.pass(5ms)) {
    if (auto lease = admit_write(services, put, client_id{1}))
      pending.push_back(*lease);
    else
      ++rejected;
  }
  CHECK(admit_write(services, put, client_id{2}));
  CHECK_FALSE(admit_write(services, put, client_id{1}));
  CHECK(admit_write(services, model::client_limit_set{}, client_id{1}));
}

TEST_CASE_FIXTURE(session_fixture, "late forwarded requests are rejected, "
                                   "unless locks or operators need them") {
  auto is_rejected = [&](const char* method, const char* target) {
    remote_request origin;
    origin.received_at = io::steady_now() - 3s;
    services.admission = std::make_shared<admission_gates>();
    for (int i = 0; i < 300; ++i)
      services.admission->forwarded.admit(3s, origin.received_at + (i * 1s));
    http::request request;
    request.method_text = method;
    request.verb = http::method_named(method);
    request.target = target;
    REQUIRE(http::read_target(request));
    auto routed = http::dispatch(request, *services.node_context);
    return admit_request(services, request, routed, origin, {}) != nullptr;
  };
  CHECK(is_rejected("GET", "/v1/kv/a"));
  CHECK(is_rejected("PUT", "/v1/kv/a"));
  CHECK_FALSE(is_rejected("GET", "/v1/kv/a?index=5"));
  CHECK_FALSE(is_rejected(
      "PUT", "/v1/kv/a?release=0a0a0a0a-1111-2222-3333-444444444444"));
  CHECK_FALSE(is_rejected("GET", "/v1/operator/raft/configuration"));
  CHECK_FALSE(is_rejected(
      "PUT", "/v1/session/renew/0a0a0a0a-1111-2222-3333-444444444444"));
}

TEST_CASE_FIXTURE(session_fixture,
                  "a POST for a discovery chain counts against read_rate") {
  server_rate_limiter limiter;
  services.rate_limiter = &limiter;
  server_rate_settings rates;
  rates.mode = "enforcing";
  auto is_rejected = [&](const char* target) {
    limiter.configure(rates);
    http::request request;
    request.method_text = "POST";
    request.verb = http::method::post;
    request.target = target;
    request.body = R"({"OverrideProtocol":"http"})";
    REQUIRE(http::read_target(request));
    auto node = *services.node_context;
    node.connect = true;
    return apply_rate_limit(services, request, http::dispatch(request, node),
                            {}) != nullptr;
  };
  rates.write_rate = 0;
  CHECK_FALSE(is_rejected("/v1/discovery-chain/web"));
  std::swap(rates.read_rate, rates.write_rate);
  CHECK(is_rejected("/v1/discovery-chain/web"));
  services.rate_limiter = nullptr;
}

} // namespace
} // namespace praetor::actors::admission_test
