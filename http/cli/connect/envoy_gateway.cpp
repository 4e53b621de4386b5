#include "http/cli/connect/envoy_gateway.hpp"

#include "http/cli/connect/envoy_bootstrap.hpp"
#include "http/cli/connect/sidecars.hpp"
#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/mesh/federation_state.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* usual_gateway_address = ":8443"; // Consul's

// Sets `Address` and `Port`.
status put_address(call& c, const char* flag, const std::string& given,
                   json::object& to) {
  auto text = c.node.expand_address(given);
  auto place = text ? split_place(*text) : text.failure();
  if (!place)
    return named(flag, place.failure());
  to["Address"] = place->address;
  to["Port"] = place->port;
  return {};
}

// The agent checks where the gateway listens, which may not be where others
// reach it.
json::value gateway_check(const gateway_options& how, const json::value& at) {
  auto host = text_of(at, "Address");
  if (is_any_address(host))
    host = "127.0.0.1";
  auto port = std::to_string(number_of(at, "Port"));
  json::object out = {{"Name", how.kind + "-gateway listening"},
                      {"TCP", health::join_host_port(host, port)},
                      {"Interval", "10s"}};
  if (!how.deregister_after.empty())
    out["DeregisterCriticalServiceAfter"] = how.deregister_after;
  return out;
}

status add_addresses(call& c, const gateway_options& how, json::object& to) {
  auto lan = how.address.empty() ? usual_gateway_address : how.address;
  if (auto ok = put_address(c, "-address", lan, to); !ok)
    return ok;
  json::object tagged, bound;
  if (is_any_address(text_at(to, "Address")))
    to["Address"] = "";
  else
    tagged["lan"] = {{"Address", to["Address"]}, {"Port", to["Port"]}};
  if (!how.wan_address.empty())
    if (auto ok = put_address(c, "-wan-address", how.wan_address,
                              tagged["wan"].emplace_object());
        !ok)
      return ok;
  for (auto& one : how.bindings) {
    auto equals = one.find('=');
    if (equals == one.npos)
      return bad_input("-bind-address " + one + ": expected NAME=HOST:PORT");
    if (auto ok = put_address(c, "-bind-address", one.substr(equals + 1),
                              bound[one.substr(0, equals)].emplace_object());
        !ok)
      return ok;
  }
  auto check = gateway_check(how, bound.empty() ? json::value(to)
                                                : bound.begin()->value());
  if (how.kind != "api") // it listens only on the ports of its config entry
    to["Check"] = check;
  to["TaggedAddresses"] = tagged;
  if (!bound.empty())
    to["Proxy"].emplace_object()["Config"] = {
        {"envoy_gateway_no_default_bind", true},
        {"envoy_gateway_bind_addresses", bound}};
  return {};
}

result<std::string> find_gateway(const client::client& api,
                                 const gateway_options& how) {
  auto all = fetch(api, api.write("GET", "/v1/agent/services"));
  if (!all)
    return all.failure();
  if (!all->is_object())
    return fail(errc::corrupt, "failed to list the agent's services: the "
                               "response is not a JSON object");
  auto kind = how.kind + "-gateway";
  std::vector<std::string> found;
  for (const auto& [id, one] : all->as_object())
    if (text_of(one, "Kind") == kind &&
        (how.service.empty() || text_of(one, "Service") == how.service))
      found.emplace_back(id);
  if (found.size() == 1)
    return found.front();
  return bad_input(
      found.empty()
          ? "No " + kind +
                " is registered with this agent: add -register to register one"
          : "More than one " + kind +
                " is registered with this agent: select one with -proxy-id");
}

} // namespace

void gateway_options::declare(flag_set& flags) {
  flags.text("gateway", kind,
             "Kind of gateway to run: api, mesh, terminating or ingress.");
  flags.boolean(
      "register", registers,
      "Register the gateway with the local agent before starting Envoy.");
  flags.text("service", service,
             "Service name of the gateway. Defaults to its kind, such as "
             "mesh-gateway.");
  flags.text(
      "address", address,
      "LAN address to register for the gateway, as HOST:PORT. The host may be "
      "an address template. Defaults to the node's address and port 8443. An "
      "ingress gateway serves /ready there, also without -register.");
  flags.text("wan-address", wan_address,
             "WAN address to register for the gateway, as HOST:PORT.");
  flags.texts("bind-address", bindings,
              "Address to listen on instead of -address, as NAME=HOST:PORT.");
  flags.text("deregister-after-critical", deregister_after,
             "Deregister the gateway after its health check has been critical "
             "for this duration.");
}

result<std::string> ingress_ready_address(call& c, const gateway_options& how,
                                          const json::value& service,
                                          const json::value& config) {
  json::value address = service;
  const auto* bindings =
      member_of(config, "envoy_gateway_bind_addresses").if_object();
  if (!how.registers && !how.address.empty()) {
    // Nomad registers the gateway with the port of an ingress listener, and
    // passes a free port in -address. On the host's network, that can be port
    // 0, where no check could find the listener.
    if (how.address.ends_with(":0"))
      return std::string();
    auto& fields = address.emplace_object();
    if (auto ok = put_address(c, "-address", how.address, fields); !ok)
      return ok.failure();
    if (text_at(fields, "Address").empty())
      fields["Address"] = "127.0.0.1";
  } else if (number_of(service, "Port") == 0) {
    return std::string();
  } else if (bindings != nullptr && !bindings->empty()) {
    address = bindings->begin()->value();
  }
  return health::join_host_port(text_of(address, "Address"),
                                std::to_string(number_of(address, "Port")));
}

result<std::string> settle_gateway(call& c, const client::client& api,
                                   const gateway_options& how,
                                   const std::string& id) {
  if (!how.registers)
    return id.empty() ? find_gateway(api, how) : id;
  auto kind = how.kind + "-gateway";
  auto name = how.service.empty() ? kind : how.service;
  json::object made = {
      {"Kind", kind}, {"Name", name}, {"ID", id.empty() ? name : id}};
  if (how.exposes_servers)
    made["Meta"].emplace_object()[model::wan_federation_meta] = "1";
  auto ok = add_addresses(c, how, made);
  if (ok)
    ok = register_proxy(api, made);
  if (!ok)
    return ok.failure();
  return text_at(made, "ID");
}

} // namespace praetor::http::cli
