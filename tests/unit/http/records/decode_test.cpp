#include "http/records/acl/decode_acl.hpp"
#include "http/records/decode.hpp"

#include <doctest/doctest.h>

namespace decode_test {

using namespace praetor;
using namespace praetor::http;
using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;

template <class T>
std::string trouble(const result<T>& outcome) {
  return outcome ? "" : outcome.failure().text;
}

span lock_delay(std::string_view value) {
  auto definition = read_session("{\"LockDelay\":" + std::string(value) + "}");
  return definition ? definition->session.lock_delay : span{-1};
}

TEST_CASE("a service needs nothing but braces to be decoded") {
  auto definition = read_agent_service("{}");
  REQUIRE(definition);
  CHECK(*definition == model::service_definition{});
  REQUIRE(read_agent_service("null"));
  CHECK(trouble(read_agent_service("")) == "EOF");
  CHECK(trouble(read_agent_service("{")) == "unexpected EOF");
}

TEST_CASE("a service is read with all its fields") {
  auto definition = read_agent_service(R"({"ID":"web1","Name":"web","Kind":"k",
    "Tags":["a","b"],"Port":80,"Address":"10.0.0.1","Meta":{"k":"v"},
    "TaggedAddresses":{"lan":{"Address":"1.1.1.1","Port":3}},"Token":"t",
    "Weights":{"Passing":5,"Warning":2},"EnableTagOverride":true,
    "SocketPath":"s","Connect":{"Native":true}})");
  REQUIRE(definition);
  auto& service = definition->service;
  CHECK(service.id == "web1");
  CHECK(service.name == "web");
  CHECK(service.kind == "k");
  CHECK(service.tags == std::vector<std::string>{"a", "b"});
  CHECK(service.port == 80);
  CHECK(service.address == "10.0.0.1");
  CHECK(service.meta == model::string_map{{"k", "v"}});
  REQUIRE(service.tagged_addresses);
  CHECK(service.tagged_addresses->at("lan") ==
        model::service_address{"1.1.1.1", 3});
  CHECK(definition->token == "t");
  CHECK(service.weights == model::service_weights{5, 2});
  CHECK(service.enable_tag_override);
  CHECK(service.socket_path == "s");
  CHECK(service.connect_native);
}

TEST_CASE("a service may be spelled with underscores") {
  auto definition =
      read_agent_service(R"({"name":"web","enable_tag_override":true,
    "tagged_addresses":{"wan":{"address":"1.1.1.1","port":3}},
    "check":{"ttl":"10s","deregister_critical_service_after":"2m",
             "docker_container_id":"d","tls_skip_verify":true,
             "script_args":["x"],"service_id":"other"}})");
  REQUIRE(definition);
  CHECK(definition->service.name == "web");
  CHECK(definition->service.enable_tag_override);
  REQUIRE(definition->service.tagged_addresses);
  CHECK(definition->service.tagged_addresses->at("wan").port == 3);
  REQUIRE(definition->checks.size() == 1);
  auto& check = definition->checks[0];
  CHECK(check.ttl == seconds(10));
  CHECK(check.deregister_after == seconds(120));
  CHECK(check.docker_container_id == "d");
  CHECK(check.tls_skip_verify);
  CHECK(check.args == std::vector<std::string>{"x"});
  CHECK(check.service_id == ""); // it belongs to this service anyway
}

TEST_CASE("the single check comes before the list, unless it is empty") {
  auto definition = read_agent_service(
      R"({"Checks":[{"CheckID":"b"},{}],"Check":{"CheckID":"a"}})");
  REQUIRE(definition);
  REQUIRE(definition->checks.size() == 3);
  CHECK(definition->checks[0].id == "a");
  CHECK(definition->checks[1].id == "b");
  definition = read_agent_service(R"({"Check":{}})");
  REQUIRE(definition);
  CHECK(definition->checks.empty());
}

TEST_CASE("given weights of a service are kept even if they are wrong") {
  auto definition = read_agent_service(R"({"Weights":{"Passing":-1}})");
  REQUIRE(definition);
  CHECK(definition->service.weights == model::service_weights{-1, 0});
}

