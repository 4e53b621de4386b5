#include "storage/state/mesh/mesh_table.hpp"

#include "storage/state/codec.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace mesh_table_test {

using namespace praetor;
using namespace praetor::model;
using storage::state;

const std::string id_a = "00000000-0000-4000-8000-00000000000a";
const std::string id_b = "00000000-0000-4000-8000-00000000000b";

outcome run(state& on, const command& what, change_set* told = nullptr) {
  change_set changes;
  auto out = apply(on, on.applied + 1, what, told ? *told : changes);
  if (on.mesh)
    on.mesh->check_invariants();
  return out;
}

outcome change(state& on, const mesh_change& what, change_set* told = nullptr) {
  return run(on, mesh_command{encode_change(what)}, told);
}

config_put put(std::string name, entry_body body) {
  config_put made;
  made.entry.name = std::move(name);
  made.entry.body = std::move(body);
  return made;
}

void add(state& on, const std::string& name, const std::string& kind = "",
         const std::string& node = "n") {
  catalog_register made;
  made.node.name = node;
  auto& added = made.service.emplace();
  added.id = added.name = name;
  added.kind = kind;
  REQUIRE(run(on, made).failure.code == errc::ok);
}

read_answer ask(const state& of, query_kind kind, const std::string& name) {
  read_query query;
  query.kind = kind;
  query.name = name;
  return evaluate(of, query);
}

gateway_link_list links(const state& of, const std::string& gateway) {
  auto answer = ask(of, query_kind::gateway_services, gateway);
  return std::get<gateway_link_list>(
      std::get<mesh_answer_ptr>(answer.records)->what);
}

std::string names(const gateway_link_list& all) {
  std::string out;
  for (auto& one : all)
    out += one.service + ":" + std::to_string(one.port) + " ";
  return out;
}

intention_put allow(const std::string& id, const std::string& from,
                    const std::string& to) {
  intention_put made;
  made.what.id = id;
  made.what.source = parse_end(from);
  made.what.destination = parse_end(to);
  made.what.action = "allow";
  return made;
}

TEST_CASE("an entry keeps the index at which it was made") {
  state on;
  change_set told;
  CHECK(change(on, put("Web", service_defaults{}), &told).accepted);
  CHECK(told.topics ==
        std::vector<std::string>{"config:", "config:service-defaults",
                                 "config:service-defaults/web"});
  change(on, put("web", service_defaults{"http", {}, {}, ""}));
  auto found = on.mesh->find(entry_kind::service_defaults, "WEB");
  REQUIRE(found);
  CHECK(found->name == "web");
  CHECK(found->created == 1);
  CHECK(found->modified == 2);
  change(on, config_remove{entry_kind::service_defaults, "web"});
  CHECK_FALSE(on.mesh->find(entry_kind::service_defaults, "web"));
  CHECK(ask(on, query_kind::config_entries, "").index == 3);
}

TEST_CASE("of a kind that has no entries none are listed") {
  state on;
  change(on, put("web", service_defaults{}));
  auto count = [&](const char* kind) {
    auto answer = ask(on, query_kind::config_entries, kind);
    return std::get<config_entry_list>(
               std::get<mesh_answer_ptr>(answer.records)->what)
        .size();
  };
  CHECK(count("") == 1);
  CHECK(count("service-defaults") == 1);
  CHECK(count("sameness-group") == 0);
}

TEST_CASE("an entry may be put on condition") {
  state on;
  auto once = put("web", service_defaults{});
  once.conditional = true;
  CHECK(change(on, once).accepted);
  CHECK_FALSE(change(on, once).accepted);
  once.index = 1;
  CHECK(change(on, once).accepted);
  CHECK(on.mesh->entries_changed() == 3);
}

TEST_CASE("an entry may be removed on condition") {
  state on;
  change(on, put("web", service_defaults{}));
  auto remove_at = [&](modify_index index) {
    return change(on,
                  config_remove_if{entry_kind::service_defaults, "web", index});
  };
  CHECK_FALSE(remove_at(2).accepted);
  CHECK(on.mesh->find(entry_kind::service_defaults, "web"));
  CHECK(remove_at(1).accepted);
  CHECK_FALSE(on.mesh->find(entry_kind::service_defaults, "web"));
  CHECK_FALSE(remove_at(1).accepted);
}

TEST_CASE("what other entries rest on stays") {
  state on;
  change(on, put("a", service_defaults{"http", {}, {}, ""}));
  change(on, put("a", service_splitter{{{{whole_traffic}, "", "", ""}}}));
  change_set told;
  auto refused =
      change(on, config_remove{entry_kind::service_defaults, "a"}, &told);
  CHECK(refused.failure.text.starts_with("discovery chain \"a\" uses"));
  CHECK(told.empty());
  CHECK(on.mesh->find(entry_kind::service_defaults, "a"));
}

