#include "http/xds/configure.hpp"

#include "http/xds/extensions/apply.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/plan.hpp"

#include <utility>

namespace praetor::http::xds {

using protobuf::message;

void plan::add(kind what, const std::string& name, const message& made,
               std::string_view guard) {
  out.resources[static_cast<std::size_t>(what)][name] =
      make_resource(made, guard);
  added_bytes += made.bytes().size();
  if (what == kind::cluster) // it may replace that of another upstream
    out.sources.erase(name);
}

void plan::complain(const std::string& why) {
  if (out.fault.empty())
    out.fault = why;
}

void plan::fail_closed(const std::string& why, const std::string& consequence) {
  if (!std::exchange(is_closed, true))
    out.fault = why + "; " + consequence;
}

std::optional<escape_hatch> plan::hatch(const settings& in, const char* key,
                                        const char* type) {
  auto text = in.text(key);
  if (text.empty())
    return {};
  mesh.budget.spend(text.size());
  auto given = parse_json(text);
  auto made = given ? from_json(type, *given) : given.failure();
  if (made)
    return escape_hatch{*std::move(given), *std::move(made)};
  complain(named(key, made.failure()).text);
  return {};
}

result<configuration> configure_proxy(mesh& all, const std::string& id) {
  auto waits =
      fail(errc::unavailable, "the proxy's configuration is not available yet");
  auto& given = all.registration(id);
  auto* trust = all.trust();
  if (given.is_null())
    return waits;
  auto kind = text_of(given, "Kind");
  auto* planner = kind == "connect-proxy"         ? plan_sidecar
                  : kind == "api-gateway"         ? plan_api_gateway
                  : kind == "ingress-gateway"     ? plan_ingress_gateway
                  : kind == "terminating-gateway" ? plan_terminating_gateway
                  : kind == "mesh-gateway"        ? plan_mesh_gateway
                                                  : nullptr;
  if (!planner)
    return bad_input("the service " + id + " is " +
                     (kind.empty() ? "not a proxy" : "of kind " + kind) +
                     "; only sidecar proxies and "
                     "gateways are supported");
  auto& proxy = member_of(given, "Proxy");
  auto service = planner == plan_sidecar
                     ? text_of(proxy, "DestinationServiceName")
                     : text_of(given, "Service");
  // Only a token that may write the service gets its certificate, and so any
  // configuration.
  auto* own = all.identity_of(service, mesh::need::vital);
  if (!own || !trust)
    return waits;
  plan made{all, given, service,
            all.settings_of(service, {&member_of(proxy, "Config"), &proxy})};
  made.safeguards = all.safeguards_of(made.own);
  made.out.proof = identity_question(service);
  add_roots(made, *trust);
  add_certificate(made, own_certificate, *own);

  planner(made);
  extensions::apply_all(made);
  made.complain(all.budget.fault());
  made.complain(all.ignored_setting);
  if (!made.own.value("EnvoyExtensions").is_null()) // they may edit endpoints
    made.out.sources.clear();
  return std::move(made.out);
}

} // namespace praetor::http::xds
