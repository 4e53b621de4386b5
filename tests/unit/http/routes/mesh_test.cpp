#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/render.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "tests/unit/http/routing.hpp"

namespace routes_mesh_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::tests;

const std::string off =
    "500 Connect must be enabled in order to use this endpoint";
const std::string unknown_id = "11111111-2222-3333-4444-555555555555";

struct mesh_site : site {
  mesh_site() { node.connect = true; }

  // The change that the route wants, which must be of that kind.
  template <class Change>
  Change change(const std::string& verb, const std::string& target,
                std::string body = "") const {
    auto asked = wanted<write_action>(verb, target, std::move(body));
    auto* command = std::get_if<model::mesh_command>(&asked.command);
    REQUIRE(command);
    auto read = model::decode_change(command->change);
    REQUIRE(read);
    REQUIRE(std::holds_alternative<Change>(*read));
    return std::get<Change>(*std::move(read));
  }
};

TEST_CASE("certificates are for where Connect is on") {
  site at;
  for (auto* path : {"/v1/connect/ca/roots", "/v1/agent/connect/ca/roots",
                     "/v1/agent/connect/ca/leaf/web",
                     "/v1/connect/ca/configuration", "/v1/discovery-chain/x"})
    CHECK(at.reply("GET", path) == off);
  CHECK(at.reply("GET", "/v1/connect/ca/roots?pem=zz") ==
        "400 Bad request: The 'pem' query parameter must be a boolean value");
  CHECK(at.reply("GET", "/v1/connect/ca/roots?dc=no") ==
        "500 No path to datacenter");
  auto plain = answer_of(at.ask("GET", "/v1/connect/ca/roots"));
  CHECK(header_of(*plain, "X-Consul-Knownleader") == "false");
  CHECK(at.reply("PUT", "/v1/connect/ca/configuration", "") ==
        "400 Bad request: Request decode failed: EOF");
  CHECK(at.reply("PUT", "/v1/connect/ca/configuration", "{}") == off);
}

TEST_CASE("roots are read as JSON or as PEM, and by agents through a cache") {
  mesh_site at;
  auto plain = at.wanted<read_action>("GET", "/v1/connect/ca/roots");
  CHECK(plain.query.kind == model::query_kind::mesh_authority);
  CHECK(plain.form == read_form::plain);
  CHECK_FALSE(plain.options.cached);
  auto pem = at.wanted<read_action>("GET", "/v1/connect/ca/roots?pem=1");
  CHECK(pem.form == read_form::pem);
  CHECK_FALSE(pem.tells_source);
  auto of_agent =
      at.wanted<read_action>("GET", "/v1/agent/connect/ca/roots?pem=1");
  CHECK(of_agent.options.cached);
  CHECK(of_agent.form == read_form::plain); // agents know no other
  // A token that does not exist keeps nobody from them.
  CHECK(plain.is_allowed);
  CHECK(of_agent.is_allowed);
  CHECK(at.wanted<read_action>("GET", "/v1/connect/ca/configuration").form ==
        read_form::settings);
}

TEST_CASE("the agent has certificates of services, and configures who signs") {
  mesh_site at;
  auto leaf = at.agent<agent::leaf_certificate>(
      "GET", "/v1/agent/connect/ca/leaf/web?index=7&wait=3s");
  CHECK(leaf.service == "web");
  CHECK(leaf.index == 7);
  CHECK(leaf.wait == std::chrono::seconds(3));
  CHECK(at.reply("GET", "/v1/agent/connect/ca/leaf/") ==
        "500 URI must be either service or agent");
  auto set = at.agent<agent::set_authority>(
      "PUT", "/v1/connect/ca/configuration",
      R"({"Provider":"consul","Config":{"LeafCertTTL":"48h"}})");
  CHECK(set.provider == "consul");
  CHECK(set.config_json == R"({"LeafCertTTL":"48h"})");
  CHECK(at.reply("PUT", "/v1/connect/ca/configuration", R"({"Foo":1})") ==
        "400 Bad request: Request decode failed: json: unknown field \"Foo\"");
}