TEST_CASE("of a service named twice for a port the last mention counts") {
  state on;
  change(on, put("web", service_defaults{"http", {}, {}, ""}));
  std::vector<ingress_service> named = {
      {"web", {}}, {"web", std::vector<std::string>{"a.b"}}};
  ingress_gateway gateway;
  gateway.listeners.emplace().push_back({80, "http", named});
  change(on, put("gw", gateway));
  auto found = links(on, "gw");
  REQUIRE(found.size() == 1);
  CHECK(found[0].hosts == std::vector<std::string>{"a.b"});
}

TEST_CASE("an entry for gateways is kept, and no chain depends on it") {
  state on;
  api_gateway edge;
  edge.listeners.emplace();
  REQUIRE(change(on, put("edge", edge)).accepted);
  CHECK(on.mesh->find(entry_kind::api_gateway, "edge")->body ==
        entry_body(edge));
  change(on, put("", mesh_config{}));
  CHECK(on.mesh->find(entry_kind::mesh, "mesh"));
}

TEST_CASE("a wildcard puts all usual services behind a gateway") {
  state on;
  add(on, "web");
  add(on, "gw", "terminating-gateway");
  add(on, "consul");
  std::vector<linked_service> named = {{"*", "ca", "", "", ""},
                                       {"db", "", "", "", "sni"}};
  change(on, put("gw", terminating_gateway{named}));
  CHECK(names(links(on, "gw")) == "db:0 web:0 ");
  CHECK(links(on, "gw")[1].from_wildcard);
  CHECK(links(on, "gw")[1].ca_file == "ca");
  auto before = ask(on, query_kind::gateway_services, "gw").index;
  change_set told;
  catalog_register more;
  more.node.name = "m";
  auto& added = more.service.emplace();
  added.id = added.name = "new";
  auto index_of_new = ask(on, query_kind::health_connect, "new").index;
  run(on, more, &told);
  auto wakes = [&](query_kind kind, const char* name) {
    auto watched = watched_by({.kind = kind, .name = name}).topics;
    return std::ranges::find_first_of(watched, told.topics) != watched.end();
  };
  CHECK(wakes(query_kind::gateway_services, "gw"));
  CHECK(wakes(query_kind::health_connect, "new"));
  CHECK(ask(on, query_kind::health_connect, "new").index > index_of_new);
  CHECK_FALSE(wakes(query_kind::health_connect, "web"));
  CHECK(ask(on, query_kind::health_connect, "web").index ==
        ask(on, query_kind::health_connect, "new").index);
  CHECK_FALSE(wakes(query_kind::ingress_service, "web"));
  CHECK(names(links(on, "gw")) == "db:0 new:0 web:0 ");
  CHECK(ask(on, query_kind::gateway_services, "gw").index > before);
  // A mesh query for the service also finds the gateway.
  auto found = ask(on, query_kind::health_connect, "web");
  REQUIRE(std::get<entry_list>(found.records).size() == 1);
  CHECK(std::get<entry_list>(found.records)[0].service->name == "gw");
  // Tags are those of the service, which a proxy need not have.
  read_query tagged;
  tagged.kind = query_kind::health_connect;
  tagged.name = "web";
  tagged.tag_filter = true;
  tagged.tags = {"none"};
  CHECK(std::get<entry_list>(evaluate(on, tagged).records).size() == 1);
  CHECK(std::get<entry_list>(
            ask(on, query_kind::health_connect, "nobody").records)
            .empty());
}

std::string exports(const state& of) {
  auto answer = ask(of, query_kind::exported_services, "");
  std::string out;
  for (auto& one : std::get<exported_services>(
                       std::get<mesh_answer_ptr>(answer.records)->what)
                       .services) {
    out += one.name + ":";
    for (auto& to : one.consumers)
      out += to.peer + ",";
    out += " ";
  }
  return out;
}

TEST_CASE("exported services are told with all their peers") {
  state on;
  CHECK(exports(on) == "");
  auto to = [](const char* peer) { return service_consumer{"", peer, ""}; };
  change(on, put("default", exported_services{{{"web", "", {to("west")}},
                                               {"consul", "", {to("east")}},
                                               {"db", "", {to("east")}},
                                               {"web", "", {to("east")}}}}));
  CHECK(exports(on) == "db:east, web:east,west, ");
  add(on, "api");
  CHECK(ask(on, query_kind::exported_services, "").index == 1);
  change(on, put("default", exported_services{{{"*", "", {to("east")}},
                                               {"api", "", {to("west")}}}}));
  add(on, "consul");
  add(on, "api-proxy", "connect-proxy");
  CHECK(exports(on) == "api:east,west, ");
  change_set told;
  catalog_register more;
  more.node.name = "m";
  more.service.emplace().id = "new";
  more.service->name = "new";
  run(on, more, &told);
  CHECK(exports(on) == "api:east,west, new:east, ");
  CHECK(ask(on, query_kind::exported_services, "").index == on.applied);
  auto watched = watched_by({.kind = query_kind::exported_services}).topics;
  CHECK(std::find_first_of(watched.begin(), watched.end(), told.topics.begin(),
                           told.topics.end()) != watched.end());
}

