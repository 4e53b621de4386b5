#include "http/xds/gateway/listener_tls.hpp"

#include "http/xds/read_json.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

result<secret_source> read_sds(const settings& tls,
                               const std::string& default_cluster = {}) {
  auto sds = tls.part("SDS");
  secret_source source{sds.text("CertResource"),
                       sds.text("ClusterName", default_cluster)};
  if (!source.name.empty() && source.cluster.empty())
    return bad_input("TLS.SDS.ClusterName is required if CertResource is set");
  return source;
}

error sds_resource_missing() {
  return bad_input("TLS.SDS.CertResource is required if ClusterName is set");
}

// `tls` has the listener's block, then the gateway's.
result<listener_tls> read_inherited_tls(const settings& tls,
                                        bool has_certificates) {
  auto rules = read_tls_rules(tls);
  if (!rules)
    return bad_input("TLS." + rules.failure().text);
  auto sds = read_sds(tls);
  if (!sds)
    return sds.failure();
  if (sds->name.empty() && !sds->cluster.empty() && !has_certificates)
    return sds_resource_missing();
  // A listener cannot turn off the TLS that its gateway enables.
  const bool is_enabled =
      std::ranges::any_of(tls.values("Enabled"), [](auto* flag) {
        return flag->is_bool() && flag->get_bool();
      });
  return listener_tls{is_enabled || has_certificates || !sds->name.empty(),
                      *rules, *sds};
}

status check_shared_port(const boost::json::value& gateway,
                         const boost::json::value& listener) {
  for (const auto& other : elements_of(member_of(gateway, "Listeners")))
    if (number_of(other, "Port") == number_of(listener, "Port"))
      for (const char* field : {"TLS", "MaxRequestHeadersKB"})
        if (member_of(other, field) != member_of(listener, field))
          return bad_input(std::string(field) +
                           ": must be equal for listeners that share a port");
  return {};
}

} // namespace

result<secret_source> read_service_sds(const boost::json::value& service,
                                       const listener_tls& listener) {
  auto tls = settings{&service}.part("TLS");
  auto source = read_sds(tls, listener.sds.cluster);
  if (source && source->name.empty() &&
      !tls.part("SDS").text("ClusterName").empty())
    return sds_resource_missing();
  return source;
}

result<listener_tls> read_ingress_listener(const boost::json::value& gateway,
                                           const boost::json::value& listener) {
  auto tls =
      read_inherited_tls(settings{&listener, &gateway}.part("TLS"), false);
  if (!tls)
    return tls;
  for (const auto& service : elements_of(member_of(listener, "Services"))) {
    auto place = " (service \"" + text_of(service, "Name") + "\")";
    auto source = read_service_sds(service, *tls);
    if (!source)
      return bad_input(source.failure().text + place);
    if (source->name.empty())
      continue;
    auto hosts = elements_of(member_of(service, "Hosts"));
    if (hosts.empty() || std::ranges::count(hosts, boost::json::value("*")) > 0)
      return bad_input("TLS.SDS.CertResource must have at least one item in "
                       "Hosts, and not \"*\"" +
                       place);
  }
  return tls;
}

result<listener_tls> read_api_listener(const boost::json::value& gateway,
                                       const boost::json::value& listener) {
  for (const char* policy : {"Default", "Override"})
    if (auto ok = check_no_gateway_jwt(member_of(listener, policy)); !ok)
      return bad_input(policy + ("." + ok.failure().text));
  if (auto ok = check_shared_port(gateway, listener); !ok)
    return ok.failure();
  if (!is_printable_host(text_of(listener, "Hostname")))
    return bad_input("Hostname: must be a valid DNS hostname");
  const auto& own = member_of(listener, "TLS");
  const bool has_certificates =
      !elements_of(member_of(own, "Certificates")).empty();
  if (has_certificates &&
      !text_of(member_of(own, "SDS"), "CertResource").empty())
    return bad_input("TLS.SDS: cannot be combined with TLS.Certificates");
  // The listener's block in the spelling of the gateway's. As in Consul, each
  // of these fields turns TLS on.
  boost::json::value block;
  auto& fields = block.emplace_object();
  for (const char* field : {"MinVersion", "MaxVersion"})
    if (!text_of(own, field).empty())
      fields[std::string("TLS") + field] = member_of(own, field);
  if (!elements_of(member_of(own, "CipherSuites")).empty())
    fields["CipherSuites"] = member_of(own, "CipherSuites");
  fields.emplace("Enabled", !fields.empty());
  fields["SDS"] = member_of(own, "SDS");
  return read_inherited_tls({&block, &member_of(gateway, "TLS")},
                            has_certificates);
}

bool is_printable_host(std::string_view host) {
  return std::ranges::all_of(host, [](char c) { return c > ' ' && c <= '~'; });
}

status check_no_gateway_jwt(const boost::json::value& owner) {
  if (elements_of(member_of(member_of(owner, "JWT"), "Providers")).empty())
    return {};
  return bad_input("JWT: verifying JWTs on an API gateway is a Consul "
                   "Enterprise feature; require the JWT in an intention");
}

} // namespace praetor::http::xds
