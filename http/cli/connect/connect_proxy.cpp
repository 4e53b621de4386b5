// connect proxy: runs the built-in proxy, as its registration or its flags say.

#include "http/cli/commands.hpp"
#include "http/cli/connect/envoy_bootstrap.hpp"
#include "http/cli/connect/proxy_engine.hpp"
#include "http/cli/connect/sidecars.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

void say_marked(call& c, const std::string& text) {
  c.say("==> " + text);
}

void say_below(call& c, const std::string& text) {
  c.say("    " + text);
}

struct local_upstream {
  std::string address;
  std::int64_t port = 0;
  bool is_query = false;
};

using local_upstreams = std::map<std::string, local_upstream>;

/// "db:8181", "db:127.0.0.1:8181" or "near-db.query:8181".
status add_upstream(const std::string& text, local_upstreams& to) {
  auto colon = text.find(':');
  if (colon == std::string::npos)
    return bad_input("Upstream value should be name:addr in " +
                     health::quote(text));
  auto name = text.substr(0, colon);
  auto port = text.substr(colon + 1);
  std::string address;
  if (auto next = port.find(':'); next != std::string::npos) {
    address = port.substr(0, next);
    port.erase(0, next + 1);
  }
  bool is_query = name.ends_with(".query");
  if (auto dot = name.find('.'); dot != std::string::npos) {
    auto type = name.substr(dot + 1);
    if (!type.empty() && type != "service" && type != "query")
      return bad_input("Upstream type must be blank, 'service', or "
                       "'query'. Got: " +
                       health::quote(type));
    name.resize(dot);
  }
  std::int64_t number = 0;
  auto [end, problem] =
      std::from_chars(port.data(), port.data() + port.size(), number);
  if (problem != std::errc() || end != port.data() + port.size() ||
      number < 1 || number > UINT16_MAX)
    return bad_input("the port must be an integer from 1 to 65535");
  to[name] = {address, number, is_query};
  return {};
}

struct proxy_options {
  std::string id = environment_text("CONNECT_PROXY_ID");
  std::string sidecar = environment_text("CONNECT_SIDECAR_FOR");
  std::string service;
  std::string service_address;
  std::string listen;
  std::string log_level = "INFO";
  std::string profile_address;
  std::string suffix;
  bool is_json = false;
  bool registers = false;
  local_upstreams to;

  void declare(flag_set& flags) {
    flags.text("proxy-id", id, "Service ID of the proxy on the local agent.");
    flags.text("sidecar-for", sidecar,
               "ID of the local service instance whose sidecar proxy to run.");
    flags.text("service", service,
               "Name of the service that the proxy represents.");
    flags.text(
        "service-addr", service_address,
        "Address of the local service, as HOST:PORT. Required with -listen.");
    flags.text("listen", listen,
               "Address to accept inbound mesh connections on, as HOST:PORT.");
    flags.text("log-level", log_level, "Minimum log level. Defaults to INFO.");
    flags.text("pprof-addr", profile_address,
               "Has no effect: the proxy serves no profiles.");
    flags.text("register-id", suffix,
               "Suffix for the service ID that -register uses.");
    flags.boolean("log-json", is_json, "Write log lines as JSON.");
    flags.boolean("register", registers,
                  "Register the proxy with the local agent. Requires -service "
                  "and -listen.");
    auto set = [this](const auto& text) { return add_upstream(text, to); };
    flags.add("upstream",
              {.help = "Upstream service and its local listener, as NAME:PORT "
                       "or NAME:ADDRESS:PORT. May be specified multiple times.",
               .placeholder = "value",
               .set = set});
  }
};

/// Reads the proxy's configuration from the flags and the agent.
status tell_configuration(call& c, const client::client& api,
                          proxy_options& how) {
  if (!how.id.empty() || !how.sidecar.empty()) {
    auto id = how.id.empty() ? sidecar_of(api, how.sidecar) : how.id;
    if (!id)
      return id.failure();
    say_below(c, "Configuration mode: Agent API");
    if (how.id.empty())
      say_below(c, "    Sidecar for ID: " + how.sidecar);
    say_below(c, "          Proxy ID: " + *id);
    how.id = *id;
    return {};
  }
  if (how.service.empty())
    return bad_input("-service or -proxy-id must be specified so "
                     "that proxy can configure itself.");
  say_below(c, "Configuration mode: Flags");
  say_below(c, "           Service: " + how.service);
  for (const auto& [name, where] : how.to)
    say_below(c, "          Upstream: " + name + " => " + where.address + ":" +
                     std::to_string(where.port));
  if (how.listen.empty()) {
    say_below(c, "   Public listener: Disabled");
    return {};
  }
  auto place = health::split_host_port(how.listen);
  if (!place)
    return bad_input("address " + how.listen + ": missing port in address");
  if (how.service_address.empty())
    return bad_input(
        "-service-addr must be specified with -listen so the proxy "
        "knows the backend service address.");
  say_below(c, "   Public listener: " + place->host + ":" + place->port +
                   " => " + how.service_address);
  return {};
}

