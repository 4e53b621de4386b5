#include "actors/config/definitions.hpp"

#include "http/json/free_form.hpp"
#include "http/records/later_records.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/model/mesh/config_entry.hpp"

#include <algorithm>
#include <array>

namespace praetor::actors {

namespace json = boost::json;

namespace {

/// A check may carry these keys; the second of a pair is an older spelling,
/// from when files and the HTTP API were read by the same code.
void read_check_target(section_reader& in, model::check_definition& out) {
  in.texts("scriptargs", out.args);
  in.texts("args", out.args);
  in.text("http", out.http);
  in.text("method", out.method);
  in.texts_map("header", out.header);
  in.text("body", out.body);
  in.flag("tlsskipverify", out.tls_skip_verify);
  in.flag("tls_skip_verify", out.tls_skip_verify);
  in.text("tls_server_name", out.tls_server_name);
  in.flag("disable_redirects", out.disable_redirects);
  in.text("tcp", out.tcp);
  in.flag("tcp_use_tls", out.tcp_use_tls);
  in.text("udp", out.udp);
  in.text("grpc", out.grpc);
  in.flag("grpc_use_tls", out.grpc_use_tls);
  in.text("h2ping", out.h2ping);
  in.flag("h2ping_use_tls", out.h2ping_use_tls);
  in.text("os_service", out.os_service);
  in.text("dockercontainerid", out.docker_container_id);
  in.text("docker_container_id", out.docker_container_id);
  in.text("shell", out.shell);
  in.text("alias_node", out.alias_node);
  in.text("alias_service", out.alias_service);
}

void read_mesh_gateway(section_reader& in, std::string& mode) {
  in.section("mesh_gateway", [&](section_reader& inner) {
    inner.text("mode", mode);
    if (!model::is_gateway_mode(mode))
      inner.log().bad_values.push_back("Invalid Mesh Gateway Mode: \"" + mode +
                                       "\"");
  });
}

void read_upstream(section_reader& in) {
  in.unused_text({"destination_type", "destination_namespace",
                  "destination_name", "datacenter", "local_bind_address",
                  "local_bind_socket_path", "local_bind_socket_mode"});
  in.unused_integer({"local_bind_port"});
  in.any_object("config");
  std::string unused;
  read_mesh_gateway(in, unused);
}

void read_expose(section_reader& in) {
  in.unused_flag({"checks"});
  in.sections("paths", [](section_reader& path) {
    path.unused_integer({"listener_port", "local_path_port"});
    path.unused_text({"path", "protocol"});
  });
}

/// The part of a proxy that only proxies read, as API-spelled JSON text. The
/// reader has judged it before; absent parts give empty text.
std::string part_as_text(const json::object& from, std::string_view wanted) {
  for (auto& pair : from) {
    std::string_view key(pair.key().data(), pair.key().size());
    if (fold_case(key) != wanted || pair.value().is_null())
      continue;
    json::object part;
    part[pair.key()] = pair.value();
    auto translated = to_api_keys(part);
    return json::serialize(translated.get_object().begin()->value());
  }
  return {};
}

void read_later(section_reader& in, http::later_record of,
                std::initializer_list<std::string_view> keys,
                std::string& kept) {
  for (auto key : keys)
    if (auto* value = in.anything(key)) {
      std::string fault;
      http::take_later(key, *value, of, kept, fault);
      if (!fault.empty())
        in.log().bad_values.push_back(fault);
    }
}

void read_proxy(section_reader& in, model::service_proxy& out) {
  in.text("destination_service_name", out.destination_name);
  in.text("destination_service_id", out.destination_id);
  in.text("local_service_address", out.local_address);
  in.integer("local_service_port", out.local_port);
  in.any_object("config");
  in.sections("upstreams", read_upstream);
  read_mesh_gateway(in, out.mesh_gateway_mode);
  in.section("expose", read_expose);
  read_later(in, http::later_record::proxy,
             {"mode", "transparent_proxy", "envoy_extensions", "access_logs",
              "local_service_socket_path"},
             out.later_json);
  out.config_json = part_as_text(in.object(), "config");
  out.upstreams_json = part_as_text(in.object(), "upstreams");
  out.expose_json = part_as_text(in.object(), "expose");
}

void read_connect(section_reader& in, model::service_definition& out) {
  in.flag("native", out.service.connect_native);
  // A sidecar is a service definition of its own. It is read for its errors
  // only, since what it means depends on ports that the agent hands out.
  in.section("sidecar_service", [&](section_reader& inner) {
    model::service_definition unused;
    read_service(inner, unused);
    if (!unused.sidecar_json.empty())
      inner.log().bad_values.push_back(
          "sidecar_service can't have a nested sidecar_service");
    if (!unused.service.id.empty())
      inner.log().bad_values.push_back("sidecar_service can't specify an ID");
    out.sidecar_json = json::serialize(to_api_keys(inner.object()));
  });
}

/// Words of a key that the HTTP API writes in capitals.
bool is_acronym(std::string_view word) {
  constexpr std::array<std::string_view, 9> acronyms = {
      "id", "http", "tcp", "ttl", "grpc", "tls", "dns", "ip", "udp"};
  for (auto one : acronyms)
    if (word == one)
      return true;
  return false;
}

std::string to_api_key(std::string_view key) {
  std::string out;
  auto folded = fold_case(key);
  // A key that is spelled with capitals already comes as the API wants it.
  if (folded != key)
    return std::string(key);
  for (std::size_t at = 0; at <= folded.size();) {
    auto end = std::min(folded.find('_', at), folded.size());
    auto word = folded.substr(at, end - at);
    bool is_capital = is_acronym(word);
    for (std::size_t i = 0; i < word.size(); ++i)
      if ((i == 0 || is_capital) && word[i] >= 'a' && word[i] <= 'z')
        word[i] = static_cast<char>(word[i] - 'a' + 'A');
    out += word;
    at = end + 1;
  }
  return out;
}

/// Keys below these belong to the user and are not translated.
bool holds_user_keys(std::string_view folded) {
  return folded == "meta" || folded == "header";
}

/// These are lists of objects; of any other object HCL makes a list of one.
bool is_list_of_objects(std::string_view folded) {
  return folded == "upstreams" || folded == "checks" || folded == "paths" ||
         folded == "services";
}

const json::value& single(const json::value& from) {
  auto* list = from.if_array();
  return list && list->size() == 1 && list->front().is_object() ? list->front()
                                                                : from;
}

/// Maps from names to objects: the names stay, the objects are translated.
json::value translate_named(const json::value& from) {
  if (!from.is_object())
    return from;
  json::object out;
  for (auto& pair : from.get_object())
    out[pair.key()] = to_api_keys(single(pair.value()));
  return out;
}

/// In a service, the API calls a check's id CheckID, and a check has no token.
json::value translate_check(const json::value& from) {
  auto made = to_api_keys(from);
  auto* check = made.if_object();
  if (!check)
    return made;
  check->erase("Token");
  if (auto* id = check->if_contains("ID")) {
    auto kept = *id;
    check->erase("ID");
    (*check)["CheckID"] = std::move(kept);
  }
  return made;
}

json::value translate(std::string_view folded, const json::value& given) {
  if (folded == "check")
    return translate_check(single(given));
  if (folded == "checks" && given.is_array()) { // in `expose` it is a boolean
    json::array out;
    for (auto& one : given.get_array())
      out.push_back(translate_check(one));
    return out;
  }
  if (is_list_of_objects(folded))
    return to_api_keys(given);
  auto& value = single(given);
  if (holds_user_keys(folded))
    return value;
  if (folded == "config" && value.is_object())
    return http::without_single_lists(value.get_object());
  return folded == "tagged_addresses" ? translate_named(value)
                                      : to_api_keys(value);
}

} // namespace

json::value to_api_keys(const json::value& from) {
  if (from.is_array()) {
    json::array out;
    for (auto& one : from.get_array())
      out.push_back(to_api_keys(one));
    return out;
  }
  if (!from.is_object())
    return from;
  json::object out;
  for (auto& pair : from.get_object()) {
    std::string_view key(pair.key().data(), pair.key().size());
    out[to_api_key(key)] = translate(fold_case(key), pair.value());
  }
  return out;
}

void read_check(section_reader& in, model::check_definition& out) {
  in.text("id", out.id);
  in.text("name", out.name);
  in.text("notes", out.notes);
  in.text("serviceid", out.service_id);
  in.text("service_id", out.service_id);
  in.text("token", out.token);
  in.text("status", out.status);
  read_check_target(in, out);
  // A check's durations are called by its id, wherever it stands.
  auto self = "check[" + out.id + "].";
  in.duration("ttl", out.ttl, self + "ttl");
  in.duration("interval", out.interval, self + "interval");
  in.duration("timeout", out.timeout, self + "timeout");
  auto after = self + "deregister_critical_service_after";
  in.duration("deregistercriticalserviceafter", out.deregister_after, after);
  in.duration("deregister_critical_service_after", out.deregister_after, after);
  in.integer("success_before_passing", out.success_before_passing);
  in.integer("failures_before_warning", out.failures_before_warning);
  in.integer("failures_before_critical", out.failures_before_critical);
  in.integer("output_max_size", out.output_max_size);
}

void read_service(section_reader& in, model::service_definition& out) {
  auto& service = out.service;
  in.text("kind", service.kind);
  in.text("id", service.id);
  in.text("name", service.name);
  in.texts("tags", service.tags);
  in.text("address", service.address);
  in.section_map("tagged_addresses",
                 [&](std::string_view name, section_reader& inner) {
                   if (!service.tagged_addresses)
                     service.tagged_addresses.emplace();
                   auto& one = (*service.tagged_addresses)[std::string(name)];
                   inner.text("address", one.address);
                   inner.integer("port", one.port);
                 });
  model::string_map meta;
  in.text_map("meta", meta);
  if (!meta.empty())
    service.meta = std::move(meta);
  in.integer("port", service.port);
  in.text("socket_path", service.socket_path);
  read_later(in, http::later_record::service, {"locality", "ports"},
             service.later_json);
  http::settle_port(service);
  in.text("token", out.token);
  in.flag("enable_tag_override", service.enable_tag_override);
  in.section("weights", [&](section_reader& inner) {
    inner.integer("passing", service.weights.passing);
    inner.integer("warning", service.weights.warning);
  });
  auto add_check = [&](section_reader& inner) {
    model::check_definition definition;
    read_check(inner, definition);
    if (out.checks.size() < definitions_max)
      out.checks.push_back(std::move(definition));
  };
  in.sections("checks", add_check);
  in.section("check", add_check);
  in.section("proxy", [&](section_reader& inner) {
    read_proxy(inner, *service.proxy.edit());
  });
  in.section("connect",
             [&](section_reader& inner) { read_connect(inner, out); });
}

} // namespace praetor::actors
