#include "http/xds/configure.hpp"

#include "tests/unit/http/xds/planning.hpp"

namespace xds_configure_test {

using namespace praetor;
using namespace praetor::http::xds;
using namespace praetor::http::xds::planning;

constexpr const char* public_listener = "public_listener:0.0.0.0:21000";

struct proxy : api {
  configuration made;

  result<configuration> plan() {
    return settle([](mesh& all) { return configure_proxy(all, "web-proxy"); });
  }
  const resources& all_of(kind what) {
    auto planned = plan();
    REQUIRE(planned);
    REQUIRE(round.is_complete);
    made = *std::move(planned);
    return made.resources[static_cast<std::size_t>(what)];
  }
  std::string resource(kind what, const std::string& name) {
    auto& all = all_of(what);
    REQUIRE(all.count(name));
    return *all.at(name).bytes;
  }
  // The rules of the public listener: those of its first filter.
  std::string rules() {
    return std::string(
        inside(resource(kind::listener, public_listener), {3, 3, 4, 2, 1}));
  }
  void become_gateway(const std::string& kind_of_it) {
    bodies[self] = R"({"Kind":")" + kind_of_it +
                   R"(","ID":"web-proxy","Service":"web","Port":8443})";
  }
};

TEST_CASE_FIXTURE(proxy, "a sidecar proves its service, and wants each "
                         "upstream to prove its own") {
  auto cluster = resource(kind::cluster, "name.db");
  CHECK(inside(cluster, {24, 3, 2, 2}) == "sni.db");
  CHECK(inside(cluster, {24, 3, 2, 1, 8, 1, 15, 2, 1}) ==
        "spiffe://td.consul/ns/default/dc/dc1/svc/db");
  auto found = resource(kind::endpoints, "name.db");
  CHECK(inside(found, {2, 2, 1, 1, 1, 2}) == "10.0.0.1");
  auto trusted = resource(kind::secret, "roots");
  CHECK(inside(trusted, {4, 1, 3}) == "one\ntwo\n");
  auto own = resource(kind::secret, "leaf");
  CHECK(inside(own, {2, 2, 3}) == "key");
  auto out = resource(kind::listener, "db:127.0.0.1:9191");
  CHECK(inside(out, {3, 3, 4, 2, 2}) == "name.db");
  CHECK(made.fault.empty());
}

TEST_CASE_FIXTURE(proxy, "an upstream without an answer does not keep the "
                         "others from working, and the intentions do") {
  statuses = {{db_chain, 0}, {intentions, 0}};
  (void)plan();
  CHECK(!round.is_complete);
  CHECK(!round.refusal);
  statuses.erase(intentions);
  CHECK(all_of(kind::listener).size() == 1);
  CHECK(all_of(kind::listener).contains(public_listener));
}

TEST_CASE_FIXTURE(proxy, "a token that gets no certificate gets nothing") {
  statuses[leaf] = 403;
  CHECK(!plan());
  REQUIRE(round.refusal);
  CHECK(round.refusal->status() == 403);
}

TEST_CASE_FIXTURE(proxy, "a service that is no proxy is not configured") {
  bodies[self] = R"({"ID":"web-proxy","Service":"web"})";
  auto planned = plan();
  REQUIRE(!planned);
  CHECK(planned.failure().code == errc::bad_input);
}

TEST_CASE_FIXTURE(proxy, "where nothing is denied, rules deny nobody") {
  CHECK(rules() == "\x08\x01"); // denies those that match; there are none
}

TEST_CASE_FIXTURE(proxy, "the first intention that matches a client decides") {
  bodies[intentions] = R"({"web":[{"SourceName":"a.b","Action":"deny"},
    {"SourceName":"c","Action":"allow"},{"SourceName":"a.b","Action":"allow"},
    {"SourceName":"*","Action":"allow"},{"SourceName":"d","Action":"deny"}]})";
  auto text = rules();
  CHECK(text.starts_with("\x08\x01"));
  CHECK(text.find("^spiffe://td\\.consul/ns/default/dc/[^/]+/svc/a\\.b$") !=
        text.npos);
  CHECK(text.find("svc/c$") == text.npos);
  CHECK(text.find("svc/d$") == text.npos);
}

TEST_CASE_FIXTURE(proxy, "where everybody is denied, those that are allowed "
                         "are listed") {
  bodies[intentions] = R"({"web":[{"SourceName":"a","Action":"allow"},
    {"SourceName":"*","Action":"deny"}]})";
  auto text = rules();
  CHECK(text.starts_with("\x12")); // no action: allows those that match
  CHECK(text.find("svc/a$") != text.npos);
}