TEST_CASE("a connection is authorized by whom its certificate speaks for") {
  site at;
  auto path = "/v1/agent/connect/authorize";
  auto of = [&](const std::string& uri) {
    return R"({"Target":"db","ClientCertURI":")" + uri + "\"}";
  };
  auto asked = at.agent<agent::authorize>(
      "POST", path, of("spiffe://td/ns/default/dc/dc1/svc/a%20b"));
  CHECK(asked.source_namespace == "default");
  CHECK(asked.source == "a b");
  CHECK(asked.target == "db");
  CHECK(at.reply("POST", path, "3") ==
        "400 Bad request: Request decode failed: json: cannot unmarshal number "
        "into Go value of type structs.ConnectAuthorizeRequest");
  CHECK(at.reply("POST", path, "{}") ==
        "400 Bad request: Target service must be specified");
  for (auto* uri : {"", "x", "http://a/b", "spiffe://td", "spiffe://td/x",
                    "spiffe://td/%zz"})
    CHECK(at.reply("POST", path, of(uri)) ==
          "400 Bad request: ClientCertURI not a valid Connect identifier");
  for (auto* uri :
       {"spiffe://td.consul", "spiffe://td/agent/client/dc/dc1/id/x"})
    CHECK(at.reply("POST", path, of(uri)) ==
          "400 Bad request: ClientCertURI not a valid Service identifier");
}

TEST_CASE("a discovery chain is compiled as its client wishes") {
  mesh_site at;
  const std::string of = "/v1/discovery-chain/";
  CHECK(at.reply("GET", of) == "400 Bad request: Missing chain name");
  CHECK(at.reply("POST", of + "x", "{") ==
        "400 Bad request: Request decoding failed: unexpected EOF");
  auto plain = at.wanted<read_action>("GET", of + "x?compile-dc=dc2");
  CHECK(plain.query.name == "x");
  CHECK(plain.query.chain->datacenter == "dc2");
  CHECK(plain.query.chain->own_datacenter == "dc1");
  CHECK(plain.tells_consistency);
  auto other = at.wanted<read_action>(
      "POST", of + "x",
      R"({"override_protocol":"grpc","OverrideConnectTimeout":"3s"})");
  CHECK(other.query.chain->protocol == "grpc");
  CHECK(other.query.chain->connect_timeout == std::chrono::seconds(3));
  CHECK(other.cache_key !=
        at.wanted<read_action>("POST", of + "x", "{}").cache_key);
  CHECK(
      at.reply("POST", of + "x", R"({"OverrideMeshGateway":{"Mode":"zap"}})") ==
      "400 Invalid OverrideMeshGateway.Mode parameter");
}

