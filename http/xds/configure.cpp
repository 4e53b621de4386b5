#include "http/xds/configure.hpp"

#include "http/json/read.hpp"
#include "http/xds/extensions/apply.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/plan.hpp"
#include "protocol/model/discovery/zones.hpp"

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

namespace {

result<configuration> plan_proxy(mesh& all, const proxy_registration& proxy) {
  auto* trust = all.trust();
  auto& kind = proxy.instance.kind;
  auto* planner = kind == "connect-proxy"         ? plan_sidecar
                  : kind == "api-gateway"         ? plan_api_gateway
                  : kind == "ingress-gateway"     ? plan_ingress_gateway
                  : kind == "terminating-gateway" ? plan_terminating_gateway
                  : kind == "mesh-gateway"        ? plan_mesh_gateway
                                                  : nullptr;
  if (!planner)
    return bad_input("the service " + proxy.instance.id + " is " +
                     (kind.empty() ? "not a proxy" : "of kind " + kind) +
                     "; only sidecar proxies and "
                     "gateways are supported");
  auto& service = planner == plan_sidecar
                      ? proxy.instance.proxy->destination_name
                      : proxy.instance.name;
  // Only a token that may write the service gets its certificate, and so any
  // configuration.
  auto* own = all.identity_of(service, mesh::need::vital);
  if (!own || !trust)
    return not_available_yet();
  all.site.location = locality_of(proxy.instance, all.site.location);
  plan made{all, proxy, service,
            effective_settings(proxy.own, all.service_settings(service),
                               all.global_settings())};
  made.safeguards = read_safeguards(all.mesh_entry(), made.own);
  made.out.proof = identity_question(service);
  add_roots(made, *trust);
  add_certificate(made, own_certificate, *own);

  planner(made);
  extensions::apply_all(made);
  made.complain(all.budget.fault());
  made.complain(all.ignored_setting);
  if (!made.own.config.value("MutualTLSMode").is_null())
    made.complain("MutualTLSMode is ignored inside Config; set it in "
                  "service-defaults instead");
  if (!made.own.extensions.empty()) // they may edit endpoints
    made.out.sources.clear();
  return std::move(made.out);
}

} // namespace

result<configuration> configure_proxy(mesh& all, const std::string& id) {
  if (auto* proxy = all.registration(id))
    return plan_proxy(all, *proxy);
  all.trust(); // starts the query early
  return not_available_yet();
}

result<configuration> configure_proxy(mesh& all,
                                      const proxy_registration& proxy) {
  return plan_proxy(all, proxy);
}

} // namespace praetor::http::xds
