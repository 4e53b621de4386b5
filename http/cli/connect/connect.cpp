// connect ca get-config, connect ca set-config and connect expose.

#include "http/ca/config_keys.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/connect/intention.hpp"
#include "http/cli/records.hpp"
#include "http/cli/text.hpp"
#include "http/scope.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <array>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* no_client = "Error initializing client";
constexpr const char* authority_path = "/v1/connect/ca/configuration";
constexpr const char* gateway_kind = "ingress-gateway";

// A misspelled Config would reset all settings of the CA.
bool is_authority_field(std::string_view name) {
  return std::ranges::any_of(
      std::array{"Config", "CreateIndex", "ForceWithoutCrossSigning",
                 "ModifyIndex", "Provider", "State"},
      [&](const char* known) { return equals_ignoring_case(name, known); });
}

/// The flags of connect expose.
struct exposure {
  std::string gateway;
  std::string service;
  std::int64_t port = 0;
  std::string protocol = "tcp";
  std::vector<std::string> hosts;

  void declare(flag_set& to) {
    to.text("ingress-gateway", gateway,
            "Name of the ingress gateway. Required.");
    to.text("service", service, "Name of the service to expose. Required.");
    to.number("port", port, "Listener port on the gateway. Required.");
    to.text("protocol", protocol, "Protocol of the service. Defaults to tcp.");
    to.texts("host", hosts,
             "Host name that the gateway routes to the service.");
  }
};

/// Adds the service to the gateway's listener on that port. Fails if the
/// listener has another protocol, or the service already.
status add_service(call& c, const exposure& what, const json::value& service,
                   json::object& gateway) {
  auto& listeners = gateway["Listeners"];
  if (!listeners.is_array())
    listeners = json::array();
  auto& all = listeners.get_array();
  auto on_port = std::find_if(all.begin(), all.end(), [&](const auto& one) {
    return member_of(one, "Port") == what.port;
  });
  if (on_port == all.end()) {
    all.emplace_back(json::object{{"Port", what.port},
                                  {"Protocol", what.protocol},
                                  {"Services", json::array{service}}});
    return {};
  }
  auto protocol = text_of(*on_port, "Protocol");
  if (protocol != what.protocol)
    return fail(errc::conflict, "Listener on port " +
                                    std::to_string(what.port) +
                                    " already configured with conflicting "
                                    "protocol " +
                                    health::quote(protocol));
  auto& services = on_port->get_object()["Services"];
  if (!services.is_array())
    services = json::array();
  for (auto& one : services.get_array()) {
    if (text_of(one, "Name") != text_of(service, "Name") ||
        text_of(one, "Namespace") != text_of(service, "Namespace"))
      continue;
    c.say("Updating service definition for " + health::quote(what.service) +
          " on listener with port " + std::to_string(what.port));
    for (const auto& [field, value] : service.get_object())
      one.get_object()[field] = value;
    return {};
  }
  services.get_array().push_back(service);
  return {};
}

/// The gateway's config entry, or a new one.
result<json::object> gateway_entry(const client::client& api,
                                   const intention_target& gateway) {
  auto got = api.call(api.write("GET", std::string("/v1/config/") +
                                           gateway_kind + "/" + gateway.name));
  auto entry = client::json_body_or(
      got, json::object{{"Kind", gateway_kind}, {"Name", gateway.name}});
  if (!entry)
    return entry.failure();
  if (!entry->is_object())
    return bad_input("the response is not a JSON object");
  return entry->get_object();
}

int write_gateway(call& c, const client::client& api, const exposure& what,
                  const intention_target& gateway,
                  const intention_target& service) {
  auto entry = gateway_entry(api, gateway);
  if (!entry)
    return c.refuse("Error fetching existing ingress gateway configuration",
                    entry);
  json::object exposed{{"Name", service.name}};
  if (!is_default_scope(gateway.name_space))
    (*entry)["Namespace"] = gateway.name_space;
  if (!is_default_scope(service.name_space))
    exposed["Namespace"] = service.name_space;
  if (!what.hosts.empty())
    exposed["Hosts"] = json::array(what.hosts.begin(), what.hosts.end());
  if (auto ok = add_service(c, what, exposed, *entry); !ok)
    return c.refuse(ok.failure().text);
  auto ask = api.write("PUT", "/v1/config");
  // Somebody else may have changed the entry since it was read.
  ask.query.emplace_back("cas",
                         std::to_string(number_of(*entry, "ModifyIndex")));
  ask.body = compact(*entry) + "\n";
  auto written = api.call_ok(ask);
  if (!written)
    return c.refuse("Error writing ingress config entry", written);
  if (written->body.find("true") == std::string::npos)
    return c.refuse("Ingress config entry was changed while attempting to "
                    "update, please try again.");
  return c.say("Successfully updated config entry for ingress service " +
               health::quote(gateway.name));
}

