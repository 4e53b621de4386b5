#include "protocol/model/mesh/config_entry.hpp"

#include <doctest/doctest.h>

namespace config_entry_test {

using namespace praetor;
using namespace praetor::model;

// The error in an entry after normalization, as for a request.
std::string fault(const std::string& name, entry_body body) {
  config_entry entry;
  entry.name = name;
  entry.body = std::move(body);
  normalize(entry);
  auto ok = check_entry(entry);
  return ok ? "" : ok.failure().text;
}

std::string fault_of(http_match match) {
  service_router router;
  router.routes.emplace().emplace_back().match.emplace().http = match;
  return fault("x", router);
}

std::string fault_of(ingress_listener listener, bool tls = false) {
  ingress_gateway gateway;
  gateway.tls.enabled = tls;
  gateway.listeners.emplace().push_back(std::move(listener));
  return fault("x", gateway);
}

TEST_CASE("every kind has its name and its body") {
  for (std::size_t i = 0; i < std::size(entry_kind_names); ++i) {
    auto kind = entry_kind_named(entry_kind_names[i]);
    REQUIRE(kind);
    CHECK(blank_body(*kind).index() == i);
    CHECK(name_of(*kind) == entry_kind_names[i]);
  }
  CHECK_FALSE(entry_kind_named("zap"));
}

TEST_CASE("what may be given in several ways is spelt alike") {
  config_entry entry;
  entry.name = "x";
  entry.body = service_defaults{"HTTP", {}, {}, ""};
  normalize(entry);
  CHECK(std::get<service_defaults>(entry.body).protocol == "http");
  entry.body = proxy_defaults{};
  normalize(entry);
  CHECK(entry.name == "global");
  service_router router;
  auto& route = router.routes.emplace().emplace_back();
  route.match.emplace().http.emplace().methods = {"get"};
  route.destination.emplace().service = "y";
  entry.body = router;
  normalize(entry);
  auto& made = std::get<service_router>(entry.body).routes->front();
  CHECK(made.match->http->methods.front() == "GET");
  CHECK(made.destination->name_space.empty());
  ingress_gateway gateway;
  gateway.listeners.emplace().resize(1);
  entry.body = gateway;
  normalize(entry);
  CHECK(std::get<ingress_gateway>(entry.body).listeners->front().protocol ==
        "tcp");
}

TEST_CASE("a route matches by one condition of each kind") {
  http_match match;
  match.path_exact = "x";
  CHECK(fault_of(match) == "Route[0] PathExact doesn't start with '/': \"x\"");
  match.path_exact = "/x";
  match.path_regex = "y";
  CHECK(fault_of(match) == "Route[0] should only contain at most one of "
                           "PathExact, PathPrefix, or PathRegex");
  match = {};
  match.headers.resize(1);
  CHECK(fault_of(match) == "Route[0] Header[0] missing required Name field");
  match.headers[0].name = "h";
  CHECK(fault_of(match) == "Route[0] Header[0] should only contain one of "
                           "Present, Exact, Prefix, Suffix, or Regex");
  match = {};
  match.parameters.push_back({"q", true, "e", ""});
  CHECK(fault_of(match) == "Route[0] QueryParam[0] should only contain one of "
                           "Present, Exact, or Regex");
  match = {};
  match.methods = {"get", "GET"};
  CHECK(fault_of(match) == "Route[0] Methods contains \"GET\" more than once");
  service_router router;
  router.routes.emplace().emplace_back().destination.emplace().prefix_rewrite =
      "/";
  CHECK(fault("x", router) ==
        "Route[0] cannot make use of PrefixRewrite without configuring either "
        "PathExact or PathPrefix");
  CHECK(fault("", service_router{}) == "Name is required");
}

TEST_CASE("splits share all traffic") {
  CHECK(fault("x", service_splitter{}) == "no splits configured");
  CHECK(fault("x", service_splitter{{{{5000}, "", "", ""}}}) ==
        "the sum of all split weights must be 100, not 50.000000");
  CHECK(fault("x", service_splitter{{{{5000}, "", "", ""},
                                     {{5000}, "x", "", ""}}}) ==
        "split destination occurs more than once: service=\"x\", subset=\"\", "
        "namespace=\"\"");
  CHECK(fault("x", service_splitter{
                       {{{9950}, "", "", ""}, {{50}, "y", "", ""}}}) == "");
}

TEST_CASE("a resolver names subsets that it has") {
  service_resolver one;
  one.default_subset = "v1";
  CHECK(fault("x", one) == "DefaultSubset \"v1\" is not a valid subset");
  one.subsets["v1"];
  CHECK(fault("x", one) == "");
  one.subsets["-"];
  CHECK(fault("x", one).starts_with("Subset \"-\" is invalid: must be 63 "));
  one = {};
  one.redirect.emplace();
  CHECK(fault("x", one) == "Redirect is empty");
  one.redirect->subset = "v1";
  CHECK(fault("x", one) ==
        "Redirect.ServiceSubset defined without Redirect.Service");
  one.redirect->service = "x";
  CHECK(fault("x", one) ==
        "Redirect.ServiceSubset \"v1\" is not a valid subset of \"x\"");
  one.failover["*"].service = "y";
  CHECK(fault("x", one) == "Redirect and Failover cannot both be set");
  one.redirect.reset();
  CHECK(fault("x", one) == "");
  one.failover["v2"].service = "y";
  CHECK(fault("x", one) == "Bad Failover[\"v2\"]: not a valid subset");
  one.failover = {{"*", {}}};
  CHECK(fault("x", one) == "Bad Failover[\"*\"] one of Service, ServiceSubset, "
                           "Namespace, or Datacenters is required");
  one = {};
  one.connect_timeout = std::chrono::seconds(-5);
  CHECK(fault("x", one) == "Bad ConnectTimeout '-5s', must be >= 0");
}

TEST_CASE("a listener fits its protocol") {
  auto named = [](std::vector<ingress_service> all, std::string protocol) {
    return ingress_listener{80, std::move(protocol), std::move(all)};
  };
  std::vector<std::string> host = {"a.b"};
  CHECK(fault_of(named({}, "")) ==
        "No service declared for listener with port 80");
  CHECK(fault_of(named({{"*", {}}}, "")) ==
        "Wildcard service name is only valid for protocol = 'http' (listener "
        "on port 80)");
  CHECK(fault_of(named({{"a", host}}, "")) ==
        "Associating hosts to a service is not supported for the tcp protocol "
        "(listener on port 80)");
  CHECK(fault_of(named({{"a", {}}, {"b", {}}}, "tcp")) ==
        "Multiple services per listener are only supported for protocol = "
        "'http' (listener on port 80)");
  CHECK(fault_of(named({{"a", host}, {"b", host}}, "http")) ==
        "Hosts must be unique within a specific listener (listener on port "
        "80)");
  for (auto* wrong : {"", "a..b"}) {
    std::vector<std::string> hosts = {wrong};
    CHECK(fault_of(named({{"a", hosts}}, "http")) ==
          "Host \"" + std::string(wrong) + "\" must be a valid DNS hostname");
  }
  std::vector<std::string> inner = {"a.*.b"};
  CHECK(fault_of(named({{"a", inner}}, "http")).find("leftmost label") !=
        std::string::npos);
  std::vector<std::string> any = {"*"};
  CHECK(fault_of(named({{"a", any}}, "http")) == "");
  CHECK(fault_of(named({{"a", any}}, "http"), true)
            .starts_with("Host '*' is not allowed when TLS is enabled"));
  CHECK(fault_of(named({{"a", {}}}, "zap")) ==
        "protocol must be 'tcp', 'http', 'http2', or 'grpc'. 'zap' is an "
        "unsupported protocol");
}

TEST_CASE("a terminating gateway shows itself by all three files or none") {
  auto gateway = [](std::vector<linked_service> all) {
    return terminating_gateway{std::move(all)};
  };
  CHECK(fault("x", gateway({{"", "", "", "", ""}})) ==
        "Service name cannot be blank.");
  CHECK(fault("x", gateway({{"a", "", "", "", ""}, {"a", "", "", "", ""}})) ==
        "Service \"a\" was specified more than once within a namespace");
  CHECK(fault("x", gateway({{"a", "", "c", "", ""}})) ==
        "Service \"a\" must have a CertFile, CAFile, and KeyFile specified for "
        "TLS origination");
  CHECK(fault("x", gateway({{"a", "ca", "", "", ""}})) == "");
}

TEST_CASE("pairs that users add have their limits") {
  config_entry entry;
  entry.name = "x";
  entry.meta[std::string(129, 'k')] = std::string(513, 'v');
  auto ok = check_entry(entry);
  REQUIRE_FALSE(ok);
  CHECK(ok.failure().text.starts_with("2 errors occurred:"));
}

} // namespace config_entry_test