TEST_CASE("an intention is created, changed and deleted") {
  mesh_site at;
  at.node.wall_time = [] { return std::int64_t{1'500'000'000}; };
  const std::string all = "/v1/connect/intentions";
  auto made = at.change<model::intention_put>(
      "POST", all,
      R"({"SourceName":"web","DestinationName":"db","Action":"deny"})");
  CHECK(made.what.id == "00000000-0000-0000-0000-000000000001");
  CHECK(made.what.source.name == "web");
  CHECK(made.what.updated_at == "1970-01-01T00:00:01.5Z");
  CHECK_FALSE(made.must_exist);
  auto changed =
      at.change<model::intention_put>("PUT", all + "/" + unknown_id, "{}");
  CHECK(changed.must_exist);
  CHECK(changed.what.id == unknown_id);
  CHECK(at.change<model::intention_remove>("DELETE", all + "/x").id == "x");
  CHECK(at.reply("POST", all) == "500 Failed to decode request body: EOF");
  CHECK(at.reply("POST", all, R"({"ID":"x"})") ==
        "500 ID must be empty when creating a new intention");
  CHECK(at.reply("PUT", all + "/" + unknown_id) ==
        "400 Bad request: Request decode failed: EOF");
  CHECK(at.reply("GET", all + "/x") ==
        "400 Bad request: failed intention lookup: index error: UUID must be "
        "36 characters");
  CHECK(at.reply("GET", all + "?dc=no") == "500 No path to datacenter");
  CHECK_FALSE(at.wanted<read_action>("GET", all).tells_consistency);
}

TEST_CASE("the mesh of a secondary datacenter is told what to do elsewhere") {
  mesh_site at;
  at.node.primary_datacenter = "dc0";
  auto elsewhere = [&](const char* verb, const char* path, const char* body) {
    auto routed = at.ask(verb, path, body);
    auto* other = std::get_if<forward_action>(&routed.what);
    return other ? other->datacenter : "here";
  };
  CHECK(elsewhere("PUT", "/v1/config",
                  R"({"Kind":"service-defaults","Name":"x"})") == "dc0");
  CHECK(elsewhere("DELETE", "/v1/config/service-defaults/x", "") == "dc0");
  CHECK(elsewhere("GET", "/v1/config/service-defaults/x", "") == "here");
  CHECK(elsewhere("POST", "/v1/connect/intentions", "{}") == "dc0");
}

TEST_CASE("an intention is also known by its two services") {
  mesh_site at;
  const std::string exact = "/v1/connect/intentions/exact";
  CHECK(at.reply("GET", exact) ==
        "500 required query parameter 'source' not set");
  CHECK(at.reply("PUT", exact + "?source=a") ==
        "500 required query parameter 'destination' not set");
  const std::string ends = exact + "?source=a&destination=b";
  auto read = at.wanted<read_action>("GET", ends);
  CHECK(read.query.kind == model::query_kind::intention);
  CHECK(read.query.intentions->source == "a");
  CHECK(read.query.intentions->destination == "b");
  auto put = at.change<model::intentions_set>("PUT", ends,
                                              R"({"Action":"deny","ID":"x"})");
  CHECK(put.destination.name == "b");
  CHECK(put.source->name == "a");
  REQUIRE(put.all.size() == 1);
  CHECK(put.all[0].source.name == "a");
  CHECK(put.all[0].destination.name == "b");
  CHECK(put.all[0].action == "deny");
  CHECK(put.all[0].id != "x");
  CHECK(at.change<model::intentions_set>("DELETE", ends).all.empty());
}

TEST_CASE("the intentions for a service are a configuration entry, too") {
  mesh_site at;
  const std::string of = "/v1/config/service-intentions";
  auto one = at.wanted<read_action>("GET", of + "/db");
  CHECK(one.query.kind == model::query_kind::intentions);
  CHECK(one.query.intentions->destination == "db");
  CHECK(
      at.wanted<read_action>("GET", of).query.intentions->destination.empty());
  auto apply = [&](const std::string& fields, const char* query = "") {
    return std::pair(std::string("/v1/config") + query,
                     R"({"Kind":"service-intentions",)" + fields + "}");
  };
  auto [path, body] =
      apply(R"("Name":"db","Sources":[{"Name":"web","Action":"allow"},)"
            R"({"Name":"*","Action":"deny"}])",
            "?cas=5");
  auto put = at.change<model::intentions_set>("PUT", path, body);
  CHECK(put.destination.name == "db");
  CHECK_FALSE(put.source);
  REQUIRE(put.all.size() == 2);
  CHECK(put.all[1].source.name == "*");
  CHECK(put.all[1].destination.name == "db");
  CHECK(put.conditional);
  CHECK(put.index == 5);
  auto refused = [&](const std::string& fields) {
    auto [to, what] = apply(fields);
    return at.reply("PUT", to, what);
  };
  CHECK(refused(R"("Sources":[])") == "500 Name is required");
  CHECK(refused(R"("Name":"db","Sources":[])") ==
        "500 At least one source is required");
  CHECK(refused(R"("Name":"db","Sources":[{"Permissions":5}])")
            .starts_with("400 Bad request: Request decoding failed: "));
  auto gone = at.change<model::intentions_set>("DELETE", of + "/db");
  CHECK(gone.all.empty());
  CHECK_FALSE(gone.source);
}

TEST_CASE("intentions match by one side") {
  site at;
  const std::string match = "/v1/connect/intentions/match";
  CHECK(at.reply("GET", match) == "500 required query parameter 'by' not set");
  CHECK(at.reply("GET", match + "?by=x") ==
        "500 'by' parameter must be one of 'source' or 'destination'");
  CHECK(at.reply("GET", match + "?by=source") ==
        "500 required query parameter 'name' not set");
  CHECK(at.reply("GET", match + "?by=source&name=a/b/c") ==
        "500 name \"a/b/c\" is invalid: input can contain at most one '/'");
  auto asked =
      at.wanted<read_action>("GET", match + "?by=source&name=y&name=z");
  CHECK(asked.query.intentions->names == std::vector<std::string>{"y", "z"});
  CHECK(asked.query.intentions->by_source);
  CHECK_FALSE(asked.query.intentions->source);
  CHECK(asked.query.default_intention == model::intention_default::allow);
  CHECK(asked.tells_source);
}

TEST_CASE("whether a connection is allowed is asked of both sides") {
  site at;
  const std::string check = "/v1/connect/intentions/check";
  CHECK(at.reply("GET", check) ==
        "500 required query parameter 'source' not set");
  CHECK(at.reply("GET", check + "?source=a") ==
        "500 required query parameter 'destination' not set");
  CHECK(at.reply("GET", check + "?source=a&destination=b&source-type=zap") ==
        "500 unsupported SourceType: \"zap\"");
  CHECK(at.reply("GET", check + "?source=a/b/c&destination=x") ==
        "500 source \"a/b/c\" is invalid: input can contain at most one '/'");
  CHECK(at.reply("GET", check + "?source=a&destination=b&dc=no") ==
        "500 No path to datacenter");
  auto asked = at.wanted<read_action>("GET", check + "?source=a&destination=b");
  CHECK(asked.form == read_form::decision);
  CHECK(asked.query.intentions->source == "a");
  CHECK(asked.query.default_intention == model::intention_default::allow);
}

TEST_CASE("a configuration entry is applied, on condition if wished") {
  site at;
  auto apply = [&](const char* body) {
    return at.reply("PUT", "/v1/config", body);
  };
  const std::string refused = "400 Bad request: Request decoding failed: ";
  CHECK(apply("") == refused + "EOF");
  CHECK(apply("{") == refused + "unexpected EOF");
  CHECK(apply("[]") == refused + "'' expected a map, got 'slice'");
  CHECK(apply("{}") ==
        refused + "Payload does not contain a kind/Kind key at the top level");
  CHECK(apply(R"({"Kind":3})") ==
        refused + "Kind value in payload is not a string");
  CHECK(apply(R"({"kind":"zap"})") ==
        refused + "invalid config entry kind: zap");
  const char* entry = R"({"Kind":"service-defaults","Name":"x"})";
  mesh_site with;
  CHECK_FALSE(
      with.change<model::config_put>("PUT", "/v1/config", entry).conditional);
  auto once = with.change<model::config_put>("PUT", "/v1/config?cas=7", entry);
  CHECK(once.conditional);
  CHECK(once.index == 7);
  CHECK(at.reply("PUT", "/v1/config?cas=x", entry) ==
        "500 strconv.ParseUint: parsing \"x\": invalid syntax");
}

TEST_CASE("configuration entries are read by kind, and one by its name") {
  mesh_site at;
  const std::string of = "/v1/config/";
  using model::query_kind;
  CHECK(at.wanted<read_action>("GET", of).query.kind ==
        query_kind::config_entries);
  CHECK(at.wanted<read_action>("GET", of + "service-defaults").query.name ==
        "service-defaults");
  auto one = at.wanted<read_action>("GET", of + "service-defaults/x");
  CHECK(one.query.kind == query_kind::config_entry);
  CHECK(one.query.name == "service-defaults/x");
  CHECK(at.reply("GET", of + "zap") == "500 invalid config entry kind: zap");
  CHECK(at.reply("GET", of + "zap/x") == "500 invalid config entry kind: zap");
  CHECK(at.reply("GET", of + "service-defaults/x?dc=no") ==
        "500 No path to datacenter");
  CHECK(at.reply("DELETE", of + "service-defaults") ==
        "404 Must provide both a kind and name to delete");
  CHECK(at.reply("DELETE", of + "zap/x") ==
        "400 invalid config entry kind: zap");
  auto gone =
      at.change<model::config_remove>("DELETE", of + "service-resolver/a/b");
  CHECK(gone.kind == model::entry_kind::service_resolver);
  CHECK(gone.name == "a/b");
}

TEST_CASE("a configuration entry is removed on condition that nobody changed "
          "it") {
  mesh_site at;
  auto gone = at.change<model::config_remove_if>(
      "DELETE", "/v1/config/service-resolver/a?cas=7");
  CHECK(gone ==
        model::config_remove_if{model::entry_kind::service_resolver, "a", 7});
  CHECK(at.reply("DELETE", "/v1/config/service-resolver/a?cas=x") ==
        "400 strconv.ParseUint: parsing \"x\": invalid syntax");
  auto set = at.change<model::intentions_set>(
      "DELETE", "/v1/config/service-intentions/a?cas=7");
  CHECK(set.conditional);
  CHECK(set.index == 7);
}

TEST_CASE("exported services are an entry of their own kind") {
  mesh_site at;
  auto put = at.change<model::config_put>("PUT", "/v1/config", R"({
      "Kind":"exported-services","Name":"default",
      "Services":[{"Name":"web","Consumers":[{"Peer":"east"}]}]})");
  auto& all = std::get<model::exported_services>(put.entry.body);
  REQUIRE(all.services.size() == 1);
  CHECK(all.services[0].name == "web");
  CHECK(all.services[0].consumers[0].peer == "east");
  CHECK(model::check_entry(put.entry));
  auto fault_of = [&](model::exported_service service, const char* name) {
    model::config_entry entry{name, model::exported_services{{service}}};
    auto ok = model::check_entry(entry);
    return ok ? std::string() : ok.failure().text;
  };
  CHECK(fault_of({"web", "", {{"", "east", ""}}}, "other") ==
        "exported-services Name must be \"default\"");
  CHECK(fault_of({"web", "", {}}, "default") ==
        "Services[0]: must have at least one consumer");
  CHECK(fault_of({"web", "", {{"part", "", ""}}}, "default")
            .starts_with("Services[0].Consumers[0]: partitions and sameness"));
}

TEST_CASE("exported services are listed with the peers that may call them") {
  mesh_site at;
  auto asked = at.wanted<read_action>("GET", "/v1/exported-services?index=4");
  CHECK(asked.query.kind == model::query_kind::exported_services);
  CHECK(asked.options.index == 4);
  auto shown = [&](model::exported_services found) {
    model::read_answer answer;
    answer.records = std::make_shared<const model::mesh_answer>(
        model::mesh_answer{std::move(found)});
    return *render(asked, answer)->body;
  };
  CHECK(shown({}) == "[]");
  CHECK(shown({{{"web", "", {{"", "east", ""}, {"", "west", ""}}}}}) ==
        R"([{"Service":"web","Consumers":{"Peers":["east","west"]}}])");
}

TEST_CASE("kinds that nothing here can act on are refused with the cause") {
  mesh_site at;
  auto put = [&](const std::string& kind) {
    return at.reply("PUT", "/v1/config",
                    R"({"Name":"x","Kind":")" + kind + "\"}");
  };
  const std::string refused =
      "400 Bad request: Request decoding failed: invalid config entry kind: ";
  CHECK(put("control-plane-request-limit") ==
        refused + "control-plane-request-limit (a Consul Enterprise feature)");
  CHECK(put("rate-limit") ==
        refused + "rate-limit (praetor does not support this kind)");
}

