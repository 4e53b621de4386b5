#include "protocol/model/mesh/discovery_chain.hpp"

#include "protocol/model/mesh/chain_budget.hpp"
#include "protocol/model/mesh/chain_hash.hpp"
#include "protocol/model/query.hpp"

#include <doctest/doctest.h>

namespace discovery_chain_test {

using namespace praetor;
using namespace praetor::model;

// A list of entries that rejects changes as the state does.
class some_entries final : public entry_source {
public:
  config_entry_ptr find(entry_kind kind, std::string_view name) const override {
    for (auto& one : all_)
      if (kind_of(*one) == kind && equal_folded(one->name, name))
        return one;
    return nullptr;
  }
  config_entry_list list(entry_kind kind) const override {
    auto found = all_;
    std::erase_if(found, [&](auto& one) { return kind_of(*one) != kind; });
    return found;
  }
  std::string put(std::string name, entry_body body) {
    auto made = std::make_shared<config_entry>();
    made->name = std::move(name);
    made->body = std::move(body);
    normalize(*made);
    config_entry_ptr next = made;
    if (auto ok = check_change(*this, kind_of(*next), next->name, next); !ok)
      return ok.failure().text;
    drop(kind_of(*next), next->name);
    all_.push_back(next);
    return "";
  }
  std::string remove(entry_kind kind, const std::string& name) {
    if (auto ok = check_change(*this, kind, name, nullptr); !ok)
      return ok.failure().text;
    drop(kind, name);
    return "";
  }
  void http(std::initializer_list<const char*> names) {
    for (auto* name : names)
      REQUIRE(put(name, service_defaults{"http", {}, {}, ""}) == "");
  }

private:
  void drop(entry_kind kind, const std::string& name) {
    std::erase_if(all_, [&](auto& one) {
      return kind_of(*one) == kind && equal_folded(one->name, name);
    });
  }
  config_entry_list all_;
};

chain_request ask(std::string service) {
  return {std::move(service), "dc1", "dc1", "td.consul", "", "", {}};
}

compiled_chain compiled(const chain_request& asked, const some_entries& from) {
  auto made = compile_chain(asked, from);
  REQUIRE(made);
  return *made;
}

service_splitter split(std::vector<service_split> all) {
  return {std::move(all)};
}

const chain_resolver& resolver_of(const compiled_chain& chain,
                                  const std::string& key) {
  return std::get<chain_resolver>(chain.nodes.at(key).what);
}

TEST_CASE("without entries a chain leads to the service itself") {
  some_entries none;
  auto chain = compiled(ask("web"), none);
  CHECK(chain.protocol == "tcp");
  CHECK(chain.start == "resolver:web.default.dc1");
  auto& end = resolver_of(chain, chain.start);
  CHECK(end.is_default);
  CHECK(end.connect_timeout == std::chrono::seconds(5));
  auto& target = chain.targets.at("web.default.dc1");
  CHECK(target.sni == "web.default.dc1.internal.td.consul");
  CHECK(target.name == target.sni);
  CHECK(compile_chain(ask(""), none).failure().text ==
        "serviceName is required");
}

TEST_CASE("a subset, a redirect and a failover lead elsewhere") {
  some_entries all;
  service_resolver to;
  to.default_subset = "v1";
  to.subsets["v1"].filter = "x";
  to.failover["*"].datacenters = {"dc1", "dc2"};
  REQUIRE(all.put("b", to) == "");
  service_resolver from;
  from.redirect.emplace().service = "b";
  REQUIRE(all.put("a", from) == "");
  auto chain = compiled(ask("a"), all);
  CHECK(chain.start == "resolver:v1.b.default.dc1");
  CHECK(resolver_of(chain, chain.start).failover ==
        std::vector<std::string>{"v1.b.default.dc2"});
  CHECK(chain.targets.size() == 2);
  CHECK(chain.targets.at("v1.b.default.dc2").how.filter == "x");
  from.redirect->service = "a";
  CHECK(all.put("b", from) ==
        "detected circular resolver redirect: [b.default.dc1 -> a.default.dc1 "
        "-> b.default.dc1]");
}

TEST_CASE("a chain shows split definitions up to their limit") {
  some_entries all;
  all.http({"a", "b", "c"});
  service_split large{{10000}};
  large.request_headers.emplace().set["x"] = std::string(600'000, 'x');
  REQUIRE(all.put("b", split({large})) == "");
  REQUIRE(all.put("c", split({{{10000}, "b"}})) == "");
  REQUIRE(all.put("a", split({{{5000}, "b"}, {{5000}, "c"}})) == "");
  auto chain = compiled(ask("a"), all);
  CHECK(chain.nodes.at(chain.start).split_definitions == std::vector{large});
}

TEST_CASE("splits of splits are splits of the first") {
  some_entries all;
  all.http({"a", "b", "c"});
  REQUIRE(all.put("b", split({{{6000}, "c", "", ""}, {{4000}, "", "", ""}})) ==
          "");
  REQUIRE(all.put("a", split({{{5000}, "b", "", ""}, {{5000}, "", "", ""}})) ==
          "");
  auto chain = compiled(ask("a"), all);
  CHECK(chain.start == "splitter:a.default");
  CHECK(std::get<chain_splits>(chain.nodes.at(chain.start).what) ==
        chain_splits{{{3000}, "resolver:c.default.dc1"},
                     {{2000}, "resolver:b.default.dc1"},
                     {{5000}, "resolver:a.default.dc1"}});
  CHECK_FALSE(chain.nodes.contains("splitter:b.default"));
  CHECK(all.put("c", split({{{10000}, "b", "", ""}})) ==
        "detected circular reference: [splitter:c.default -> "
        "splitter:b.default -> splitter:c.default]");
}

TEST_CASE("a router leads what it does not name to its own service") {
  some_entries all;
  all.http({"a", "b"});
  service_router router;
  router.routes.emplace().resize(2);
  (*router.routes)[1].destination.emplace().service = "b";
  REQUIRE(all.put("a", router) == "");
  auto chain = compiled(ask("a"), all);
  auto& first = chain.nodes.at("router:a.default");
  auto& routes = std::get<chain_routes>(first.what);
  REQUIRE(routes.size() == 3);
  CHECK(routes[0].next == "resolver:a.default.dc1");
  CHECK(routes[1].next == "resolver:b.default.dc1");
  CHECK(routes[2].definition.match->http->path_prefix == "/");
  // A client with another protocol skips the routes.
  auto asked = ask("a");
  asked.protocol = "tcp";
  auto plain = compiled(asked, all);
  CHECK(plain.start == "resolver:a.default.dc1");
  CHECK(plain.customization == "96f2c150");
}

TEST_CASE("all of a chain speaks one protocol, and routes need http") {
  some_entries all;
  auto refused = std::string("discovery chain \"a\" uses a protocol \"tcp\" "
                             "that does not permit advanced routing or "
                             "splitting behavior");
  CHECK(all.put("a", split({{{10000}, "", "", ""}})) == refused);
  all.http({"a"});
  CHECK(all.put("a", split({{{10000}, "b", "", ""}})) == refused); // b: tcp
  REQUIRE(all.put("a", split({{{10000}, "", "", ""}})) == "");
  CHECK(all.remove(entry_kind::service_defaults, "a") == refused);
  REQUIRE(all.remove(entry_kind::service_splitter, "a") == "");
  CHECK(all.remove(entry_kind::service_defaults, "a") == "");
}

TEST_CASE("a listener speaks the protocol of its services") {
  some_entries all;
  ingress_gateway gateway;
  gateway.listeners.emplace().push_back(
      {80, "http", std::vector<ingress_service>{{"a", {}}}});
  CHECK(all.put("g", gateway) == "service \"a\" has protocol \"tcp\", which "
                                 "does not match defined listener protocol "
                                 "\"http\"");
  all.http({"a"});
  REQUIRE(all.put("g", gateway) == "");
  CHECK(all.remove(entry_kind::service_defaults, "a")
            .starts_with("service \"a\" has protocol \"tcp\""));
  CHECK(all.put("g", terminating_gateway{}) ==
        "cannot create a \"terminating-gateway\" config entry with name "
        "\"g\", a \"ingress-gateway\" config entry with that name already "
        "exists");
}

TEST_CASE("the defaults of all proxies give a protocol, too") {
  some_entries all;
  proxy_defaults given{{R"({"protocol":"HTTP"})"}, {}, {}};
  REQUIRE(all.put("global", given) == "");
  CHECK(protocol_of(all, "x") == "http");
  REQUIRE(all.put("x", service_defaults{}) == "");
  CHECK(protocol_of(all, "x") == "tcp");
}

TEST_CASE("a service outside has a name of its own and nothing else") {
  some_entries all;
  REQUIRE(all.put("a", service_defaults{"", {"local"}, {}, "out.example"}) ==
          "");
  auto chain = compiled(ask("a"), all);
  auto& target = chain.targets.begin()->second;
  CHECK(target.external);
  CHECK(target.sni == "out.example");
  CHECK(target.mesh_gateway_mode == "");
  service_resolver with;
  with.subsets["v1"];
  CHECK(all.put("a", with) == "service \"a\" has an external SNI set; cannot "
                              "define subsets for external services");
}

TEST_CASE("mesh gateways are between datacenters only") {
  some_entries all;
  REQUIRE(all.put("a", service_defaults{"", {"local"}, {}, ""}) == "");
  auto asked = ask("a");
  CHECK(compiled(asked, all).targets.begin()->second.mesh_gateway_mode == "");
  asked.datacenter = "dc2";
  CHECK(compiled(asked, all).targets.begin()->second.mesh_gateway_mode ==
        "local");
  asked.mesh_gateway_mode = "remote";
  auto chain = compiled(asked, all);
  CHECK(chain.targets.begin()->second.mesh_gateway_mode == "remote");
  CHECK(chain.customization == "dd412229");
}

TEST_CASE("what a client changes has the hash that Consul gives it") {
  using namespace std::chrono_literals;
  CHECK(chain_customization{"", "", {}, false}.hash() == "");
  CHECK(chain_customization{"", "grpc", {}, true}.hash() == "ef15b5b5");
  CHECK(chain_customization{"", "", 7s, true}.hash() == "8b1bc506");
  CHECK(chain_customization{"", "http2", 9s, true}.hash() == "cabe4180");
}

TEST_CASE("entries that multiply one another are refused") {
  some_entries all;
  std::string last = "s0";
  all.http({"s0"});
  std::string fault;
  for (int i = 1; i < 70 && fault.empty(); ++i) {
    auto name = "s" + std::to_string(i);
    all.http({name.c_str()});
    fault = all.put(
        name, split({{{5000}, last, "", ""}, {{5000}, last, "", "other"}}));
    last = name;
  }
  CHECK(fault.find("more than") != std::string::npos);
}

service_resolver failing_over(int subsets, int datacenters) {
  service_resolver resolver;
  for (int i = 0; i < subsets; ++i)
    resolver.subsets["v" + std::to_string(i)];
  for (int i = 0; i < datacenters; ++i)
    resolver.failover["*"].datacenters.push_back("d" + std::to_string(i));
  return resolver;
}

TEST_CASE("an oversized chain applies, but cannot be proposed or read") {
  some_entries entries;
  entries.http({"web"});
  auto resolver = failing_over(1000, 1000);
  service_splitter splitter;
  for (auto& [name, subset] : resolver.subsets)
    splitter.splits.push_back({{10}, "", name});
  REQUIRE(entries.put("web", resolver) == "");
  auto kind = entry_kind::service_splitter;
  auto entry =
      std::make_shared<const config_entry>(config_entry{"web", splitter});
  CHECK_FALSE(check_chain_sizes(entries, kind, "web", entry));
  CHECK(entries.put("web", splitter) == "");
  CHECK(compile_chain(ask("web"), entries).failure().code == errc::too_large);
  CHECK(
      chain_protocol("web", entries, expansion_budget(limit_on::chain_bytes)));
  CHECK(check_chain_sizes(entries, kind, "web", nullptr));
}

TEST_CASE("as in earlier releases, a failover target with a known ID passes") {
  some_entries entries;
  entries.http({"web", "db", "x.db"});
  auto resolver = failing_over(2, 0);
  resolver.failover["v0"] = {"x.db"};
  resolver.failover["v1"] = {"db", "x"}; // db has no such subset
  REQUIRE(entries.put("web", resolver) == "");
  CHECK(entries.put("web", split({{{5000}, "", "v0"}, {{5000}, "", "v1"}})) ==
        "");
  CHECK(entries.put("web", split({{{5000}, "", "v1"}, {{5000}, "", "v0"}})) !=
        "");
}

} // namespace discovery_chain_test