TEST_CASE("a proxy keeps its free parts as canonical text") {
  auto definition =
      read_agent_service(R"({"Proxy":{"DestinationServiceName":"web",
    "destination_service_id":"web1","LocalServicePort":9,
    "Config":{"b":1.0,"a":"<"},"MeshGateway":{"Mode":"local"},
    "Upstreams":[{"destination_name":"db","local_bind_port":9}],
    "Expose":{"Checks":true,"Paths":[{"listener_port":1,"Path":"/x"}]}}})");
  REQUIRE(definition);
  auto& proxy = *definition->service.proxy;
  CHECK(proxy.destination_name == "web");
  CHECK(proxy.destination_id == "web1");
  CHECK(proxy.local_port == 9);
  CHECK(proxy.mesh_gateway_mode == "local");
  CHECK(proxy.config_json == R"({"a":"\u003c","b":1})");
  CHECK(
      proxy.upstreams_json.text ==
      R"([{"DestinationType":"service","DestinationName":"db",)"
      R"("Datacenter":"","LocalBindPort":9,"Config":null,"MeshGateway":{}}])");
  CHECK(proxy.expose_json.text ==
        R"({"Checks":true,"Paths":[{"ListenerPort":1,"Path":"/x",)"
        R"("ParsedFromCheck":false}]})");
  definition = read_agent_service(R"({"Proxy":{"Upstreams":[],"Expose":{}}})");
  REQUIRE(definition);
  CHECK(!definition->service.proxy);
}

TEST_CASE("a sidecar is kept as text that can be read as a service") {
  auto definition = read_agent_service(
      R"({"Name":"w","Connect":{"SidecarService":{"Port":2,"Name":"s"}}})");
  REQUIRE(definition);
  CHECK(definition->sidecar_json == R"({"Name":"s","Port":2})");
  auto sidecar = read_agent_service(definition->sidecar_json);
  REQUIRE(sidecar);
  CHECK(sidecar->service.port == 2);
  definition = read_agent_service(R"({"Connect":{"SidecarService":{}}})");
  REQUIRE(definition);
  CHECK(definition->sidecar_json == "{}");
  definition = read_agent_service(R"({"Connect":{"SidecarService":null}})");
  REQUIRE(definition);
  CHECK(definition->sidecar_json == "");
}

TEST_CASE("errors of a service are worded as in Go") {
  auto of = [](std::string_view body) {
    return trouble(read_agent_service(body));
  };
  auto field = [](std::string what) {
    return "json: cannot unmarshal " + what;
  };
  CHECK(of(R"({"Bogus":1})") == R"(json: unknown field "Bogus")");
  CHECK(of(R"({"Port":"80"})") ==
        field("string into Go struct field .Port of type int"));
  CHECK(of(R"({"Tags":"x"})") ==
        field("string into Go struct field .Tags of type []string"));
  CHECK(of(R"({"Weights":{"Passing":"x"}})") ==
        field("string into Go struct field Weights.Weights.Passing of type "
              "int"));
  CHECK(of(R"({"Check":{"Header":{"a":"b"}}})") ==
        field("string into Go struct field .Check of type []string"));
  CHECK(of(R"({"Proxy":{"Upstreams":[{"Bogus":1}]}})") ==
        R"(json: unknown field "Bogus")");
  CHECK(of(R"({"Connect":{"Bogus":1}})") == "");
  CHECK(of(R"({"Connect":{"SidecarService":{"Bogus":1}}})") ==
        R"(json: unknown field "Bogus")");
  CHECK(of(R"({"Name":5,"Check":{"TTL":"zz"}})") ==
        R"(time: invalid duration "zz")");
  CHECK(of(R"({"Check":{"Script":"x"}})") == R"(json: unknown field "Script")");
  CHECK(of("[]").starts_with("json: cannot unmarshal array into Go value"));
}

TEST_CASE("a check of the agent has an ID and no CheckID") {
  auto check = read_agent_check(R"({"ID":"c","Name":"n","ServiceID":"s",
    "Notes":"x","Status":"passing","Token":"t","Args":["sh"],"Interval":"1s",
    "Timeout":500000000,"Header":{"A":["b"]},"OutputMaxSize":7,
    "SuccessBeforePassing":2,"FailuresBeforeCritical":3,"GRPCUseTLS":true})");
  REQUIRE(check);
  CHECK(check->id == "c");
  CHECK(check->service_id == "s");
  CHECK(check->args == std::vector<std::string>{"sh"});
  CHECK(check->interval == seconds(1));
  CHECK(check->timeout == milliseconds(500));
  CHECK(check->output_max_size == 7);
  CHECK(check->success_before_passing == 2);
  CHECK(check->failures_before_critical == 3);
  CHECK(check->header.at("A") == std::vector<std::string>{"b"});
  CHECK(trouble(read_agent_check(R"({"CheckID":"c"})")) ==
        R"(json: unknown field "CheckID")");
  CHECK(trouble(read_agent_check(R"({"Script":"c"})")) ==
        R"(json: unknown field "Script")");
  CHECK(trouble(read_agent_check(R"({"TTL":"5"})")) ==
        R"(time: missing unit in duration "5")");
}