TEST_CASE("another datacenter's request for a signature goes to the agent") {
  const std::string path = "/v1/internal/connect/sign-intermediate";
  CHECK(site().reply("PUT", path, "PEM") == off);
  mesh_site at;
  CHECK(at.agent<agent::sign_intermediate>("PUT", path, "PEM").request ==
        "PEM");
}

TEST_CASE("sameness groups are known, and there can be none") {
  mesh_site at;
  const std::string path = "/v1/config/sameness-group";
  CHECK(at.reply("PUT", "/v1/config",
                 R"({"Name":"x","Kind":"sameness-group","Members":[]})") ==
        "500 sameness-groups are an enterprise-only feature");
  CHECK(at.wanted<read_action>("GET", path).query.name == "sameness-group");
  CHECK(at.wanted<read_action>("GET", path + "/x").query.kind ==
        model::query_kind::config_entry);
  CHECK(at.reply("DELETE", path + "/x") == "200 {}");
}

TEST_CASE("permissions for single requests are kept with an intention") {
  mesh_site at;
  const std::string permissions =
      R"([{"Action":"allow","HTTP":{"PathPrefix":"/v1","Header":[{"Name":"x",)"
      R"("Present":true,"Invert":true}],"Methods":["GET"]}}])";
  const std::string token = "{}"; // one with providers is rejected
  auto entry = [&](const std::string& source) {
    return R"({"Kind":"service-intentions","Name":"db","JWT":)" + token +
           R"(,"Sources":[{"Name":"web",)" + source + "}]}";
  };
  auto put = at.change<model::intentions_set>(
      "PUT", "/v1/config", entry(R"("Permissions":)" + permissions));
  REQUIRE(put.all.size() == 1);
  CHECK(put.all[0].permissions_json.text == permissions);
  CHECK(put.all[0].token_json.text == token);
  // A proxy decides by them; to whoever knows nothing of a request they are no
  // permission.
  normalize(put.all[0]);
  CHECK(fault_of(put.all[0]).empty());
  put.all[0].action = "allow";
  CHECK_FALSE(fault_of(put.all[0]).empty());
  put.all[0].action.clear();

  model::mesh_answer found;
  found.what = model::intention_list{
      std::make_shared<const model::intention>(put.all[0])};
  auto asked =
      at.wanted<read_action>("GET", "/v1/config/service-intentions/db");
  auto shown = *render(asked, found, 7)->body;
  CHECK(shown.find(R"("Sources":[{"Name":"web","Permissions":)" +
                   permissions) != shown.npos);
  CHECK(shown.find(R"("JWT":)" + token) != shown.npos);

  auto refused = [&](const std::string& source) {
    return at.reply("PUT", "/v1/config",
                    entry(R"("Permissions":[{)" + source + "}]"));
  };
  const std::string place = "500 Sources[0].Permissions[0].";
  CHECK(refused("") == place + "Action must be set to 'allow' or 'deny'");
  CHECK(refused(R"("Action":"deny")") == place + "HTTP is required");
  CHECK(refused(R"("Action":"deny","HTTP":{})") ==
        place + "HTTP should not be empty");
  CHECK(refused(R"("Action":"deny","HTTP":{"PathExact":"a"})") ==
        place + "HTTP.PathExact doesn't start with '/': \"a\"");
  CHECK(refused(R"("Action":"deny","HTTP":{"Methods":["GET","GET"]})") ==
        place + "HTTP.Methods contains \"GET\" more than once");
  CHECK(at.reply("POST", "/v1/connect/intentions",
                 R"({"SourceName":"a","DestinationName":"b","Permissions":)" +
                     permissions + "}") ==
        "500 Permissions must not be set when using the legacy APIs");
}

