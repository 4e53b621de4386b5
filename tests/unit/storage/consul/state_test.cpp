#include "storage/consul/kinds.hpp"
#include "storage/consul/records.hpp"
#include "storage/consul/state.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <doctest/doctest.h>

#include <bit>

namespace state_test {

using namespace praetor;
using namespace praetor::storage;

// Encodes MessagePack like Consul's library, which writes binary data as
// strings.
std::string text(const std::string& x) {
  REQUIRE(x.size() < 65536);
  if (x.size() < 32)
    return static_cast<char>(0xa0 | x.size()) + x;
  return std::string("\xda") + static_cast<char>(x.size() >> 8) +
         static_cast<char>(x.size()) + x;
}

std::string number(std::uint64_t x) {
  std::string out = "\xcf";
  for (int shift = 56; shift >= 0; shift -= 8)
    out += static_cast<char>(x >> shift);
  return out;
}

const std::string nil = "\xc0";
const std::string yes = "\xc3";

using members = std::vector<std::pair<std::string, std::string>>;

std::string map(const members& all) {
  REQUIRE(all.size() < 65536);
  auto out = std::string("\xde") + static_cast<char>(all.size() >> 8) +
             static_cast<char>(all.size());
  for (auto& [key, value] : all)
    out += text(key) + value;
  return out;
}

std::string list(const std::vector<std::string>& all) {
  std::string out(1, static_cast<char>(0x90 | all.size()));
  for (auto& one : all)
    out += one;
  return out;
}

std::string record(char kind, const members& all) {
  return kind + map(all);
}

std::string header() {
  return map({{"LastIndex", number(500)}});
}

std::string a_node() {
  return record(0, {{"Node", text("ext")},
                    {"Address", text("10.1.1.1")},
                    {"Datacenter", text("dc1")},
                    {"TaggedAddresses", nil},
                    {"NodeMeta", map({{"rack", text("r1")}})},
                    {"Service", nil},
                    {"Check", nil},
                    {"CreateIndex", number(10)},
                    {"ModifyIndex", number(11)}});
}

TEST_CASE("nodes, services and checks come over with their indexes") {
  auto service =
      map({{"ID", text("db1")},
           {"Service", text("db")},
           {"Tags", list({text("a"), text("b")})},
           {"Port", number(5432)},
           {"Weights", map({{"Passing", number(3)}, {"Warning", number(2)}})},
           {"Proxy", map({{"Config", map({{"b", yes}, {"a", number(1)}})}})},
           {"CreateIndex", number(20)},
           {"ModifyIndex", number(21)}});
  auto check = map({{"CheckID", text("c1")},
                    {"Node", text("ext")},
                    {"Status", text("passing")},
                    {"ServiceID", text("db1")},
                    {"ServiceName", text("db")},
                    {"Definition", map({{"Interval", number(10)}})},
                    {"ModifyIndex", number(30)}});
  auto found = read_consul_state(
      header() + a_node() +
      record(0, {{"Node", text("ext")}, {"Service", service}}) +
      record(0, {{"Node", text("ext")}, {"Check", check}}) +
      record(16, {{"Key", text("service.db")}, {"Value", number(30)}}));
  REQUIRE(found);
  CHECK(found->left_out.empty());
  auto& catalog = found->made.catalog;
  catalog.check_invariants();
  CHECK(found->made.applied == 500);
  CHECK(catalog.node("EXT")->meta->at("rack") == "r1");
  CHECK(catalog.node("ext")->created == 10);
  auto db = catalog.service("ext", "db1");
  REQUIRE(db);
  CHECK(db->tags == std::vector<std::string>{"a", "b"});
  CHECK(db->weights.passing == 3);
  CHECK(db->proxy->config_json == R"({"a":1,"b":true})");
  CHECK(db->modified == 21);
  CHECK(catalog.check("ext", "c1")->definition->interval == span(10));
  CHECK(catalog.service_changed("db", true) == 30);
}

TEST_CASE("keys, tombstones, sessions and queries come over") {
  const std::string id = "b8d7835c-dfa9-7799-c8c6-bb496b476860";
  auto found = read_consul_state(
      header() + a_node() +
      record(3, {{"ID", text(id)},
                 {"Node", text("ext")},
                 {"Behavior", text("delete")},
                 {"LockDelay", number(7'000'000'000)},
                 {"ServiceChecks", list({map({{"ID", text("c1")}})})},
                 {"ModifyIndex", number(40)}}) +
      record(2, {{"Key", text("lock")},
                 {"Value", text(std::string("a\0b", 3))},
                 {"Flags", number(UINT64_MAX)},
                 {"LockIndex", number(2)},
                 {"Session", text(id)},
                 {"ModifyIndex", number(50)}}) +
      record(2, {{"Key", text("empty")},
                 {"Value", nil},
                 {"ModifyIndex", number(51)}}) +
      record(5, {{"Key", text("gone")}, {"ModifyIndex", number(60)}}) +
      record(7,
             {{"ID", text(id)},
              {"Name", text("q")},
              {"Session", text(id)},
              {"Service", map({{"Service", text("db")}, {"Tags", list({})}})},
              {"DNS", map({{"TTL", text("9s")}})},
              {"ModifyIndex", number(70)}}));
  REQUIRE(found);
  auto& made = found->made;
  auto key = [&](const std::string& name) {
    return made.shards[shard_of(name, made.shards.size())].get(name);
  };
  CHECK(key("lock")->value == std::string("a\0b", 3));
  CHECK(key("lock")->flags == UINT64_MAX);
  CHECK(key("lock")->session == id);
  CHECK(key("empty")->value.empty());
  CHECK(index_of(made, {.kind = model::query_kind::kv_list, .name = "gone"}) ==
        60);
  auto session = made.catalog.session(id);
  REQUIRE(session);
  CHECK(session->behavior == model::session_behavior::remove);
  CHECK(session->lock_delay == std::chrono::seconds(7));
  CHECK(session->service_checks == std::vector<std::string>{"c1"});
  auto query = made.queries.get(id);
  REQUIRE(query);
  CHECK(query->wanted.service == "db");
  CHECK(query->wanted.tags->empty());
  CHECK_FALSE(query->wanted.node_meta);
  CHECK(query->dns_ttl == "9s");
}

// A number as a big-endian double.
std::string real(double x) {
  auto bits = std::bit_cast<std::uint64_t>(x);
  return '\xcb' + number(bits).substr(1);
}

std::string a_place(const std::string& node, std::vector<std::string> vector) {
  return map({{"Node", text(node)},
              {"Segment", text("")},
              {"Coord", map({{"Vec", list(vector)},
                             {"Error", real(1.5)},
                             {"Adjustment", real(-0.25)},
                             {"Height", real(0.01)}})}});
}

TEST_CASE("coordinates of nodes are kept, those of others and with other "
          "dimensions are not") {
  std::vector<std::string> vector(8, real(0.5));
  auto found = read_consul_state(
      header() + a_node() + '\x06' +
      list({a_place("ext", vector), a_place("nobody", vector),
            a_place("ext", {real(1)})}) +
      record(16, {{"Key", text("coordinates")}, {"Value", number(77)}}));
  REQUIRE(found);
  auto& catalog = found->made.catalog;
  CHECK(catalog.coordinates_changed() == 77);
  REQUIRE(catalog.coordinates().size() == 1);
  auto one = catalog.coordinates()[0];
  CHECK(one->node == "ext");
  CHECK(one->place.vector[7] == 0.5);
  CHECK(one->place.adjustment == -0.25);
  CHECK(found->left_out.empty());
}

std::string links(const std::string& id) {
  return list({map({{"ID", text(id)}, {"Name", text("")}})});
}

TEST_CASE("access control is kept with its secrets and times") {
  std::string policy = "00000000-0000-4000-8000-0000000000a1";
  // 2020-01-01T00:00:00.000000005Z as Go writes it.
  std::string when(
      "\x01\x00\x00\x00\x0e\xd5\x9d\xd8\x00\x00\x00\x00\x05\xff\xff", 15);
  auto found = read_consul_state(
      header() +
      record(17, {{"AccessorID", text("")},
                  {"SecretID", text("s3cret")},
                  {"Description", text("d")},
                  {"Policies", links(policy)},
                  {"CreateTime", text(when)},
                  {"ModifyIndex", number(40)}}) +
      record(19, {{"ID", text(policy)},
                  {"Name", text("p")},
                  {"Rules", text("operator = \"read\"")},
                  {"ModifyIndex", number(41)}}) +
      record(27, {{"Name", text("m")},
                  {"Type", text("jwt")},
                  {"Config", map({{"BoundIssuer", text("x")}})}}) +
      record(25, {{"ID", text(policy)}, {"AuthMethod", text("m")}}) +
      record(16, {{"Key", text("acl-token-bootstrap")}, {"Value", number(7)}}));
  REQUIRE(found);
  CHECK(found->left_out.empty());
  auto& acl = found->made.acl;
  acl.check_invariants();
  CHECK(acl.indexes().bootstrap == 7);
  CHECK(acl.indexes().tokens == 40);
  auto token = acl.token_of_secret("s3cret");
  REQUIRE(token);
  CHECK(token->accessor.size() == 36);
  CHECK(token->made == 1577836800000000005);
  CHECK(token->grants.policies == std::vector<std::string>{policy});
  CHECK(acl.policy_named("P")->rules == "operator = \"read\"");
  CHECK(acl.auth_method("m")->config_json == "{\"BoundIssuer\":\"x\"}");
  CHECK(acl.rules_of("m").size() == 1);
}

msgpack_value parsed(const members& all) {
  auto bytes = map(all);
  std::string_view left = bytes;
  auto read = read_msgpack(left);
  REQUIRE(read);
  return *read;
}

TEST_CASE("ACL records of Consul's are read with all their fields") {
  // 1970-01-01T00:00:01Z as Go writes it.
  std::string when(
      "\x01\x00\x00\x00\x0e\x77\x91\xf7\x01\x00\x00\x00\x00\xff\xff", 15);
  members shared = {
      {"Description", text("d")},
      {"Policies", links("p1")},
      {"ServiceIdentities",
       list({map({{"ServiceName", text("web")},
                  {"Datacenters", list({text("dc1")})}})})},
      {"NodeIdentities",
       list({map({{"NodeName", text("n")}, {"Datacenter", text("dc1")}})})},
      {"Hash", text("h")},
      {"CreateIndex", number(3)},
      {"ModifyIndex", number(4)}};
  auto with = [&](members more) {
    more.insert(more.end(), shared.begin(), shared.end());
    return parsed(more);
  };
  const model::acl_grants granted = {
      {"p1"}, {{"web", {"dc1"}}}, {{"n", "dc1"}}};
  CHECK(consul_token(with({{"AccessorID", text("a")},
                           {"SecretID", text("s")},
                           {"Roles", links("r1")},
                           {"Local", yes},
                           {"AuthMethod", text("m")},
                           {"ExpirationTime", text(when)},
                           {"CreateTime", text(when)},
                           {"Type", text("client")},
                           {"Rules", text("r")}})) ==
        model::acl_token{"a",
                         "s",
                         "d",
                         granted,
                         {"r1"},
                         true,
                         "m",
                         1'000'000'000,
                         1'000'000'000,
                         "client",
                         "r",
                         "h",
                         3,
                         4});
  CHECK(consul_role(with({{"ID", text("i")}, {"Name", text("n")}})) ==
        model::acl_role{"i", "n", "d", granted, "h", 3, 4});
  CHECK(consul_policy(with({{"ID", text("i")},
                            {"Name", text("n")},
                            {"Rules", text("r")},
                            {"Datacenters", list({text("dc1")})}})) ==
        model::acl_policy{"i", "n", "d", "r", {"dc1"}, "h", 3, 4});
  CHECK(consul_binding_rule(with({{"ID", text("i")},
                                  {"AuthMethod", text("m")},
                                  {"Selector", text("s")},
                                  {"BindType", text("t")},
                                  {"BindName", text("b")}})) ==
        model::acl_binding_rule{"i", "d", "m", "s", "t", "b", 3, 4});
  CHECK(consul_auth_method(with({{"Name", text("n")},
                                 {"Type", text("jwt")},
                                 {"DisplayName", text("dn")},
                                 {"MaxTokenTTL", number(9)},
                                 {"TokenLocality", text("l")},
                                 {"Config", map({{"a", yes}})}})) ==
        model::acl_auth_method{"n", "jwt", "dn", "d", span(9), "l",
                               R"({"a":true})", 3, 4});
}

TEST_CASE("a service of Consul's is read with all its fields") {
  auto wan = map({{"Address", text("1.2.3.4")}, {"Port", number(81)}});
  auto expose = map({{"Checks", yes}, {"Paths", nil}});
  auto upstream = map({{"DestinationName", text("db")},
                       {"LocalBindPort", number(99)},
                       {"MeshGateway", map({{"Mode", text("local")}})}});
  auto proxy = map({{"DestinationServiceName", text("web")},
                    {"DestinationServiceID", text("web1")},
                    {"LocalServiceAddress", text("127.0.0.1")},
                    {"LocalServicePort", number(80)},
                    {"Config", map({{"a", yes}})},
                    {"Upstreams", list({upstream})},
                    {"MeshGateway", map({{"Mode", text("remote")}})},
                    {"Expose", expose}});
  auto weights = map({{"Passing", number(3)}, {"Warning", number(2)}});
  auto found =
      consul_service("n", parsed({{"Kind", text("connect-proxy")},
                                  {"ID", text("i")},
                                  {"Service", text("s")},
                                  {"Tags", list({text("t")})},
                                  {"Address", text("1.1.1.1")},
                                  {"TaggedAddresses", map({{"wan", wan}})},
                                  {"Meta", map({{"k", text("v")}})},
                                  {"Port", number(7)},
                                  {"SocketPath", text("/run/s")},
                                  {"Weights", weights},
                                  {"EnableTagOverride", yes},
                                  {"Proxy", proxy},
                                  {"Connect", map({{"Native", yes}})},
                                  {"CreateIndex", number(3)},
                                  {"ModifyIndex", number(4)}}));
  model::service expected;
  expected.node = "n";
  expected.kind = "connect-proxy";
  expected.id = "i";
  expected.name = "s";
  expected.tags = {"t"};
  expected.address = "1.1.1.1";
  expected.tagged_addresses.emplace();
  (*expected.tagged_addresses)["wan"] = {"1.2.3.4", 81};
  expected.meta = model::string_map{{"k", "v"}};
  expected.port = 7;
  expected.socket_path = "/run/s";
  expected.weights = {3, 2};
  expected.enable_tag_override = true;
  expected.proxy = model::service_proxy{
      "web",
      "web1",
      "127.0.0.1",
      80,
      "remote",
      R"({"a":true})",
      R"([{"DestinationType":null,"DestinationName":"db",)"
      R"("Datacenter":null,"LocalBindPort":99,"Config":null,)"
      R"("MeshGateway":{"Mode":"local"}}])",
      R"({"Checks":true})"};
  expected.connect_native = true;
  expected.created = 3;
  expected.modified = 4;
  CHECK(found == expected);
}

TEST_CASE("a check and a session of Consul's are read with all their fields") {
  members indexes = {{"CreateIndex", number(3)}, {"ModifyIndex", number(4)}};
  auto with = [&](members more) {
    more.insert(more.end(), indexes.begin(), indexes.end());
    return parsed(more);
  };
  auto definition = map({{"HTTP", text("h")},
                         {"TLSSkipVerify", yes},
                         {"Method", text("PUT")},
                         {"Header", map({{"X", list({text("1")})}})},
                         {"Body", text("b")},
                         {"TCP", text("t")},
                         {"Interval", number(5)},
                         {"Timeout", number(6)},
                         {"DeregisterCriticalServiceAfter", number(7)}});
  CHECK(consul_check(with({{"Node", text("n")},
                           {"CheckID", text("c")},
                           {"Name", text("name")},
                           {"Status", text("passing")},
                           {"Notes", text("notes")},
                           {"Output", text("out")},
                           {"ServiceID", text("i")},
                           {"ServiceName", text("s")},
                           {"ServiceTags", list({text("t")})},
                           {"Type", text("http")},
                           {"Definition", definition}})) ==
        model::check{"n",
                     "c",
                     "name",
                     "passing",
                     "notes",
                     "out",
                     "i",
                     "s",
                     {"t"},
                     "http",
                     model::check_spec{"h",
                                       true,
                                       "PUT",
                                       {{"X", {"1"}}},
                                       "b",
                                       "t",
                                       span(5),
                                       span(6),
                                       span(7)},
                     3,
                     4});
  CHECK(consul_session(with({{"ID", text("i")},
                             {"Name", text("name")},
                             {"Node", text("n")},
                             {"LockDelay", number(8)},
                             {"Behavior", text("delete")},
                             {"TTL", text("30s")},
                             {"NodeChecks", list({text("a")})},
                             {"ServiceChecks", links("b")},
                             {"Checks", list({text("c")})}})) ==
        model::session{"i",
                       "name",
                       "n",
                       span(8),
                       model::session_behavior::remove,
                       "30s",
                       {"a"},
                       {"b"},
                       {"c"},
                       3,
                       4});
}

TEST_CASE("fields of other types, or nil, leave a record of Consul's blank") {
  members wrong;
  for (auto* name : {"ID", "Name", "Rules", "Datacenters", "Hash", "Policies",
                     "Local", "CreateTime", "MaxTokenTTL", "CreateIndex"})
    wrong.push_back({name, nil});
  CHECK(consul_policy(parsed(wrong)) == model::acl_policy{});
  CHECK(consul_role(parsed(wrong)) == model::acl_role{});
  CHECK(consul_auth_method(parsed(wrong)) == model::acl_auth_method{});
  for (auto& [name, value] : wrong)
    value = map({{"a", yes}});
  CHECK(consul_policy(parsed(wrong)) == model::acl_policy{});
  CHECK(consul_role(parsed(wrong)) == model::acl_role{});
  CHECK(consul_auth_method(parsed(wrong)) == model::acl_auth_method{});
}

TEST_CASE("what has no place here is left out, counted by its kind") {
  auto found =
      read_consul_state(header() + '\x04' + list({}) + '\x04' + list({}) +
                        record(12, {}) + '\x16' + text("an entry") +
                        record('\xc8', {}) + record(99, {}) + record(99, {}));
  REQUIRE(found);
  CHECK(found->left_out.at("legacy ACLs") == 2);
  CHECK(found->left_out.at("intentions") == 1);
  CHECK(found->left_out.at("config entries") == 1);
  CHECK(found->left_out.at("records of kind 200") == 1);
  CHECK(found->left_out.at("records of kind 99") == 2);
}

TEST_CASE(
    "a binding rule whose auth method is not in the archive is left out") {
  auto found = read_consul_state(
      header() + record(25, {{"ID", text("b8d7835c-dfa9-7799-c8c6-bb496b47")},
                             {"AuthMethod", text("forgotten")},
                             {"ModifyIndex", number(9)}}));
  REQUIRE(found);
  CHECK(found->left_out.at(lone_rules) == 1);
}

TEST_CASE("autopilot's configuration comes over") {
  auto found =
      read_consul_state(header() + record(9, {{"MaxTrailingLogs", number(99)},
                                              {"CreateIndex", number(7)},
                                              {"ModifyIndex", number(8)}}));
  REQUIRE(found);
  REQUIRE(found->made.autopilot);
  CHECK(found->made.autopilot->max_trailing_logs == 99);
  CHECK(found->made.autopilot->modified == 8);
  CHECK(!found->made.autopilot->cleanup_dead_servers);
}

std::string entry_record(const std::string& kind, const members& entry) {
  return '\x16' + text(text(kind) + map({{"Op", text("upsert")},
                                         {"Entry", text(map(entry))}}));
}

TEST_CASE("an archive of a later release keeps all that both have") {
  // Virtual IPs have numbers as keys, and times are MessagePack's own.
  const std::string by_number = std::string("\x81\x07") + yes;
  const std::string time("\xc7\x0c\xff\0\0\0\x05\0\0\0\0\x5e\x0b\xe1\0", 15);
  auto of_peer = record(0, {{"Node", text("ext")}, {"PeerName", text("east")}});
  auto found = read_consul_state(
      header() + a_node() + of_peer + '\x20' + by_number +
      record(33, {{"IP", text("x")}}) + record(35, {{"Name", text("east")}}) +
      '\x2a' + text("a resource") +
      entry_record("exported-services", {{"Name", text("default")}}) +
      record(17, {{"AccessorID", text("a")},
                  {"SecretID", text("s")},
                  {"CreateTime", time},
                  {"ModifyIndex", number(40)}}) +
      record(16, {{"Key", text("peer.~:nodes")}, {"Value", number(90)}}) +
      record(2, {{"Key", text("k")}, {"ModifyIndex", number(50)}}));
  REQUIRE(found);
  using counts = std::map<std::string, std::uint64_t>;
  CHECK(found->left_out ==
        counts{{"nodes, services and checks of peered clusters", 1},
               {"peerings", 1},
               {"resources", 1},
               {"virtual IPs of services", 1}});
  auto& made = found->made;
  CHECK(made.catalog.indexes().nodes == 90);
  CHECK(made.catalog.node("ext")->address == "10.1.1.1");
  CHECK(made.shards[shard_of("k", made.shards.size())].get("k"));
  CHECK(made.acl.token_of_secret("s")->made == 1577836800000000005);
}

TEST_CASE("intentions that a later release keeps as entries come over") {
  auto source = [](const char* name, members more) {
    more.insert(more.end(), {{"Name", text(name)}, {"Type", text("consul")}});
    return map(more);
  };
  auto found = read_consul_state(
      header() +
      entry_record("service-intentions",
                   {{"Name", text("db")},
                    {"Sources",
                     list({source("web", {{"Action", text("allow")}}),
                           source("*", {{"Action", text("deny")},
                                        {"LegacyID", text("an-id")}}),
                           source("far", {{"Action", text("allow")},
                                          {"SamenessGroup", text("east")}}),
                           source("api", {{"Permissions",
                                           list({map({{"Action", text("deny")},
                                                      {"HTTP", nil}})})}})})},
                    {"ModifyIndex", number(70)}}));
  REQUIRE(found);
  CHECK(found->left_out.at(
            "intentions that depend on more than service names") == 1);
  REQUIRE(found->made.mesh);
  auto all = found->made.mesh->intentions();
  REQUIRE(all.size() == 3);
  CHECK(all[0]->source.name == "api");
  CHECK(all[0]->permissions_json.text == R"([{"Action":"deny"}])");
  CHECK(all[1]->source.name == "web");
  CHECK(all[1]->destination.name == "db");
  CHECK(all[1]->action == "allow");
  CHECK(all[1]->id.size() == 36);
  CHECK(all[1]->modified == 70);
  CHECK(all[2]->id == "an-id");
  CHECK(all[2]->action == "deny");
}

TEST_CASE("services retain the fields and virtual IPs of current Consul") {
  auto upstream =
      map({{"DestinationName", text("db")}, {"DestinationPeer", text("east")}});
  auto proxy = map({{"Mode", text("transparent")},
                    {"AccessLogs", map({{"Path", text("")}})},
                    {"Upstreams", list({upstream})}});
  auto service = map({{"ID", text("web")},
                      {"Service", text("web")},
                      {"Locality", map({{"Region", text("eu")}})},
                      {"Proxy", proxy}});
  auto found = read_consul_state(
      header() + a_node() +
      record(0, {{"Node", text("ext")}, {"Service", service}}) +
      record(32,
             {{"Service", map({{"ServiceName", map({{"Name", text("web")}})}})},
              {"IP", text({0, 0, 1, 7})}}));
  REQUIRE(found);
  auto web = found->made.catalog.service("ext", "web");
  CHECK(web->later_json.text == R"({"Locality":{"Region":"eu"}})");
  CHECK(web->proxy->later_json.text == R"({"Mode":"transparent"})");
  CHECK(web->proxy->upstreams_json.text.find(R"("DestinationPeer":"east")") !=
        std::string::npos);
  auto addresses = mesh_of(found->made).virtual_ips.find("web");
  REQUIRE(addresses);
  CHECK(addresses->automatic == "240.0.1.7");
}

TEST_CASE("records of other namespaces do not enter the default one") {
  auto found = read_consul_state(
      header() +
      record(2, {{"Key", text("k")}, {"Namespace", text("default")}}) +
      record(2, {{"Key", text("k")}, {"Namespace", text("team")}}) +
      record(17, {{"SecretID", text("s")}, {"Partition", text("team")}}) +
      entry_record("service-defaults",
                   {{"Name", text("web")}, {"Namespace", text("team")}}));
  REQUIRE(found);
  CHECK(found->left_out == left_out_counts{{records_of_tenants, 3}});
  CHECK(!found->made.acl.token_of_secret("s"));
}

TEST_CASE("config entries keep the kinds and fields of current Consul") {
  auto found = read_consul_state(
      header() + entry_record("mesh", {{"ValidateClusters", yes}}) +
      entry_record("service-defaults", {{"Name", text("web")},
                                        {"MaxInboundConnections", number(7)}}));
  REQUIRE((found && found->made.mesh));
  auto entries = found->made.mesh->entries();
  REQUIRE(entries.size() == 2);
  CHECK(std::get<model::mesh_config>(entries[0]->body).validate_clusters);
  CHECK(std::get<model::service_defaults>(entries[1]->body)
            .max_inbound_connections == 7);
}

TEST_CASE("a service with several ports gets its default port") {
  auto ports = list({map({{"Port", number(81)}}),
                     map({{"Port", number(80)}, {"Default", yes}})});
  auto service =
      map({{"ID", text("web")}, {"Service", text("web")}, {"Ports", ports}});
  auto found = read_consul_state(
      header() + a_node() +
      record(0, {{"Node", text("ext")}, {"Service", service}}));
  REQUIRE(found);
  CHECK(found->made.catalog.service("ext", "web")->port == 80);
}

TEST_CASE("a CA finds its key despite a final newline, or is reported") {
  auto without_key = header() +
                     record(13, {{"ID", text("root")},
                                 {"RootCert", text("PEM\n")},
                                 {"Active", yes},
                                 {"ModifyIndex", number(5)}}) +
                     record(15, {{"ClusterID", text("cluster")},
                                 {"Provider", text("consul")},
                                 {"ModifyIndex", number(5)}});
  auto found = read_consul_state(
      without_key +
      record(14, {{"RootCert", text("PEM")}, {"PrivateKey", text("key")}}));
  REQUIRE((found && found->made.mesh));
  CHECK(found->made.mesh->authority()->active()->private_key == "key");
  found = read_consul_state(without_key);
  REQUIRE(found);
  CHECK(found->left_out.contains("Connect CAs without a signing key"));
}

consul_state imported(const std::string& records) {
  auto found = read_consul_state(header() + a_node() + records);
  REQUIRE(found);
  return *found;
}

using lines = std::vector<std::string>;

TEST_CASE("unknown, mistyped and deep fields of Consul are reported") {
  auto deep = std::string(500, '\x91') + map({{"a", list({yes, nil})}});
  auto found = imported(entry_record(
      "proxy-defaults", {{"Name", text("global")},
                         {"Config", map({{"a", deep}})},
                         {"Hash", number(1)},
                         {"Mode", number(1)},
                         {"Unset", map({{"Inner", text("")}})},
                         {"FailoverPolicy", map({{"Mode", text("x")}})}}));
  CHECK(found.findings.lines() ==
        lines{"config entry proxy-defaults/global: skipped the unsupported "
              "Config below 64 levels of nesting, FailoverPolicy.Mode, Mode"});
}

TEST_CASE("intentions that cannot be imported allow nothing") {
  auto source = [](const char* name, const char* action, const char* field,
                   const std::string& content) {
    return map(
        {{"Name", text(name)}, {"Action", text(action)}, {field, content}});
  };
  auto permission = map({{"Action", text("allow")}, {"GRPC", yes}});
  auto sources = list({source("a", "allow", "Partition", text("other")),
                       source("b", "deny", "SamenessGroup", text("all")),
                       source("c", "", "Permissions", list({permission})),
                       source("d", "allow", "Schedule", yes),
                       source("*", "deny", "Namespace", text("*"))});
  auto found = imported(entry_record(
      "service-intentions",
      {{"Name", text("*")}, {"Namespace", text("*")}, {"Sources", sources}}));
  lines actions;
  for (const auto& intention : mesh_of(found.made).intentions())
    actions.push_back(intention->action + " " + intention->source.name);
  CHECK(actions == lines{"deny b", "deny c", "deny d", "deny *"});
  CHECK(found.findings.lines().size() == 4);
}

TEST_CASE("tokens that depend on a skipped ACL record grant nothing") {
  auto found = imported(
      record(17, {{"SecretID", text("linked")}, {"Roles", links("r")}}) +
      record(17, {{"SecretID", text("other")}}) +
      record(17, {{"SecretID", text("timed")}, {"ExpirationTime", number(1)}}) +
      record(19, {{"ID", text("nameless")}}) +
      record(23, {{"ID", text("r")},
                  {"Name", text("r")},
                  {"Policies", links("nameless")}}));
  const auto& acl = found.made.acl;
  CHECK(acl.token_of_secret("linked")->rules == denied_token_rules);
  CHECK(acl.token_of_secret("other")->rules.empty());
  CHECK(!acl.token_of_secret("timed"));
  CHECK(!acl.role("r"));
  CHECK(found.skipped_access.findings().lines().size() == 2);
}

TEST_CASE("later fields are read in Consul's encoding") {
  auto keys = text("PEM\xff");
  for (const auto* name :
       {"InlineBytes", "TrustedCA", "TLSCertificates", "JWKSCluster"})
    keys = map({{name, keys}, {"URI", text("https://127.0.0.1")}});
  auto found = imported(entry_record(
      "jwt-provider",
      {{"Name", text("p")}, {"JSONWebKeySet", map({{"Remote", keys}})}}));
  CHECK(std::get<model::jwt_provider>(mesh_of(found.made).entries().at(0)->body)
            .key_set->remote->cluster->certificates->trusted_ca->inline_bytes ==
        "UEVN/w==");
  auto version_2 = '\2' + go_binary_time(62'135'596'801, 0).substr(1) + '\7';
  CHECK(consul_token(parsed({{"ExpirationTime", text(version_2)}})).expires ==
        1'000'000'000);
  CHECK(consul_check(
            parsed({{"Interval", text("5s")}, {"ExposedPort", number(7)}}))
            .definition->later_json.text ==
        R"({"Interval":"5s","ExposedPort":7})");
  CHECK(
      consul_upstreams(
          parsed({{"Upstreams", list({map({{"CentrallyConfigured", yes}})})}}))
          .empty());
}

TEST_CASE("a state that is cut off or contradicts itself is refused") {
  CHECK_FALSE(read_consul_state(""));
  auto whole = header() + a_node();
  for (auto size = header().size() + 1; size < whole.size(); ++size)
    CHECK_FALSE(read_consul_state(whole.substr(0, size)));
  CHECK_FALSE(read_consul_state(whole + a_node()));
  CHECK_FALSE(read_consul_state(
      header() + record(3, {{"ID", text("s")}, {"Node", text("nobody")}})));
}

} // namespace state_test