TEST_CASE("a check update is a status and an output") {
  auto update = read_check_update(R"({"Status":"passing","Output":"o"})");
  REQUIRE(update);
  CHECK(*update == check_update{"passing", "o"});
  CHECK(trouble(read_check_update("")) == "EOF");
  CHECK(trouble(read_check_update(R"({"Status":5})")) ==
        "json: cannot unmarshal number into Go struct field "
        "checkUpdate.Status of type string");
}

TEST_CASE("a registration carries a node, a service and checks") {
  auto definition = read_catalog_registration(R"({"ID":"i","Node":"n",
    "Address":"1.1.1.1","Datacenter":"dc1","TaggedAddresses":{"lan":"x"},
    "NodeMeta":{},"SkipNodeUpdate":true,"Token":"t",
    "Service":{"Service":"s","Tags":["a"],"Weights":{"Passing":0,"Warning":5}},
    "Check":{"Name":"last","Definition":{"TCP":"x","Interval":5,"Bogus":1}},
    "Checks":[{"Node":"n","CheckID":"d","Status":"passing","Definition":
      {"HTTP":"h","Interval":"10s","Timeout":"3s",
       "DeregisterCriticalServiceAfter":"1m30s","Header":{"A":["b"]}}}]})");
  REQUIRE(definition);
  CHECK(definition->node.id == "i");
  CHECK(definition->node.name == "n");
  CHECK(definition->node.datacenter == "dc1");
  CHECK(definition->node.tagged_addresses == model::string_map{{"lan", "x"}});
  CHECK(definition->node.meta == model::string_map{});
  CHECK(definition->skip_node_update);
  CHECK(definition->token == "t");
  REQUIRE(definition->service);
  CHECK(definition->service->weights == model::service_weights{1, 1});
  REQUIRE(definition->checks.size() == 2);
  CHECK(definition->checks[0].status == "passing");
  CHECK(definition->checks[0].type == "http");
  CHECK(definition->checks[0].definition->deregister_after == seconds(90));
  CHECK(definition->checks[1].name == "last");
  CHECK(definition->checks[1].status == "critical");
  CHECK(definition->checks[1].type == "tcp");
  CHECK(definition->checks[1].definition->interval == nanoseconds(5));
}

TEST_CASE("errors of a registration are worded as in Go") {
  auto of = [](std::string_view body) {
    return trouble(read_catalog_registration(body));
  };
  CHECK(of(R"({"Service":{"Port":"x"}})") ==
        "json: cannot unmarshal string into Go struct field "
        "NodeService.Service.Port of type int");
  CHECK(of(R"({"Check":{"Definition":{"Interval":"x"}}})") ==
        R"(time: invalid duration "x")");
  CHECK(of(R"({"Namespace":"x"})") ==
        "json: unknown field \"Namespace\" - Namespaces are a Consul "
        "Enterprise feature");
  CHECK(of(R"({"Service":{"Name":"x"}})") == R"(json: unknown field "Name")");
}

TEST_CASE("what later clients always send passes while it is empty") {
  auto check = [](std::string_view more) {
    return R"({"Check":{"PeerName":)" + std::string(more) + "}}";
  };
  CHECK(read_catalog_registration(check(R"("")")));
  CHECK(trouble(read_catalog_registration(check(R"("a")")))
            .starts_with(R"(json: unknown field "PeerName" - )"));
  auto query = [](std::string_view more) {
    return R"({"Service":{"Failover":{"Targets":)" + std::string(more) + "}}}";
  };
  CHECK(read_prepared_query(query("null")));
  CHECK(read_prepared_query(query("[]")));
}

TEST_CASE("a deregistration names a node and what is on it") {
  auto definition = read_catalog_deregistration(
      R"({"node":"n","ServiceID":"s","CheckID":"c","Datacenter":"dc1"})");
  REQUIRE(definition);
  CHECK(definition->node == "n");
  CHECK(definition->service_id == "s");
  CHECK(definition->check_id == "c");
  CHECK(definition->datacenter == "dc1");
  CHECK(trouble(read_catalog_deregistration("")) == "EOF");
}

