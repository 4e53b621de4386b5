#include "http/records/mesh/central_config.hpp"

#include "http/json/read.hpp"
#include "http/records/mesh/encode_stored.hpp"
#include "http/xds/proxy_settings.hpp"
#include "protocol/model/expansion_limits.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

using model::entry_kind;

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

bj::object flattened(const xds::settings& layers) {
  bj::object merged;
  for (auto& layer : layers.layers())
    if (auto* object = layer->if_object())
      fill(merged, *object);
  return merged;
}

// Keeps the stored members that only another release knows.
template <class T>
void fill_stored(model::stored_json<T>& stored, const T& effective) {
  auto layers = xds::settings::parse(stored.text);
  layers.inherit(xds::settings::parse(to_stored(effective).text));
  stored.text = canonical_json(flattened(layers));
}

template <class Defaults>
xds::proxy_settings central_settings(const model::entry_source& entries,
                                     std::string_view name) {
  auto* entry = entries.body<Defaults>(model::kind_of_body<Defaults>(), name);
  return entry ? xds::settings_in(*entry) : xds::proxy_settings();
}

// What Envoy takes from the upstream's discovery chain.
std::string default_protocol(const model::upstream& upstream,
                             const model::entry_source& entries,
                             const std::string& global) {
  auto* entry = entries.body<model::service_defaults>(
      entry_kind::service_defaults, upstream.destination_name);
  auto& protocol = entry && !entry->protocol.empty() ? entry->protocol : global;
  // An unknown protocol may be any text, and each upstream gets a copy.
  constexpr std::size_t protocol_bytes_max = 64;
  // A peer decides the protocol of its services.
  return upstream.destination_peer.empty() &&
                 protocol.size() <= protocol_bytes_max
             ? protocol
             : "";
}

void merge_upstream(model::upstream& upstream, const xds::proxy_settings& proxy,
                    const std::string& protocol) {
  auto [layers, mode] = effective_settings(upstream, proxy);
  auto config = flattened(layers);
  // An inherited mode is shown in MeshGateway, which this key would outrank.
  if (xds::settings::parse(upstream.config.json)
          .value("mesh_gateway")
          .is_null())
    config.erase("mesh_gateway");
  if (upstream.destination_type != "prepared_query") {
    if (!protocol.empty())
      fill(config, {{"protocol", protocol}});
    if (mode.empty() && model::is_gateway_mode(proxy.gateway_mode))
      mode = proxy.gateway_mode;
  }
  if (model::is_gateway_mode(mode))
    upstream.mesh_gateway.mode = mode;
  if (!config.empty())
    upstream.config.json = canonical_json(config);
}

// Changes only Config and MeshGateway, and keeps the order of the members.
void update_stored(model::stored_upstreams& stored,
                   const std::vector<model::upstream>& merged) {
  auto parsed = parse_json(stored.text);
  auto* items = parsed ? parsed->if_array() : nullptr;
  if (!items || items->size() != merged.size())
    return;
  stored.text.clear();
  json_writer json(stored.text);
  json.begin_array();
  for (std::size_t i = 0; i < merged.size(); ++i) {
    auto* members = (*items)[i].if_object();
    if (!members)
      continue;
    if (auto& mode = merged[i].mesh_gateway.mode; !mode.empty())
      (*members)["MeshGateway"].emplace_object()["Mode"] = mode;
    if (auto config = parse_json(merged[i].config.json))
      (*members)["Config"] = *std::move(config);
    json.begin_object();
    for (auto& [name, value] : *members) {
      json.key_text(name);
      write_value(json, value);
    }
    json.end_object();
  }
  json.end_array();
}

void merge_upstreams(model::stored_upstreams& stored,
                     const xds::proxy_settings& proxy,
                     const model::entry_source& entries,
                     const std::string& global_protocol) {
  const xds::proxy_settings without_config{.gateway_mode = proxy.gateway_mode};
  model::expansion_budget budget(model::limit_on::upstream_bytes);
  const auto registered = stored.decode();
  auto upstreams = registered;
  for (std::size_t i = 0; i < upstreams.size(); ++i) {
    auto protocol = default_protocol(registered[i], entries, global_protocol);
    if (!budget.is_exceeded())
      merge_upstream(upstreams[i], proxy, protocol);
    if (!budget.spend(upstreams[i].config.json.size() +
                      proxy.upstream_overrides.size())) {
      upstreams[i] = registered[i];
      merge_upstream(upstreams[i], without_config, protocol);
    }
  }
  if (upstreams != registered)
    update_stored(stored, upstreams);
}

} // namespace

bool takes_defaults(const model::service& what) {
  return !what.kind.empty();
}

model::service_proxy with_defaults(const model::service& what,
                                   const model::entry_source& entries) {
  auto proxy = *what.proxy;
  auto& service = model::connect_target(what);
  auto own = xds::settings_in(proxy);
  auto global =
      central_settings<model::proxy_defaults>(entries, model::global_defaults);
  auto merged = effective_settings(
      own, central_settings<model::service_defaults>(entries, service), global);
  if (auto config = flattened(merged.config); !config.empty())
    proxy.config_json = canonical_json(config);
  model::proxy_extras extras{.mode = merged.mode};
  if (merged.transparent_proxy != own.transparent_proxy)
    extras.transparent_proxy = merged.transparent_proxy;
  if (extras.mode != own.mode || extras.transparent_proxy)
    fill_stored(proxy.later_json, extras);
  if (proxy.expose_json.empty())
    proxy.expose_json = to_stored(merged.expose);
  else if (merged.expose != own.expose)
    fill_stored(proxy.expose_json, merged.expose);
  proxy.mesh_gateway_mode = merged.gateway_mode;
  merge_upstreams(proxy.upstreams_json, merged, entries, global.protocol());
  return proxy;
}

} // namespace praetor::http
