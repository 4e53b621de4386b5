#include "http/records/central_config.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/encode_mesh.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

using model::entry_kind;

bj::value parsed_json(const std::string& json) {
  auto value = json.empty() ? result<bj::value>(bj::value()) : parse_json(json);
  return value ? *std::move(value) : bj::value();
}

bool says_nothing(const bj::value& value) {
  if (auto* text = value.if_string())
    return text->empty();
  if (auto* object = value.if_object())
    return object->empty();
  if (auto* list = value.if_array())
    return list->empty();
  if (auto* flag = value.if_bool())
    return !*flag;
  return value.is_null() || value.to_number<double>() == 0;
}

// Objects are filled up to any depth; a body is never deeper than its limit.
void fill(bj::object& into, const bj::object& from) {
  for (auto& [name, value] : from) {
    auto* own = into.if_contains(name);
    if (!own || says_nothing(*own))
      into.insert_or_assign(name, value);
    else if (own->is_object() && value.is_object())
      fill(own->get_object(), value.get_object());
  }
}

std::string filled_object(const std::string& json, const bj::object& from) {
  auto own = parsed_json(json);
  if (!own.is_object())
    own.emplace_object();
  fill(own.get_object(), from);
  return canonical_json(own);
}

struct defaults {
  bj::object config;
  std::string mesh_gateway_mode;
  model::exposure expose;
  bj::object transparency; // Mode and TransparentProxy
};

template <class Body>
const Body* body_of(const model::config_entry_ptr& entry) {
  return entry ? &std::get<Body>(entry->body) : nullptr;
}

template <class Body>
void override_transparency(bj::object& fields, const Body& body) {
  auto& [port, is_dialed_directly] = body.transparent_proxy;
  bj::object block;
  if (port != 0)
    block["OutboundListenerPort"] = port;
  if (is_dialed_directly)
    block["DialedDirectly"] = true;
  bj::object overrides;
  if (!body.mode.empty())
    overrides["Mode"] = body.mode;
  if (!block.empty())
    overrides["TransparentProxy"] = std::move(block);
  fill(overrides, fields);
  fields = std::move(overrides);
}

defaults defaults_of(const std::string& service,
                     const model::entry_source& entries) {
  defaults found;
  auto all = entries.find(entry_kind::proxy_defaults, model::global_defaults);
  if (auto* global = body_of<model::proxy_defaults>(all)) {
    auto config = parsed_json(global->config.json);
    if (config.is_object())
      found.config = std::move(config.get_object());
    found.mesh_gateway_mode = global->mesh_gateway.mode;
    found.expose = global->expose;
    override_transparency(found.transparency, *global);
  }
  auto own = entries.find(entry_kind::service_defaults, service);
  auto* body = body_of<model::service_defaults>(own);
  if (!body)
    return found;
  override_transparency(found.transparency, *body);
  found.expose.checks = found.expose.checks || body->expose.checks;
  if (!body->expose.paths.empty())
    found.expose.paths = body->expose.paths;
  if (!body->mesh_gateway.mode.empty())
    found.mesh_gateway_mode = body->mesh_gateway.mode;
  if (!body->protocol.empty())
    found.config["protocol"] = body->protocol;
  return found;
}

// Empty unless somebody set one.
bj::value protocol_of(const std::string& service,
                      const model::entry_source& entries) {
  auto own = entries.find(entry_kind::service_defaults, service);
  auto* body = body_of<model::service_defaults>(own);
  if (body && !body->protocol.empty())
    return bj::value(body->protocol);
  auto all = entries.find(entry_kind::proxy_defaults, model::global_defaults);
  auto* global = body_of<model::proxy_defaults>(all);
  auto config = global ? parsed_json(global->config.json) : bj::value();
  auto* object = config.if_object();
  auto* protocol = object ? object->if_contains("protocol") : nullptr;
  return protocol ? *protocol : bj::value();
}

void fill_upstream(bj::object& one, const std::string& mesh_gateway_mode,
                   const model::entry_source& entries) {
  if (text_at(one, "DestinationType") == "prepared_query")
    return;
  auto& gateway = one["MeshGateway"];
  if (!gateway.is_object())
    gateway.emplace_object();
  if (text_at(gateway.get_object(), "Mode").empty() &&
      !mesh_gateway_mode.empty() && model::is_gateway_mode(mesh_gateway_mode))
    gateway.get_object()["Mode"] = mesh_gateway_mode;
  auto protocol = protocol_of(text_at(one, "DestinationName"), entries);
  // An unknown protocol may be any text, and each upstream gets a copy.
  constexpr std::size_t protocol_bytes_max = 64;
  if (!protocol.is_string() ||
      protocol.get_string().size() > protocol_bytes_max)
    return;
  // A peer decides the protocol of its services.
  if (says_nothing(protocol) || !text_at(one, "DestinationPeer").empty())
    return;
  auto& config = one["Config"];
  if (!config.is_object())
    config.emplace_object();
  fill(config.get_object(), {{"protocol", protocol}});
}

std::string filled_upstreams(const std::string& json,
                             const std::string& mesh_gateway_mode,
                             const model::entry_source& entries) {
  auto all = parsed_json(json);
  if (!all.is_array())
    return json;
  std::string text;
  json_writer out(text);
  out.begin_array();
  for (auto& one : all.get_array()) {
    if (!one.is_object())
      continue;
    fill_upstream(one.get_object(), mesh_gateway_mode, entries);
    out.begin_object(); // in the order in which registrations have them
    for (auto& [name, value] : one.get_object()) {
      out.key_text(name);
      write_value(out, value);
    }
    out.end_object();
  }
  out.end_array();
  return text;
}

// Checks and Paths are inherited separately.
std::string filled_exposure(const std::string& json,
                            const model::exposure& central) {
  std::string central_json;
  json_writer out(central_json);
  write(out, central);
  auto own = parsed_json(json);
  auto inherited = parsed_json(central_json);
  if (!own.is_object() || !inherited.is_object())
    return central_json;
  fill(own.get_object(), inherited.get_object());
  return canonical_json(own);
}

} // namespace

bool takes_defaults(const model::service& what) {
  return !what.kind.empty();
}

model::service_proxy with_defaults(const model::service& what,
                                   const model::entry_source& entries) {
  auto made = *what.proxy;
  auto found = defaults_of(
      what.kind == "connect-proxy" ? what.proxy->destination_name : what.name,
      entries);
  if (!found.config.empty())
    made.config_json = filled_object(made.config_json, found.config);
  if (!found.transparency.empty())
    made.later_json.text =
        filled_object(made.later_json.text, found.transparency);
  if (made.mesh_gateway_mode.empty())
    made.mesh_gateway_mode = found.mesh_gateway_mode;
  if (found.expose != model::exposure{})
    made.expose_json.text =
        filled_exposure(made.expose_json.text, found.expose);
  made.upstreams_json.text = filled_upstreams(made.upstreams_json.text,
                                              made.mesh_gateway_mode, entries);
  return made;
}

} // namespace praetor::http