TEST_CASE("a session without a body has all the defaults") {
  for (auto body : {"", "{}", "null", R"({"Unknown":1})"}) {
    auto definition = read_session(body);
    REQUIRE(definition);
    CHECK(definition->session.lock_delay == seconds(15));
    CHECK(definition->session.node_checks ==
          std::vector<std::string>{"serfHealth"});
    CHECK(definition->session.hidden_checks.empty());
  }
  CHECK(trouble(read_session(" ")) == "EOF");
}

TEST_CASE("a small lock delay is in seconds") {
  CHECK(lock_delay("10") == seconds(10));
  CHECK(lock_delay("999") == seconds(999));
  CHECK(lock_delay("1000") == nanoseconds(1000));
  CHECK(lock_delay("100000") == nanoseconds(100000));
  CHECK(lock_delay("1.5") == seconds(1));
  CHECK(lock_delay("0") == seconds(0));
  CHECK(lock_delay("-5") == seconds(-5));
  CHECK(lock_delay("1e30") == seconds(0));
  CHECK(lock_delay("true") == seconds(0));
  CHECK(lock_delay("null") == seconds(15));
  CHECK(lock_delay("\"1500ms\"") == milliseconds(1500));
  CHECK(trouble(read_session(R"({"LockDelay":"x"})")) ==
        R"(time: invalid duration "x")");
}

TEST_CASE("the checks of a session replace or join the default") {
  auto node_checks = [](std::string_view body) {
    auto definition = read_session(body);
    REQUIRE(definition);
    std::string all;
    for (auto& one : definition->session.node_checks)
      all += one + " ";
    for (auto& one : definition->session.hidden_checks)
      all += "(" + one + ") ";
    return all;
  };
  CHECK(node_checks(R"({"Checks":["x"]})") == "serfHealth (x) ");
  CHECK(node_checks(R"({"NodeChecks":["x"]})") == "x ");
  CHECK(node_checks(R"({"Checks":["x"],"NodeChecks":["y"]})") == "y (x) ");
  CHECK(node_checks(R"({"Checks":[],"NodeChecks":["y"]})") == "");
  CHECK(node_checks(R"({"Checks":null})") == "");
  CHECK(node_checks(R"({"NodeChecks":[]})") == "");
  auto definition = read_session(R"({"ServiceChecks":[{"ID":"a","Bogus":1}]})");
  REQUIRE(definition);
  CHECK(definition->session.service_checks == std::vector<std::string>{"a"});
}

using go_types = std::vector<std::pair<const char*, const char*>>;

// Checks the errors for fields whose value is `true`.
template <class Read>
void check_types(Read read, const std::string& record, const go_types& fields) {
  for (auto& [name, type] : fields)
    CHECK(trouble(read("{\"" + std::string(name) + "\":true}")) ==
          "json: cannot unmarshal bool into Go struct field " + record + "." +
              name + " of type " + type);
}

