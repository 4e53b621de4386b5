#include "http/routes/openapi_schemas.hpp"

#include "http/json/read.hpp"
#include "http/records/catalog/encode_coordinate.hpp"
#include "protocol/model/later_json.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

// In place of the names that clients choose: whatever it holds is a map.
constexpr auto any_name = "*";

model::service full_service() {
  model::service out;
  out.node = "node";
  out.kind = "connect-proxy";
  out.id = out.name = out.address = out.socket_path = "text";
  out.tags = {"tag"};
  out.tagged_addresses.emplace();
  (*out.tagged_addresses)[any_name] = {"10.0.0.1", 1};
  out.meta = model::string_map{{any_name, "text"}};
  out.port = 1;
  out.enable_tag_override = out.connect_native = true;
  model::service_proxy proxy;
  proxy.destination_name = proxy.destination_id = "text";
  proxy.local_address = proxy.mesh_gateway_mode = "text";
  proxy.local_port = 1;
  proxy.config_json = proxy.expose_json.text = "{}";
  proxy.upstreams_json.text = "[{}]";
  out.proxy = std::move(proxy);
  return out;
}

model::node full_node() {
  model::node out;
  out.id = out.name = out.address = out.datacenter = "text";
  out.tagged_addresses = out.meta = model::string_map{{any_name, "text"}};
  return out;
}

model::check full_check() {
  model::check out;
  out.service_tags = {"tag"};
  model::check_spec how;
  how.http = how.method = how.body = how.tcp = "text";
  how.tls_skip_verify = true;
  how.header[any_name] = {"text"};
  how.interval = how.timeout = how.deregister_after = std::chrono::seconds(1);
  out.definition = std::move(how);
  return out;
}

model::service_entry entry_of(model::node node, model::service service,
                              model::check check) {
  return {std::make_shared<model::node>(std::move(node)),
          std::make_shared<model::service>(std::move(service)),
          {std::make_shared<model::check>(std::move(check))}};
}

model::prepared_query full_query() {
  model::prepared_query out;
  out.id = out.name = out.session = out.token = out.dns_ttl = "text";
  out.pattern.type = out.pattern.regexp = "text";
  auto& wanted = out.wanted;
  wanted.service = wanted.near = "text";
  wanted.failover.datacenters = wanted.ignore_check_ids = wanted.tags =
      std::vector<std::string>{"text"};
  wanted.failover.targets = {{"text", "text"}};
  wanted.node_meta = wanted.service_meta =
      model::string_map{{any_name, "text"}};
  return out;
}

model::session full_session() {
  model::session out;
  out.node_checks = out.service_checks = {"text"};
  return out;
}

model::node_coordinate full_coordinate() {
  model::node_coordinate out;
  auto& place = out.place;
  place.vector.fill(0.5);
  place.error = place.adjustment = place.height = 0.5;
  return out;
}

// -- what JSON looks like ----------------------------------------------------

void infer(json_writer& json, const bj::value& full, const bj::value* blank);

void infer_fields(json_writer& json, const bj::object& full,
                  const bj::object* blank) {
  json.key("properties");
  json.begin_object();
  for (auto& [name, value] : full) {
    json.key_text(name);
    infer(json, value, blank ? blank->if_contains(name) : nullptr);
  }
  json.end_object();
  if (!blank || blank->empty())
    return;
  json.key("required");
  json.begin_array();
  for (auto& [name, value] : *blank)
    json.string(name);
  json.end_array();
}