int allow_gateway(call& c, const client::client& api, const exposure& what,
                  const intention_target& gateway,
                  const intention_target& service) {
  auto between =
      health::quote(what.gateway) + " -> " + health::quote(what.service);
  auto old = find_intention(api, what.gateway, what.service);
  if (!old)
    return c.refuse("Error looking up existing intention", old);
  // Replacing HTTP permissions with "allow" would widen the access.
  if (text_of(*old, "Action") == "allow" ||
      !items_of(member_of(*old, "Permissions")).empty())
    return c.say("Intention already exists for " + between);
  bool is_new = old->is_null();
  auto done =
      write_intention(api,
                      json::object{{"SourceName", gateway.name},
                                   {"SourceNS", gateway.name_space},
                                   {"DestinationName", service.name},
                                   {"DestinationNS", service.name_space},
                                   {"SourceType", "consul"},
                                   {"Action", "allow"}},
                      *old);
  if (!done)
    return c.refuse(std::string(is_new ? "Error creating" : "Error updating") +
                        " intention",
                    done);
  if (!is_new)
    c.warn("the intention denied this connection, and now allows it");
  return c.say("Successfully set up intention for " + between);
}

} // namespace

int connect_ca_get(call& c) {
  auto api = c.begin(no_problem, no_client);
  if (!api)
    return api.exit_code();
  auto config = fetch(*api, api->read(authority_path));
  if (!config)
    return c.refuse("Error querying CA configuration", config);
  return c.say(indented(laid_out(authority_layout, *config), "\t"));
}

int connect_ca_set(call& c) {
  std::string file;
  c.flags.text("config-file", file,
               "JSON file that contains the CA configuration. Required.");
  bool skips_cross_signing = false;
  c.flags.boolean(
      "force-without-cross-signing", skips_cross_signing,
      "Change the root even if the current CA cannot cross-sign the new one. "
      "Connections may fail until all proxies have new certificates.");
  auto api = c.begin(no_problem, no_client);
  if (!api)
    return api.exit_code();
  if (file.empty())
    return c.refuse("The -config-file flag is required");
  auto text = client::read_text(file);
  if (!text)
    return c.refuse("Error reading config file", text);
  auto parsed = parse_json_document(*text);
  auto config = parsed ? read_record(authority_layout, *parsed)
                       : result<json::object>(parsed.failure());
  if (!config)
    return c.refuse("Error parsing config file", config);
  for (const auto& field : fields_of(*parsed))
    if (!is_authority_field(field.key()))
      return c.refuse("Error parsing config file: unknown field " +
                      health::quote(field.key()));
  if (skips_cross_signing || truth_of(*parsed, "ForceWithoutCrossSigning"))
    (*config)["ForceWithoutCrossSigning"] = true;
  for (const auto& warning : ca::config_warnings(compact((*config)["Config"])))
    c.refuse("Warning: " + warning);
  auto ask = api->write("PUT", authority_path);
  ask.body = compact(*config) + "\n";
  auto done = api->call_ok(ask);
  return done ? c.say("Configuration updated!")
              : c.refuse("Error setting CA configuration", done);
}

int connect_expose(call& c) {
  exposure what;
  what.declare(c.flags);
  auto api = c.begin(no_problem, no_client);
  if (!api)
    return api.exit_code();
  if (what.service.empty())
    return c.refuse("A service name must be given via the -service flag.");
  auto service = parse_target(what.service);
  if (!service)
    return c.refuse("Invalid service name", service);
  if (what.gateway.empty())
    return c.refuse("An ingress gateway service must be given via the "
                    "-ingress-gateway flag.");
  auto gateway = parse_target(what.gateway);
  if (!gateway)
    return c.refuse("Invalid ingress gateway name", gateway);
  if (what.port == 0)
    return c.refuse("A port must be provided via the -port flag.");
  int code = write_gateway(c, *api, what, *gateway, *service);
  return code != 0 ? code : allow_gateway(c, *api, what, *gateway, *service);
}

} // namespace praetor::http::cli