TEST_CASE("ACL records are read with all their fields") {
  auto links = R"([{"ID":"i"},{"name":"n"}])";
  auto grants = std::string(R"("Policies":)") + links +
                R"(,"ServiceIdentities":[{"ServiceName":"web",)"
                R"("Datacenters":["dc1"]}],"NodeIdentities":[{"NodeName":"n",)"
                R"("Datacenter":"dc1"}],"Hash":"x","CreateIndex":3,)"
                R"("ModifyIndex":4})";
  const std::vector<model::acl_link> linked = {{"i", ""}, {"", "n"}};
  const model::acl_grants granted = {{}, {{"web", {"dc1"}}}, {{"n", "dc1"}}};

  auto token = read_acl_token(
      R"({"AccessorID":"a","SecretID":"s","description":"d","Roles":)" +
      std::string(links) +
      R"(,"Rules":"r","Local":true,"AuthMethod":"m","ExpirationTTL":"1m",)"
      R"("ExpirationTime":"1970-01-01T00:00:01Z","CreateTime":null,)" +
      grants);
  REQUIRE(token);
  model::acl_token wanted;
  wanted.accessor = "a";
  wanted.secret = "s";
  wanted.description = "d";
  wanted.grants = granted;
  wanted.local = true;
  wanted.auth_method = "m";
  wanted.expires = 1'000'000'000;
  wanted.rules = "r";
  CHECK(token->token == wanted);
  CHECK(token->policies == linked);
  CHECK(token->roles == linked);
  CHECK(token->ttl == seconds(60));

  auto role =
      read_acl_role(R"({"ID":"i","Name":"n","Description":"d",)" + grants);
  REQUIRE(role);
  CHECK(role->role == model::acl_role{"i", "n", "d", granted, "", 0, 0});
  CHECK(role->policies == linked);

  auto policy = read_acl_policy(
      R"({"ID":"i","Name":"n","Description":"d","Rules":"r","Hash":"x",)"
      R"("Datacenters":["dc1"],"CreateIndex":3,"ModifyIndex":4})");
  REQUIRE(policy);
  CHECK(*policy == model::acl_policy{"i", "n", "d", "r", {"dc1"}, "", 0, 0});

  auto rule = read_binding_rule(
      R"({"ID":"i","Description":"d","AuthMethod":"m","Selector":"s",)"
      R"("BindType":"t","BindName":"n","CreateIndex":3,"ModifyIndex":4})");
  REQUIRE(rule);
  CHECK(*rule == model::acl_binding_rule{"i", "d", "m", "s", "t", "n", 0, 0});

  auto method = read_auth_method(
      R"({"Name":"n","Type":"t","DisplayName":"dn","Description":"d",)"
      R"("MaxTokenTTL":"90s","TokenLocality":"l","Config":{"b":1,"a":2},)"
      R"("CreateIndex":3,"ModifyIndex":4})");
  REQUIRE(method);
  CHECK(*method == model::acl_auth_method{"n", "t", "dn", "d", seconds(90), "l",
                                          R"({"a":2,"b":1})", 0, 0});
}

TEST_CASE("fields of ACL records have the types that Go tells") {
  const go_types ends = {
      {"Hash", "string"}, {"CreateIndex", "uint64"}, {"ModifyIndex", "uint64"}};
  const go_types identities = {
      {"ServiceIdentities", "[]*structs.ACLServiceIdentity"},
      {"NodeIdentities", "[]*structs.ACLNodeIdentity"}};
  check_types(read_acl_token, "",
              {{"AccessorID", "string"},
               {"SecretID", "string"},
               {"Description", "string"},
               {"Policies", "[]structs.ACLTokenPolicyLink"},
               {"Roles", "[]structs.ACLTokenRoleLink"},
               {"Rules", "string"},
               {"AuthMethod", "string"}});
  check_types(read_acl_role, "",
              {{"ID", "string"},
               {"Name", "string"},
               {"Description", "string"},
               {"Policies", "[]structs.ACLRolePolicyLink"}});
  check_types(read_acl_policy, "",
              {{"ID", "string"},
               {"Name", "string"},
               {"Description", "string"},
               {"Rules", "string"},
               {"Datacenters", "[]string"}});
  for (auto& shared : {ends, identities}) {
    check_types(read_acl_token, "", shared);
    check_types(read_acl_role, "", shared);
  }
  check_types(read_acl_policy, "", ends);
  check_types(read_binding_rule, "ACLBindingRule",
              {{"ID", "string"},
               {"Description", "string"},
               {"AuthMethod", "string"},
               {"Selector", "string"},
               {"BindType", "string"},
               {"BindName", "string"},
               {"CreateIndex", "uint64"},
               {"ModifyIndex", "uint64"}});
  check_types(read_auth_method, "",
              {{"Name", "string"},
               {"Type", "string"},
               {"DisplayName", "string"},
               {"Description", "string"},
               {"TokenLocality", "string"},
               {"Config", "map[string]interface {}"},
               {"CreateIndex", "uint64"},
               {"ModifyIndex", "uint64"}});
}

TEST_CASE("errors of ACL records name the innermost type") {
  auto inner = [](const char* field, const char* one) {
    return trouble(
        read_acl_role("{\"" + std::string(field) + "\":[" + one + "]}"));
  };
  const std::string wrong =
      "json: cannot unmarshal number into Go struct field ";
  CHECK(inner("Policies", R"({"ID":1})") ==
        wrong + "ACLRolePolicyLink.Policies.ID of type string");
  CHECK(inner("ServiceIdentities", R"({"Datacenters":[1]})") ==
        wrong +
            "ACLServiceIdentity.ServiceIdentities.Datacenters of type string");
  CHECK(inner("NodeIdentities", R"({"Datacenter":1})") ==
        wrong + "ACLNodeIdentity.NodeIdentities.Datacenter of type string");
  CHECK(inner("NodeIdentities", R"({"Datacenters":["a"]})") ==
        "json: unknown field \"Datacenters\"");
  CHECK(trouble(read_acl_token(R"({"ExpirationTime":true})")) ==
        "Time.UnmarshalJSON: input is not a JSON string");
  CHECK(trouble(read_acl_token(R"({"Type":"x"})")) ==
        "json: unknown field \"Type\"");
}