TEST_CASE_FIXTURE(proxy, "failing instances are told as such, and those whose "
                         "checks have not run serve where no other is left") {
  auto state_of = [this](const std::string& check) {
    bodies[db_proxies] = R"([{"Node":{"Address":"10.0.0.1"},
      "Service":{"Port":5000},"Checks":[{"Status":"critical",)" +
                         check + "}]}]";
    auto found = resource(kind::endpoints, "name.db");
    protobuf::reader in(inside(found, {2, 2}));
    std::uint64_t state = 0;
    while (auto one = in.next())
      if (one->number == 2)
        state = one->integer;
    return state;
  };
  CHECK(state_of(R"("Output":"refused")") == 2);
  CHECK(state_of(R"("Output":"","Type":"ttl")") == 2);
  CHECK(state_of(R"("Output":"","Type":"tcp")") == 5);
}

TEST_CASE_FIXTURE(proxy, "where a service speaks HTTP, its intentions are "
                         "kept for each request") {
  bodies[own_defaults] = R"({"Protocol":"http"})";
  bodies[intentions] = R"({"web":[{"SourceName":"a",
    "Permissions":[{"Action":"allow","HTTP":{"PathExact":"/open"}}]},
    {"SourceName":"*","Action":"deny"}]})";
  auto listener = resource(kind::listener, public_listener);
  CHECK(listener.find("/open") == listener.npos);
  auto routes = resource(kind::route, "public_listener");
  CHECK(routes.find("/open") != routes.npos);
  CHECK(routes.find("svc/a$") != routes.npos);
}

TEST_CASE_FIXTURE(proxy, "a public listener that cannot be read is named") {
  bodies[self] =
      sidecar(R"("Config":{"envoy_public_listener_json":"{\"colour\":1}"},)");
  CHECK(all_of(kind::listener).contains(public_listener));
  CHECK(made.fault ==
        "envoy_public_listener_json: colour: unknown or unsupported field of "
        "Listener; all clients of web are denied");
}

TEST_CASE_FIXTURE(proxy, "no listener of the user's opens the service") {
  bodies[self] = sidecar(R"("Config":{"envoy_public_listener_json":
    "{\"name\":\"mine\",\"filter_chains\":[{\"transport_socket\":)"
                         R"({\"name\":\"plain\"}}]}"},)");
  auto listener = resource(kind::listener, "mine");
  CHECK(inside(listener, {3, 3, 1}) == "envoy.filters.network.rbac");
  CHECK(inside(listener, {3, 6, 1}) == "envoy.transport_sockets.tls");
  CHECK(listener.find("plain") == listener.npos);
}

TEST_CASE_FIXTURE(proxy, "a terminating gateway stands only for services "
                         "whose certificate its token gets") {
  become_gateway("terminating-gateway");
  bodies["/v1/catalog/gateway-services/web"] =
      R"([{"Service":{"Name":"old"}},{"Service":{"Name":"bank"}}])";
  bodies["/v1/agent/connect/ca/leaf/old"] = bodies[leaf];
  bodies["/v1/connect/intentions/match?by=destination&name=old"] = "{}";
  statuses["/v1/agent/connect/ca/leaf/bank"] = 403;
  auto listener = resource(kind::listener, "default:0.0.0.0:8443");
  CHECK(inside(listener, {3, 1, 11}) == "old.default.dc1.internal.td.consul");
  CHECK(listener.find("bank") == listener.npos);
  CHECK(made.fault == "the gateway's ACL token needs service:write on bank");
}

TEST_CASE_FIXTURE(proxy, "a new service changes no listener of a mesh "
                         "gateway") {
  become_gateway("mesh-gateway");
  bodies["/v1/catalog/datacenters"] = R"(["dc1","dc2"])";
  auto before = resource(kind::listener, "default:0.0.0.0:8443");
  CHECK(all_of(kind::cluster).size() == 1);
  CHECK(all_of(kind::cluster).contains("dc2.internal.td.consul"));
  bodies["/v1/catalog/services"] = R"({"db":[],"plain":[]})";
  CHECK(all_of(kind::cluster).size() == 2);
  CHECK(all_of(kind::cluster).contains("db.default.dc1.internal.td.consul"));
  CHECK(resource(kind::listener, "default:0.0.0.0:8443") == before);
}

} // namespace xds_configure_test
