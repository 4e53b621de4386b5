#include "http/records/migration/consul_files.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/records/decode.hpp"
#include "http/records/definitions/definition_fields.hpp"
#include "protocol/model/stored_types.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

namespace praetor::http {
namespace {

// Consul's name for definitions from the API, as opposed to those from files.
constexpr const char* api_source = "remote";

result<boost::json::object> parse_state_file(std::string_view text) {
  auto document = parse_json(text);
  if (!document)
    return fail(errc::corrupt,
                "the file is not a JSON object: " +
                    json_syntax_error(text, 0, document.failure().text).text);
  if (!document->is_object())
    return fail(errc::corrupt, "the file is not a JSON object");
  return std::move(document->get_object());
}

boost::json::object object_without(const boost::json::value& value,
                                   std::initializer_list<const char*> names) {
  auto object = value.is_object() ? value.get_object() : boost::json::object();
  for (const auto* name : names)
    object.erase(name);
  return object;
}

// Omits unset fields, because Consul rejects the names of later releases.
boost::json::object encode_check_type(model::check_definition definition) {
  definition.service_id.clear();
  definition.h2ping_use_tls &= !definition.h2ping.empty();
  boost::json::object fields;
  for (const auto& field :
       schema::check_fields(definition, schema::check_scope::in_service)) {
    auto add = [&]<class T>(T* const* target) {
      if (target && **target != T() && !field.api_key.empty())
        fields[field.api_key] = boost::json::value_from(**target);
    };
    add(std::get_if<std::string*>(&field.target));
    add(std::get_if<bool*>(&field.target));
    add(std::get_if<int*>(&field.target));
    add(std::get_if<std::vector<std::string>*>(&field.target));
    add(std::get_if<std::vector<int>*>(&field.target));
    add(std::get_if<schema::header_map*>(&field.target));
    if (const auto* duration = std::get_if<span*>(&field.target))
      fields[field.api_key] = (*duration)->count();
  }
  if (!definition.h2ping.empty()) // an absent field would mean true
    fields["H2PingUseTLS"] = definition.h2ping_use_tls;
  return fields;
}

} // namespace

boost::json::value without_central_upstreams(boost::json::value service) {
  if (!member_of(member_of(service, "Proxy"), "Upstreams").is_array())
    return service;
  auto& proxy = service.get_object()["Proxy"].get_object();
  boost::json::array registered;
  for (const auto& upstream : proxy["Upstreams"].get_array())
    if (member_of(upstream, "CentrallyConfigured") != true)
      registered.push_back(upstream);
  proxy["Upstreams"] = std::move(registered);
  return service;
}

model::service without_redundant_port(model::service service) {
  if (!service.later_json.decode().ports.empty())
    service.port = 0;
  return service;
}

result<model::service_definition>
decode_node_service(const boost::json::value& service) {
  auto fields = object_without(
      without_central_upstreams(service),
      {"Service", "PeerName", "CreateIndex", "ModifyIndex", "EnterpriseMeta"});
  fields["Name"] = member_of(service, "Service");
  return read_agent_service(boost::json::serialize(fields));
}

result<persisted_service> decode_service_file(std::string_view text) {
  auto file = parse_state_file(text);
  if (!file)
    return file.failure();
  auto definition = decode_node_service((*file)["Service"]);
  if (!definition)
    return definition.failure();
  if (definition->service.id.empty())
    return fail(errc::corrupt, "the service has no ID");
  definition->token = text_at(*file, "Token");
  return persisted_service{*std::move(definition),
                           (*file)["LocallyRegisteredAsSidecar"] == true};
}

result<model::kept_check> decode_check_file(std::string_view text) {
  auto file = parse_state_file(text);
  if (!file)
    return file.failure();
  // The agent derives the proxy targets again when it exposes the check.
  auto definition = read_agent_check(boost::json::serialize(object_without(
      (*file)["ChkType"], {"CheckID", "ProxyHTTP", "ProxyGRPC"})));
  if (!definition)
    return definition.failure();
  auto record = object_without((*file)["Check"], {});
  definition->id = text_at(record, "CheckID");
  definition->name = text_at(record, "Name");
  definition->notes = text_at(record, "Notes");
  definition->service_id = text_at(record, "ServiceID");
  definition->token = text_at(*file, "Token");
  if (definition->id.empty())
    return fail(errc::corrupt, "the check has no CheckID");
  return model::kept_check{*std::move(definition), text_at(record, "Type"),
                           text_at(record, "Status"),
                           text_at(record, "Output")};
}

result<persisted_check_state> decode_check_state_file(std::string_view text) {
  auto file = parse_state_file(text);
  if (!file)
    return file.failure();
  const auto* expires = (*file)["Expires"].if_int64();
  if (expires == nullptr || *expires < 0)
    return fail(errc::corrupt, "Expires is not a time in seconds");
  return persisted_check_state{
      text_at(*file, "CheckID"), text_at(*file, "Status"),
      text_at(*file, "Output"), static_cast<std::uint64_t>(*expires)};
}

std::string encode_service_file(const persisted_service& service) {
  std::string text;
  json_writer json(text);
  json.begin_object();
  json.field("Token", service.definition.token);
  json.key("Service");
  write_stored_service(json,
                       without_redundant_port(service.definition.service));
  json.field("Source", api_source);
  json.field("LocallyRegisteredAsSidecar", service.is_sidecar);
  json.end_object();
  return text;
}

std::string encode_check_file(const model::kept_check& check,
                              const std::string& node) {
  const auto& definition = check.definition;
  std::string text;
  json_writer json(text);
  json.begin_object();
  json.key("Check");
  write_stored_check(json, {.node = node,
                            .id = definition.id,
                            .name = definition.name,
                            .status = model::check_status::critical,
                            .notes = definition.notes,
                            .service_id = definition.service_id,
                            .type = check.type});
  json.key("ChkType");
  if (std::string_view(model::kind_of(definition)).empty())
    json.null(); // maintenance mode
  else
    json.raw(boost::json::serialize(encode_check_type(definition)));
  json.field("Token", definition.token);
  json.field("Source", api_source);
  json.end_object();
  return text;
}

std::string encode_check_state_file(const persisted_check_state& state) {
  std::string text;
  json_writer json(text);
  json.begin_object();
  json.field("CheckID", state.check_id);
  json.field("Status", state.status);
  json.field("Output", state.output);
  json.field("Expires", state.expires_seconds);
  json.end_object();
  return text;
}

} // namespace praetor::http