// What both values have in common; nothing else is known of empty ones.
void infer(json_writer& json, const bj::value& full, const bj::value* blank) {
  bool nullable = blank && blank->is_null();
  json.begin_object();
  if (auto* object = full.if_object()) {
    auto* any = object->if_contains(any_name);
    write_schema_type(json, "object", nullable || any);
    if (any) {
      json.key("additionalProperties");
      infer(json, *any, nullptr);
    } else if (!object->empty()) {
      infer_fields(json, *object, blank ? blank->if_object() : nullptr);
    }
  } else if (auto* array = full.if_array()) {
    write_schema_type(json, "array", true);
    json.key("items");
    auto* others = blank ? blank->if_array() : nullptr;
    infer(json, array->at(0),
          others && !others->empty() ? &others->front() : nullptr);
  } else if (full.is_string()) {
    write_schema_type(json, "string", nullable);
  } else if (full.is_bool()) {
    write_schema_type(json, "boolean", nullable);
  } else {
    write_schema_type(json, full.is_double() ? "number" : "integer", nullable);
  }
  json.end_object();
}

// `show(json, record)` writes a record.
template <class Record, class Show>
void write_schema(json_writer& json, std::string_view name, const Record& full,
                  const Record& blank, Show show) {
  auto shown = [&](const Record& record) {
    std::string text;
    json_writer writer(text);
    show(writer, record);
    auto value = parse_json(text);
    PRAETOR_ASSERT(value);
    return *std::move(value);
  };
  json.key_text(name);
  auto other = shown(blank);
  infer(json, shown(full), &other);
}

} // namespace

void write_schema_type(json_writer& json, std::string_view type,
                       bool nullable) {
  json.key("type");
  if (!nullable)
    return json.string(type);
  json.begin_array();
  json.string(type);
  json.string("null");
  json.end_array();
}

void write_schemas(json_writer& json) {
  auto show = [](json_writer& to, const auto& record) { write(to, record); };
  model::kv_entry pair;
  pair.session = pair.value = "text";
  constexpr model::time_limit limit{std::chrono::seconds(1), 1};
  write_schema(json, "KeyValue", pair, {},
               [&](json_writer& to, const model::kv_entry& one) {
                 write(to, one, one.value.empty() ? nullptr : &limit);
               });
  // The versions are records of any kind.
  write_schema(json, "Change", true, false, [](json_writer& to, bool is_full) {
    to.raw(is_full ? R"({"Index":1,"Time":"text","Kind":"key","Name":"text",)"
                     R"("Action":"update","By":{"AccessorID":"text",)"
                     R"("Description":"text",)"
                     R"("Node":"text","Address":"text"},"Before":{},)"
                     R"("After":{}})"
                   : R"({"Index":1,"Time":null,"Kind":"","Name":"",)"
                     R"("Action":"","By":null,"Before":null,"After":null})");
  });
  json.key("Delta");
  json.raw(R"({"type":"object","properties":{"Complete":{"type":"boolean"},)"
           R"("Removed":{"type":"array"},"Changed":{"type":"array"}},)"
           R"("required":["Complete","Removed","Changed"]})");
  write_schema(json, "Node", full_node(), {}, show);
  auto check = full_check();
  set_check_timing(check, span(1), span(1));
  set_exposed_port(check, 1);
  write_schema(json, "HealthCheck", check, {}, show);
  write_schema(json, "AgentCheck", check, {}, show);
  write_schema(json, "Session", full_session(), {},
               [](json_writer& to, const model::session& one) {
                 write(to, one, !one.node_checks.empty());
               });
  write_schema(json, "PreparedQuery", full_query(), {}, show);
  write_schema(json, "Coordinate", full_coordinate(), {}, show);
  auto full = entry_of(full_node(), full_service(), full_check());
  full.location = std::make_shared<model::locality>();
  full.is_held = true;
  full.priority = 1;
  auto blank = entry_of({}, {}, {});
  write_schema(json, "ServiceEntry", full, blank, show);
  write_schema(json, "CatalogService", full, blank,
               [](json_writer& to, const model::service_entry& one) {
                 write_catalog_service(to, *one.node, *one.service);
               });
  write_schema(json, "AgentService", full_service(), {},
               [](json_writer& to, const model::service& one) {
                 // The one of an agent without upstreams shows all the same.
                 write_agent_service(
                     to, one, one.id.empty() ? "" : "content hash", "dc1");
               });
}

} // namespace praetor::http