TEST_CASE("options that are wrong by themselves are told first") {
  mesh_site at;
  for (auto* path : {"intentions/match", "intentions/check"})
    CHECK(at.reply("GET", std::string("/v1/connect/") + path + "?index=x") ==
          "400 Invalid index");
  CHECK(at.reply("GET", "/v1/discovery-chain/?wait=x") ==
        "400 Invalid wait time");
  CHECK(at.reply("GET", "/v1/discovery-chain/") ==
        "400 Bad request: Missing chain name");
}

TEST_CASE("the authority of the mesh belongs to no namespace") {
  mesh_site at;
  for (auto* path : {"connect/ca/roots", "agent/connect/ca/roots",
                     "connect/ca/configuration"})
    CHECK(at.reply("GET", "/v1/" + std::string(path) + "?ns=default") ==
          "an action");
  CHECK(at.reply("GET", "/v1/agent/connect/ca/leaf/web?ns=a")
            .starts_with("400 "));
}

TEST_CASE("the metadata of an entry of intentions is that of each of them") {
  mesh_site at;
  auto put = at.change<model::intentions_set>("PUT", "/v1/config", R"({
      "Kind":"service-intentions","Name":"db","Meta":{"owner":"team"},
      "Sources":[{"Name":"web","Action":"allow"},{"Name":"*",
      "Action":"deny"}]})");
  REQUIRE(put.all.size() == 2);
  for (auto& one : put.all)
    CHECK(one.meta == model::string_map{{"owner", "team"}});
}

} // namespace routes_mesh_test
