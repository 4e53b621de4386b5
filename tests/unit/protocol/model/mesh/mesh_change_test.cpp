#include "protocol/model/mesh/mesh_change.hpp"

#include <doctest/doctest.h>

namespace mesh_change_test {

using namespace praetor;
using namespace praetor::model;

// One body of each kind, with a value in every field.
std::vector<entry_body> bodies() {
  exposure expose{true, {{1, "/p", 2, "http", true}}};
  service_route route;
  route.match.emplace().http =
      http_match{"e",
                 "p",
                 "r",
                 {{"h", true, "e", "p", "s", "r", true}},
                 {{"q", true, "e", "r"}},
                 {"GET"}};
  route.destination =
      route_destination{span(5), "s", "v", "n", "/", 3, true, {503, 504}};
  service_resolver resolver;
  resolver.default_subset = "v1";
  resolver.subsets["v1"] = {"f", true};
  resolver.redirect = service_redirect{"s", "v", "n", "d"};
  resolver.failover["*"] = {"s", "v", "n", {"dc2"}};
  resolver.connect_timeout = span(7);
  std::vector<std::string> hosts = {"h"};
  std::vector<ingress_service> inside = {{"s", hosts}, {"t", {}}};
  return {
      service_defaults{"http", {"local"}, expose, "sni"},
      proxy_defaults{{"{}"}, {"remote"}, expose},
      service_router{std::vector<service_route>{route, {}}},
      service_router{},
      service_splitter{{{{-1}, "s", "v", "n"}}},
      resolver,
      ingress_gateway{{true}, std::vector<ingress_listener>{{1, "p", inside}}},
      terminating_gateway{
          std::vector<linked_service>{{"s", "ca", "cert", "key", "sni"}}},
      exported_services{{{"s", "n", {{"part", "peer", "group"}}}}}};
}

std::vector<mesh_change> examples() {
  std::vector<mesh_change> all;
  for (auto& body : bodies())
    all.push_back(config_put{{"name", body, {{"k", "v"}}, 1, 2, 3}, true, 4});
  all.push_back(config_remove{entry_kind::service_resolver, "x"});
  all.push_back(config_remove_if{entry_kind::service_resolver, "x", 12});
  intention what{"id",   "why", {"ns", "a"},  {"ns", "b"}, "consul", "deny",
                 "addr", 5,     {{"k", "v"}}, "then",      "later",  6,
                 7};
  config_put later;
  later.entry.body = service_defaults{"http", {}, {}, "sni"};
  std::get<service_defaults>(later.entry.body).mode = "direct";
  all.push_back(later);
  all.push_back(intention_put{what, true});
  all.push_back(intention_remove{"id"});
  mesh_root root{"id",  "name", 1,    "key id", "from", "until", "cert",
                 "key", {"i"},  true, "ec",     256,    8,       9};
  all.push_back(authority_set{"cluster", "consul", "{}", true, {root}, 10});
  all.push_back(roots_remove{{"id"}});
  all.push_back(intentions_set{{"ns", "b"}, {{"ns", "a"}}, {what}, true, 11});
  all.push_back(intentions_set{{"ns", "b"}, {}, {what, what}, false, 0});
  auto for_requests = what;
  for_requests.permissions_json.text = R"([{"Action":"allow"}])";
  for_requests.token_json.text = "{}";
  all.push_back(intentions_set{{"ns", "b"}, {}, {for_requests}, false, 0});
  for_requests.meta.clear();
  all.push_back(intention_put{for_requests, false});
  return all;
}

TEST_CASE("a change of the mesh comes back from its bytes with every field") {
  for (auto& one : examples()) {
    CAPTURE(one.index());
    auto bytes = encode_change(one);
    auto back = decode_change(bytes);
    REQUIRE(back);
    CHECK(*back == one);
    for (std::size_t size = 0; size < bytes.size(); ++size)
      CHECK_FALSE(decode_change(std::string_view(bytes).substr(0, size)));
    CHECK_FALSE(decode_change(bytes + '\0'));
  }
}

TEST_CASE("any byte of a change may be wrong") {
  for (auto& one : examples()) {
    auto bytes = encode_change(one);
    for (std::size_t i = 0; i < bytes.size(); ++i)
      for (int flip : {0x01, 0x80, 0xFF}) {
        auto wrong = bytes;
        wrong[i] = static_cast<char>(wrong[i] ^ flip);
        if (auto back = decode_change(wrong))
          CHECK(decode_change(encode_change(*back)));
      }
  }
}

} // namespace mesh_change_test