TEST_CASE("services behind an ingress gateway speak its protocol") {
  state on;
  add(on, "web");
  add(on, "api");
  add(on, "in", "ingress-gateway");
  change(on, put("api", service_defaults{"http", {}, {}, ""}));
  std::vector<ingress_service> all = {{"*", {}}};
  std::vector<ingress_service> one = {{"web", {}}};
  std::vector<ingress_listener> listeners = {{80, "http", all},
                                             {81, "tcp", one}};
  ingress_gateway gateway;
  gateway.listeners = listeners;
  REQUIRE(change(on, put("in", gateway)).failure.text == "");
  CHECK(names(links(on, "in")) == "api:80 web:81 ");
  auto found = ask(on, query_kind::ingress_service, "api");
  CHECK(std::get<entry_list>(found.records).size() == 1);
  // The links keep the index of the last change of the listeners.
  gateway.tls.enabled = true;
  change(on, put("in", gateway));
  CHECK(links(on, "in")[1].modified < on.applied);
}

TEST_CASE("of several intentions the most exact one decides") {
  state on;
  auto any = allow(id_a, "*", "db");
  any.what.action = "deny";
  change(on, any);
  CHECK(decisive_intention(on, parse_end("web"), parse_end("db"))->id == id_a);
  change(on, allow(id_b, "web", "db"));
  CHECK(decisive_intention(on, parse_end("web"), parse_end("db"))->id == id_b);
  CHECK_FALSE(decisive_intention(on, parse_end("web"), parse_end("api")));
  CHECK(change(on, allow("00000000-0000-4000-8000-00000000000c", "web", "db"))
            .failure.text ==
        "duplicate intention found: ALLOW default/web => default/db (ID: " +
            id_b + ", Precedence: 9)");
  auto other = allow("00000000-0000-4000-8000-00000000000c", "x", "db");
  other.must_exist = true;
  CHECK(change(on, other).failure.text ==
        "Cannot modify non-existent intention: "
        "'00000000-0000-4000-8000-00000000000c'");
  other.what.id = "x";
  CHECK(change(on, other).failure.text ==
        "Intention lookup failed: failed intention lookup: index error: UUID "
        "must be 36 characters");
  CHECK(change(on, intention_remove{id_b}).accepted);
  CHECK(change(on, intention_remove{id_b}).failure.text ==
        "Cannot delete non-existent intention: '" + id_b + "'");
}

TEST_CASE("the intentions for a destination are put as a whole") {
  state on;
  change(on, allow(id_a, "web", "db"));
  change(on, allow(id_b, "web", "api"));
  const std::string id_c = "00000000-0000-4000-8000-00000000000c";
  const std::string id_d = "00000000-0000-4000-8000-00000000000d";
  auto to_db = parse_end("db");
  intentions_set both{
      to_db, {}, {allow(id_c, "web", "db").what, allow(id_d, "*", "db").what}};
  both.all[1].action = "deny";
  CHECK(change(on, both).accepted);
  auto found = mesh_of(on).intentions_for(to_db);
  REQUIRE(found.size() == 2);
  CHECK(found[0]->id == id_a); // keeps its id
  CHECK(found[0]->created < found[0]->modified);
  CHECK(found[1]->id == id_d);
  CHECK(mesh_of(on).intention(id_b));

  auto web = parse_end("web");
  CHECK(change(on, intentions_set{to_db, web}).accepted);
  CHECK(mesh_of(on).intentions_for(to_db).size() == 1);
  CHECK(mesh_of(on).intentions_for(to_db, web).empty());

  both.conditional = true;
  CHECK_FALSE(change(on, both).accepted);
  both.index = mesh_of(on).intentions_for(to_db)[0]->modified;
  auto fault = [&](intentions_set wrong) {
    return change(on, wrong).failure.text;
  };
  auto wrong = both;
  wrong.all[1].source = web;
  wrong.all[1].id = "00000000-0000-4000-8000-00000000000e";
  CHECK(fault(wrong) == "source \"web\" is defined more than once");
  wrong = both;
  wrong.all[1].action = "zap";
  CHECK(fault(wrong).find("Action must be set to 'allow' or 'deny'") !=
        std::string::npos);
  wrong = both;
  wrong.all[0].id = id_b;
  CHECK(fault(wrong) == "an intention has no unique ID");
  wrong = both;
  wrong.destination = parse_end("api");
  wrong.conditional = false;
  CHECK(fault(wrong) ==
        "an intention's source or destination does not match the request");
  CHECK(mesh_of(on).intentions_for(to_db).size() == 1);
  CHECK(change(on, both).accepted);
  mesh_of(on).check_invariants();
}