/// What the flags say, as the registration of a sidecar.
result<json::object> registration_of(const proxy_options& how,
                                     const std::string& datacenter) {
  json::array upstreams;
  for (const auto& [name, one] : how.to)
    upstreams.push_back(
        {{"DestinationName", name},
         {"DestinationType", one.is_query ? "prepared_query" : "service"},
         {"Datacenter", datacenter},
         {"LocalBindAddress", one.address},
         {"LocalBindPort", one.port}});
  auto name = how.service + "-proxy";
  auto id = name + (how.suffix.empty() ? "" : "-" + how.suffix);
  json::object proxy = {{"DestinationServiceName", how.service},
                        {"Upstreams", upstreams}};
  json::object out = {{"Kind", "connect-proxy"}, {"Name", name}, {"ID", id}};
  if (!how.listen.empty()) {
    auto here = split_place(how.listen);
    auto there = split_place(how.service_address);
    if (!here || !there)
      return here ? named("-service-addr", there.failure())
                  : named("-listen", here.failure());
    out["Address"] = is_any_address(here->address) ? "" : here->address;
    out["Port"] = here->port;
    proxy["Config"] = json::object{{"bind_address", here->address}};
    proxy["LocalServiceAddress"] = there->address;
    proxy["LocalServicePort"] = there->port;
  }
  out["Proxy"] = proxy;
  out["Check"] = {{"CheckID", id + "-ttl"},
                  {"Name", "proxy heartbeat"},
                  {"TTL", "30s"},
                  {"Status", "passing"}};
  return out;
}

status carry_connections(const client::client& api, const proxy_options& how,
                         proxy_engine& engine) {
  auto made = registration_of(how, api.how().datacenter);
  if (!made)
    return made.failure();
  proxy_source from{how.id, *made};
  auto id = text_of(from.registration, "ID");
  auto put = [&](const std::string& path) {
    return api.call_ok(api.write("PUT", path));
  };
  bool is_registered = false;
  // An agent that has lost the check gets the whole registration again.
  if (how.registers)
    from.heartbeat = [&] {
      return std::exchange(is_registered, true) &&
                     put("/v1/agent/check/pass/" + id + "-ttl")
                 ? status()
                 : register_proxy(api, from.registration);
    };
  auto ok = run_proxy(api, from, engine);
  if (!is_registered)
    return ok;
  if (auto removed = put("/v1/agent/service/deregister/" + id); !removed)
    engine.warn("failed to deregister the proxy: " + id + ": " +
                removed.failure().text);
  return ok;
}

} // namespace

status register_proxy(const client::client& api, const json::value& what) {
  auto ask = api.write("PUT", "/v1/agent/service/register");
  ask.body = compact(what);
  auto got = api.call_ok(ask);
  return got ? status()
             : named("Error registering service " +
                         health::quote(text_of(what, "Name")),
                     got.failure());
}

int refuse_marked(call& c, const std::string& text) {
  return c.refuse("==> " + text);
}

result<std::string> sidecar_of(const client::client& api,
                               const std::string& instance) {
  auto services = fetch(api, api.write("GET", "/v1/agent/services"));
  if (!services)
    return fail(errc::io, "Failed looking up sidecar proxy info for " +
                              instance + ": " + services.failure().text);
  if (!services->is_object())
    return fail(errc::corrupt, "failed to list the agent's services: the "
                               "response is not a JSON object");
  std::vector<std::string> found;
  for (const auto& [id, service] : services->as_object()) {
    auto serves = text_of(member_of(service, "Proxy"), "DestinationServiceID");
    if (text_of(service, "Kind") == "connect-proxy" &&
        equals_ignoring_case(serves, instance))
      found.emplace_back(id);
  }
  if (found.empty())
    return fail(errc::not_found, "No sidecar proxy registered for " + instance);
  if (found.size() > 1)
    return fail(errc::conflict,
                "More than one sidecar proxy registered for " + instance +
                    ".\n    Start proxy with -proxy-id and one of the "
                    "following IDs: " +
                    join_with(found, ", "));
  return found.front();
}

std::string environment_text(const char* name) {
  return client::process_environment()(name).value_or("");
}

int connect_proxy(call& c) {
  proxy_options how;
  how.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  if (!c.arguments().empty())
    return refuse_marked(c, "Should have no non-flag arguments.");
  auto* api = c.connect("==> Error connecting to Consul agent");
  if (api == nullptr)
    return 1;
  say_marked(c, "Consul Connect proxy starting...");
  if (auto ok = tell_configuration(c, *api, how); !ok)
    return refuse_marked(c,
                         "Error preparing configuration: " + ok.failure().text);
  if (how.registers && (how.service.empty() || how.listen.empty()))
    return refuse_marked(c, "Failed initializing registration: -register may "
                            "only be specified with -service and -listen");
  say_below(c, "");
  say_marked(c, "Log data will now stream in as it occurs:\n");
  c.to.out.flush();
  auto engine = c.node.start_proxy(how.log_level, how.is_json);
  if (!engine)
    return refuse_marked(c, "Invalid log level: " + how.log_level);
  if (!how.profile_address.empty())
    engine->warn("-pprof-addr has no effect: the proxy serves no profiles");
  if (auto ok = carry_connections(*api, how, *engine); !ok)
    return refuse_marked(c, "Failed running proxy: " + ok.failure().text);
  say_marked(c, "Consul Connect proxy shutdown");
  return 0;
}

} // namespace praetor::http::cli