TEST_CASE("a transaction lists operations of four kinds") {
  auto txn = read_transaction(R"([
    {"KV":{"Verb":"cas","Key":"k","Value":"aGVsbG8=",
           "Flags":18446744073709551615,"Index":3,"Session":"s"}},
    {"Node":{"Verb":"set","Node":{"Node":"n","ModifyIndex":4}}},
    {"Service":{"Verb":"get","Node":"n","Service":{"ID":"i","Kind":"x",
                "Connect":{"Native":true},"ModifyIndex":5}}},
    {"Check":{"Verb":"delete","Check":{"Node":"n","CheckID":"c","Type":"x",
              "Definition":{"IntervalDuration":5000000000}}}},
    null, {}])");
  REQUIRE(txn);
  CHECK(txn->listed == 6);
  REQUIRE(txn->operations.size() == 4);
  auto& kv = std::get<kv_operation>(txn->operations[0]);
  CHECK(kv.value == "hello");
  CHECK(kv.flags == UINT64_MAX);
  CHECK(kv.index == 3);
  CHECK(std::get<node_operation>(txn->operations[1]).node.modified == 4);
  auto& service = std::get<service_operation>(txn->operations[2]).service;
  CHECK(service.node == "n");
  CHECK(service.kind == "x");
  CHECK(service.connect_native);
  CHECK(service.modified == 5);
  auto& check = std::get<check_operation>(txn->operations[3]).check;
  CHECK(check.definition->interval == seconds(5));
  CHECK(check.type == "x");
}

TEST_CASE("errors of a transaction are worded as in Go") {
  auto of = [](std::string_view body) {
    return trouble(read_transaction(body));
  };
  CHECK(of("") == "EOF");
  CHECK(of("null") == "");
  CHECK(of("{}") ==
        "json: cannot unmarshal object into Go value of type api.TxnOps");
  CHECK(of("[\"x\"]") ==
        "json: cannot unmarshal string into Go value of type api.TxnOp");
  CHECK(of(R"([{"KV":{"Nope":1}}])") == R"(json: unknown field "Nope")");
  CHECK(of(R"([{"KV":{"Value":"!!"}}])") ==
        "illegal base64 data at input byte 0");
  CHECK(of(R"([{"KV":{"Flags":-1}}])") ==
        "json: cannot unmarshal number -1 into Go struct field "
        "KVTxnOp.KV.Flags of type uint64");
  CHECK(of(R"([{"Node":{"Node":{"ID":5}}}])") ==
        "json: cannot unmarshal number into Go struct field "
        "Node.Node.Node.ID of type string");
}

TEST_CASE("a sidecar is read in both spellings") {
  for (auto* text : {R"({"Connect":{"SidecarService":{"Port":7}}})",
                     R"({"connect":{"sidecar_service":{"port":7}}})"}) {
    CAPTURE(text);
    auto definition = read_agent_service(text);
    REQUIRE(definition);
    auto sidecar = read_agent_service(definition->sidecar_json);
    REQUIRE(sidecar);
    CHECK(sidecar->service.port == 7);
  }
  auto empty = read_agent_service(R"({"connect":{"sidecar_service":{}}})");
  REQUIRE(empty);
  CHECK(empty->sidecar_json == "{}");
}

TEST_CASE("what later releases spell with underscores is read, too") {
  auto check = read_agent_check(R"({"name":"c","tls_server_name":"s",
      "grpc_use_tls":true,"h2ping_use_tls":false,"disable_redirects":true})");
  REQUIRE(check);
  CHECK(check->tls_server_name == "s");
  CHECK(check->grpc_use_tls);
  CHECK_FALSE(check->h2ping_use_tls);
  CHECK(check->disable_redirects);
  auto service = read_agent_service(R"({"name":"p","kind":"connect-proxy",
      "proxy":{"mesh_gateway":{"mode":"local"}}})");
  REQUIRE(service);
  CHECK(service->service.proxy->mesh_gateway_mode == "local");
}

} // namespace decode_test
