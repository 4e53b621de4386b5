#include "http/xds/gateway/listener_tls.hpp"

#include "http/xds/proxy.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

result<secret_source> read_sds(const model::sds_source& sds,
                               const model::sds_source& defaults) {
  secret_source source{or_else(sds.cert_resource, defaults.cert_resource),
                       or_else(sds.cluster_name, defaults.cluster_name)};
  if (!source.name.empty() && source.cluster.empty())
    return bad_input("TLS.SDS.ClusterName is required if CertResource is set");
  return source;
}

error sds_resource_missing() {
  return bad_input("TLS.SDS.CertResource is required if ClusterName is set");
}

result<listener_tls> read_inherited_tls(model::gateway_tls tls,
                                        const model::gateway_tls& gateway,
                                        bool has_certificates) {
  tls.min_version = or_else(tls.min_version, gateway.min_version);
  tls.max_version = or_else(tls.max_version, gateway.max_version);
  if (tls.cipher_suites.empty())
    tls.cipher_suites = gateway.cipher_suites;
  auto rules = read_tls_rules(tls);
  if (!rules)
    return bad_input("TLS." + rules.failure().text);
  auto sds = read_sds(or_empty(tls.sds), or_empty(gateway.sds));
  if (!sds)
    return sds.failure();
  if (sds->name.empty() && !sds->cluster.empty() && !has_certificates)
    return sds_resource_missing();
  // A listener cannot turn off the TLS that its gateway enables.
  const bool is_enabled = tls.enabled || gateway.enabled;
  return listener_tls{is_enabled || has_certificates || !sds->name.empty(),
                      *rules, *sds};
}

status check_shared_port(const model::api_gateway& gateway,
                         const model::api_listener& listener) {
  for (const auto& other : or_empty(gateway.listeners))
    if (other.port == listener.port &&
        (other.tls != listener.tls ||
         other.max_request_headers_kb != listener.max_request_headers_kb))
      return bad_input(std::string(other.tls != listener.tls
                                       ? "TLS"
                                       : "MaxRequestHeadersKB") +
                       ": must be equal for listeners that share a port");
  return {};
}

} // namespace

result<secret_source>
read_service_sds(const std::optional<model::gateway_service_tls>& tls,
                 const listener_tls& listener) {
  const auto& sds = or_empty(or_empty(tls).sds);
  auto source = read_sds(sds, {.cluster_name = listener.sds.cluster});
  if (source && source->name.empty() && !sds.cluster_name.empty())
    return sds_resource_missing();
  return source;
}

result<listener_tls>
read_ingress_listener(const model::ingress_gateway& gateway,
                      const model::ingress_listener& listener) {
  auto tls = read_inherited_tls(or_empty(listener.tls), gateway.tls, false);
  if (!tls)
    return tls;
  for (const auto& service : or_empty(listener.services)) {
    auto place = " (service \"" + service.name + "\")";
    auto source = read_service_sds(service.tls, *tls);
    if (!source)
      return bad_input(source.failure().text + place);
    if (source->name.empty())
      continue;
    const auto& hosts = or_empty(service.hosts);
    if (hosts.empty() || std::ranges::count(hosts, "*") > 0)
      return bad_input("TLS.SDS.CertResource must have at least one item in "
                       "Hosts, and not \"*\"" +
                       place);
  }
  return tls;
}

result<listener_tls> read_api_listener(const model::api_gateway& gateway,
                                       const model::api_listener& listener) {
  for (auto [field, policy] : {std::pair("Default", &listener.defaults),
                               std::pair("Override", &listener.overrides)})
    if (auto ok = check_no_gateway_jwt(or_empty(*policy).jwt); !ok)
      return bad_input(field + ("." + ok.failure().text));
  if (auto ok = check_shared_port(gateway, listener); !ok)
    return ok.failure();
  if (!is_printable_host(listener.hostname))
    return bad_input("Hostname: must be a valid DNS hostname");
  const auto& own = listener.tls;
  const bool has_certificates = !or_empty(own.certificates).empty();
  if (has_certificates && !or_empty(own.sds).cert_resource.empty())
    return bad_input("TLS.SDS: cannot be combined with TLS.Certificates");
  model::gateway_tls tls{.min_version = own.min_version,
                         .max_version = own.max_version,
                         .cipher_suites = or_empty(own.cipher_suites)};
  // As in Consul, each of these fields turns TLS on.
  tls.enabled = tls != model::gateway_tls();
  tls.sds = own.sds;
  return read_inherited_tls(tls, or_empty(gateway.tls), has_certificates);
}

bool is_printable_host(std::string_view host) {
  return std::ranges::all_of(host, [](char c) { return c > ' ' && c <= '~'; });
}

status check_no_gateway_jwt(const std::optional<model::jwt_requirement>& jwt) {
  if (or_empty(jwt).providers.empty())
    return {};
  return bad_input("JWT: verifying JWTs on an API gateway is a Consul "
                   "Enterprise feature; require the JWT in an intention");
}

} // namespace praetor::http::xds