TEST_CASE("one root signs, and those before it stay until they are removed") {
  state on;
  auto root = [](const char* id) {
    mesh_root made;
    made.id = id;
    return made;
  };
  authority_set first{"cluster", "consul", "{}", false, {root("b")}, 0};
  CHECK(change(on, first).accepted);
  CHECK_FALSE(change(on, first).accepted);
  authority_set second{"other", "consul", "{}", false, {root("a")}, 1};
  CHECK(change(on, second).accepted);
  auto& made = *on.mesh->authority();
  CHECK(made.cluster_id == "other");
  REQUIRE(made.roots.size() == 2);
  CHECK(made.active()->id == "a");
  CHECK(made.roots[1].modified == 3);
  CHECK_FALSE(change(on, roots_remove{{"a"}}).accepted);
  CHECK(change(on, roots_remove{{"a", "b"}}).accepted);
  CHECK(on.mesh->authority()->roots.size() == 1);
}

TEST_CASE("the mesh goes through a snapshot unchanged") {
  state on;
  add(on, "web");
  change(on, put("web", service_defaults{"http", {}, {}, ""}));
  change(on, put("gw", terminating_gateway{}));
  change(on, allow(id_a, "web", "db"));
  change(on, authority_set{"c", "consul", "{}", false, {mesh_root{}}, 0});
  storage::state_encoder encoder(on);
  storage::state_decoder decoder;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    REQUIRE(decoder.feed(chunk));
  auto back = std::move(decoder).finish();
  REQUIRE(back);
  REQUIRE(back->mesh);
  CHECK(back->mesh->indexes() == on.mesh->indexes());
  REQUIRE(back->mesh->entries().size() == 2);
  for (std::size_t i = 0; i < 2; ++i)
    CHECK(*back->mesh->entries()[i] == *on.mesh->entries()[i]);
  CHECK(*back->mesh->intention(id_a) == *on.mesh->intention(id_a));
  CHECK(*back->mesh->authority() == *on.mesh->authority());
}

TEST_CASE("a command whose change cannot be read is refused") {
  state on;
  CHECK(run(on, mesh_command{"zap"}).failure.code == errc::corrupt);
  CHECK_FALSE(on.mesh);
}

TEST_CASE("single requests are permitted only where there are some") {
  state on;
  intentions_set set{parse_end("db"), {}, {allow(id_a, "web", "db").what}};
  set.all[0].action.clear();
  set.all[0].permissions_json.text = R"([{"Action":"allow"}])";
  const std::string refused = "service \"db\" has protocol \"tcp\", which is "
                              "incompatible with L7 intentions permissions";
  CHECK(change(on, set).failure.text == refused);
  CHECK(change(on, put("db", service_defaults{"http", {}, {}, ""})).accepted);
  CHECK(change(on, set).accepted);
  CHECK(change(on, put("db", service_defaults{})).failure.text == refused);
  CHECK(change(on, put("web", service_defaults{})).accepted);
}

TEST_CASE("intentions that came before their protocols do not block entries") {
  state on;
  for (auto& [id, to] : {std::pair{id_a, "a"}, std::pair{id_b, "b"}}) {
    auto one = allow(id, "web", to);
    one.what.action.clear();
    one.what.permissions_json.text = R"([{"Action":"allow"}])";
    CHECK(change(on, one).accepted);
  }
  for (auto* name : {"a", "b"})
    CHECK(change(on, put(name, service_defaults{"http", {}, {}, ""})).accepted);
}

TEST_CASE("intentions are found by their ends after they move or go") {
  state on;
  auto write = [&](const std::string& id, const char* destination) {
    intention rule;
    rule.id = id;
    rule.source.name = "web";
    rule.destination.name = destination;
    rule.action = "allow";
    REQUIRE(change(on, intention_put{rule}).failure.code == errc::ok);
  };
  auto count_to = [&](const char* name) {
    return on.mesh->intentions_to({"default", name}).size();
  };
  write(id_a, "db");
  write(id_b, "*");
  CHECK(count_to("DB") == 2);
  CHECK(count_to("*") == 1);
  CHECK(on.mesh->intentions_for({"default", "DB"}).empty());
  write(id_a, "cache");
  CHECK(count_to("db") == 1);
  CHECK(on.mesh->intentions_to({"default", "cache"}).at(0)->id == id_a);
  change(on, intention_remove{id_a});
  CHECK(count_to("cache") == 1);
}

} // namespace mesh_table_test
