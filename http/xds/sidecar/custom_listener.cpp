#include "http/xds/sidecar/custom_listener.hpp"

#include "http/xds/envoy/listener.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/sidecar/rbac_json.hpp"

namespace praetor::http::xds {
namespace custom_listener {
namespace {

namespace json = boost::json;
using protobuf::message;

// Removes every spelling of the key, and returns the last value.
json::value take(json::object& object, std::string_view key) {
  json::value taken;
  json::object others;
  for (auto& member : object)
    (is_same_key(member.key(), key) ? taken : others[member.key()]) =
        std::move(member.value());
  object = std::move(others);
  return taken;
}

// As in `from_json`, a single value counts as a list.
json::array take_list(json::object& object, std::string_view key) {
  auto taken = take(object, key);
  if (taken.is_array())
    return std::move(taken.get_array());
  return json::array(taken.is_null() ? 0 : 1, taken);
}

// The member, under this spelling only.
json::value& respelled(json::object& object, std::string_view key) {
  auto taken = take(object, key);
  return object[key] = std::move(taken);
}

void normalize_requests(json::object& manager, const guarded_service& service) {
  auto& rules = service.requests;
  if (rules.normalizes_path)
    respelled(manager, "normalize_path") = true;
  if (merges_slashes(service))
    respelled(manager, "merge_slashes") = true;
  if (rules.escaped_slashes != 0)
    respelled(manager, "path_with_escaped_slashes_action") =
        rules.escaped_slashes;
  if (rules.underscores != 0) {
    auto& options = respelled(manager, "common_http_protocol_options");
    respelled(options.is_object() ? options.get_object()
                                  : options.emplace_object(),
              "headers_with_underscores_action") = rules.underscores;
  }
}

void insert_intentions(json::object& manager, const json::object& rules) {
  // The name differs from that of a user's RBAC filter, whose settings for
  // single routes would otherwise replace the intentions.
  json::object rbac = {
      {"name", std::string(access_filter) + ".intentions"},
      {"typed_config",
       json::object{{"@type", type_name("filters.http.rbac.v3.RBAC")},
                    {"rules", rules}}}};
  auto prepend = [&](json::object& owner, const char* key) {
    auto filters = take_list(owner, key);
    if (!filters.empty())
      filters.emplace(filters.begin(), rbac);
    owner[key] = std::move(filters);
  };
  prepend(manager, "http_filters");
  // An upgraded request passes these filters instead, if there are any.
  auto upgrades = take_list(manager, "upgrade_configs");
  for (auto& upgrade : upgrades)
    if (upgrade.is_object())
      prepend(upgrade.get_object(), "filters");
  manager["upgrade_configs"] = std::move(upgrades);
}

// The HttpConnectionManager in which the chain ends, or null.
json::object* manager_of(json::object& chain) {
  auto* filters = respelled(chain, "filters").if_array();
  if (!filters || filters->empty() || !filters->back().is_object())
    return nullptr;
  auto& config = respelled(filters->back().get_object(), "typed_config");
  auto type = type_name(
      "filters.network.http_connection_manager.v3.HttpConnectionManager");
  return text_of(config, "@type") == type ? config.if_object() : nullptr;
}

message guarded_chain(plan& to, json::object chain,
                      const guarded_service& service) {
  take(chain, "transport_socket");
  auto* manager =
      has_requests(service.how.protocol()) ? manager_of(chain) : nullptr;
  auto rules = rbac_as_json(rules_of(to, service.permissions, true).bytes());
  if (!rules)
    to.fail_closed(
        "envoy_public_listener_json: cannot be combined with JWT "
        "requirements",
        "clients whose intention has a JWT or permissions are denied");
  message guarded;
  if (manager && rules) {
    insert_intentions(*manager, *rules);
    normalize_requests(*manager, service);
  } else {
    guarded = guard_connections(to, service.permissions);
  }
  return guarded.merge(*from_json("FilterChain", chain))
      .embed(envoy::filter_chain::transport_socket,
             mutual_tls_server(to, service.certificate, service.clients));
}

} // namespace
} // namespace custom_listener

void add_custom_listener(plan& to, const escape_hatch& hatch,
                         const guarded_service& service) {
  // The whole listener has been converted, so its parts have the right types.
  auto fields = hatch.given.get_object();
  protobuf::message listener;
  for (auto [key, number] :
       {std::pair("filter_chains", envoy::listener::filter_chains),
        std::pair("default_filter_chain",
                  envoy::listener::default_filter_chain)})
    for (auto& chain : custom_listener::take_list(fields, key))
      listener.embed(number, custom_listener::guarded_chain(
                                 to, chain.get_object(), service));
  auto name = settings{&hatch.given}.text("name", service.name);
  listener.merge(*from_json("Listener", fields))
      .string(envoy::listener::name, name);
  // The user's filters may restrict access too, so every byte is a guard.
  to.add(kind::listener, name, listener, listener.bytes());
}

} // namespace praetor::http::xds
