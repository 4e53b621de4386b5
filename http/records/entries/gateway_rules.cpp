// The rules for gateways, their routes and certificates, and TLS in `mesh`.

#include "http/pki/certificates.hpp"
#include "http/records/entries/rules.hpp"
#include "http/xds/gateway/listener_tls.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <set>

namespace praetor::http::entries {
namespace {

std::string versions_fault(const std::string& min, const std::string& max) {
  for (auto* version : {&min, &max})
    if (!is_one_of(*version, {"", "TLS_AUTO", "TLSv1_0", "TLSv1_1", "TLSv1_2",
                              "TLSv1_3"}))
      return "no matching TLS version found for " + *version;
  if (min.starts_with("TLSv") && max.starts_with("TLSv") && max < min)
    return "configuring max version " + max +
           " less than the configured min version " + min + " is invalid";
  return {};
}

std::string listener_tls_fault(const model::api_listener_tls& tls) {
  if (auto fault = versions_fault(tls.min_version, tls.max_version);
      !fault.empty())
    return fault;
  auto ciphers = items(tls.cipher_suites);
  if (!ciphers.empty() && tls.min_version == "TLSv1_3")
    return "CipherSuites: cannot be set when MinVersion requires TLS 1.3";
  boost::json::value fields = boost::json::object{
      {"CipherSuites", boost::json::array(ciphers.begin(), ciphers.end())}};
  auto rules = xds::read_tls_rules({&fields});
  return rules ? "" : rules.failure().text;
}

std::string fault_of(const model::api_listener& listener) {
  if (!is_one_of(listener.protocol, {"http", "tcp"}))
    return "unsupported listener protocol " + model::quoted(listener.protocol) +
           ", must be one of 'tcp', or 'http'";
  if (listener.protocol == "tcp" && !listener.hostname.empty())
    return "hostname specification is not supported when using TCP";
  if (listener.port <= 0 || listener.port > 65535)
    return "listener port " + std::to_string(listener.port) +
           " not in the range 1-65535";
  if (listener.hostname.find('*',
                             listener.hostname.starts_with("*.") ? 2 : 0) !=
      listener.hostname.npos)
    return "host " + model::quoted(listener.hostname) +
           " is not valid, a wildcard specifier is only allowed as the "
           "left-most label";
  for (auto& certificate : items(listener.tls.certificates)) {
    if (!is_one_of(certificate.kind,
                   {"inline-certificate", "file-system-certificate"}))
      return "unsupported certificate kind: " +
             model::quoted(certificate.kind) +
             ", must be 'inline-certificate' or 'file-system-certificate'";
    if (certificate.name.empty())
      return "certificate reference must have a name";
  }
  return listener_tls_fault(listener.tls);
}

bool is_listener_name(std::string_view name) {
  return !name.empty() && name.find("..") == name.npos &&
         name.find(".-") == name.npos && name.find("-.") == name.npos &&
         std::all_of(name.begin(), name.end(),
                     [](char c) {
                       return (c >= 'a' && c <= 'z') || is_digit(c) ||
                              c == '-' || c == '.';
                     }) &&
         !is_one_of(name.substr(0, 1), {"-", "."}) &&
         !is_one_of(name.substr(name.size() - 1), {"-", "."});
}

std::string fault_of(const model::api_gateway& gateway) {
  auto listeners = items(gateway.listeners);
  if (listeners.empty())
    return "api gateway must have at least one listener";
  std::set<std::string> names;
  std::map<int, const model::api_listener*> by_port;
  for (auto& listener : listeners) {
    if (!is_listener_name(listener.name))
      return "listener name " + model::quoted(listener.name) +
             " is invalid, must be at least 1 character and contain only "
             "letters, numbers, or dashes";
    if (!names.insert(listener.name).second)
      return "found multiple listeners with the name " +
             model::quoted(listener.name);
  }
  for (auto& listener : listeners) {
    auto*& same = by_port[listener.port];
    if (same && (same->hostname != listener.hostname ||
                 same->protocol != listener.protocol))
      return "listeners " + model::quoted(same->name) + " and " +
             model::quoted(listener.name) + " cannot be merged";
    same = &listener;
  }
  for (auto& listener : listeners)
    if (auto fault = fault_of(listener); !fault.empty())
      return fault;
  return {};
}

std::string parents_fault(std::span<const model::resource_reference> parents) {
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (auto& parent : parents) {
    if (parent.kind != "api-gateway")
      return "unsupported parent kind: " + model::quoted(parent.kind) +
             ", must be 'api-gateway'";
    if (!seen.emplace(parent.name, parent.section_name).second)
      return "route parents must be unique";
  }
  return {};
}

template <class Service>
std::string backend_fault(const Service& service) {
  if (service.tls && service.tls->sds &&
      service.tls->sds->cert_resource.empty() &&
      !service.tls->sds->cluster_name.empty())
    return "TLS.SDS.CertResource is required if ClusterName is set";
  return {};
}

template <class Services>
std::string backends_warning(const Services& services) {
  return item_fault(items(services), "Service", ", ", [](auto& service) {
    return service.name.empty() ? "missing required Name field"
                                : limits_fault(service.limits);
  });
}

template <class Services>
std::string backends_fault(const Services& services) {
  return item_fault(items(services), "Service", ", ",
                    [](auto& service) { return backend_fault(service); });
}

std::string fault_of(const model::tcp_route& route) {
  if (items(route.services).size() > 1)
    return "tcp-route currently only supports one service";
  return first_fault(
      {parents_fault(items(route.parents)), backends_fault(route.services)});
}

std::string query_match_fault(const model::http_field_match& query) {
  if (query.name.empty())
    return "missing required Name field";
  return is_one_of(query.match, {"present", "exact", "regex"})
             ? ""
             : "match type should be one of present, exact, or regex";
}

std::string header_match_fault(const model::http_field_match& header) {
  if (header.name.empty())
    return "missing required Name field";
  return is_one_of(header.match,
                   {"present", "exact", "prefix", "suffix", "regex"})
             ? ""
             : "match type should be one of present, exact, prefix, suffix, or "
               "regex";
}

std::string path_match_fault(const model::http_path_match& path) {
  if (!is_one_of(path.match, {"exact", "prefix", "regex"}))
    return "match type should be one of exact, prefix, or regex";
  if (path.match != "regex" && !path.value.starts_with('/'))
    return path.match +
           " type match doesn't start with '/': " + model::quoted(path.value);
  return {};
}

std::string match_fault(const model::http_route_match& match) {
  if (!match.method.empty() && !is_http_method(match.method))
    return "Method contains an invalid method " + model::quoted(match.method);
  return first_fault(
      {item_fault(items(match.query), "Query", ", ", query_match_fault),
       item_fault(items(match.headers), "Headers", ", ", header_match_fault),
       prefixed("Path, ", path_match_fault(match.path))});
}

std::string header_filter_fault(const model::http_header_filter& filter) {
  const model::header_modifiers none;
  return headers_fault(model::header_modifiers{
      filter.add.value_or(none.add), filter.set.value_or(none.set),
      filter.remove.value_or(none.remove)});
}

// `owner` is a rule or one of its services.
template <class Owner>
std::string filters_fault(const Owner& owner) {
  if (auto& retries = owner.filters.retry_filter)
    for (auto& condition : items(retries->retry_on))
      if (!is_retry_condition(condition) &&
          !is_one_of(condition,
                     {"retriable-status-codes", "reset-before-request"}))
        return "Filters.RetryFilter.RetryOn contains an invalid retry "
               "condition: " +
               model::quoted(condition);
  return first_fault(
      {item_fault(items(owner.filters.headers), "Filters.Headers", ", ",
                  header_filter_fault),
       item_fault(items(owner.response_filters.headers),
                  "ResponseFilters.Headers", ", ", header_filter_fault)});
}

std::string rule_fault(const model::http_route_rule& rule) {
  return first_fault(
      {item_fault(items(rule.matches), "Match", ", ", match_fault),
       backends_fault(rule.services)});
}

std::string rule_warning(const model::http_route_rule& rule) {
  return first_fault({backends_warning(rule.services), filters_fault(rule),
                      item_fault(items(rule.services), "Service", ", ",
                                 filters_fault<model::http_route_service>)});
}

std::string fault_of(const model::http_route& route) {
  for (auto& host : items(route.hostnames)) {
    if (!model::is_domain_name(host))
      return "host " + model::quoted(host) + " must be a valid DNS hostname";
    if (host.find('*') != host.npos)
      return "host " + model::quoted(host) + " must not be a wildcard";
  }
  return first_fault(
      {parents_fault(items(route.parents)),
       item_fault(items(route.rules), "Rule", ", ", rule_fault)});
}

std::string fault_of(const model::mesh_config& mesh) {
  auto direction_fault = [](auto& tls) {
    return tls ? versions_fault(tls->min_version, tls->max_version) : "";
  };
  if (!mesh.tls)
    return {};
  return first_fault({prefixed("error in incoming TLS configuration: ",
                               direction_fault(mesh.tls->incoming)),
                      prefixed("error in outgoing TLS configuration: ",
                               direction_fault(mesh.tls->outgoing))});
}

std::string fault_of(const model::inline_certificate& pem) {
  if (pem.private_key.find("-----BEGIN ") == pem.private_key.npos)
    return "failed to parse private key PEM";
  if (pem.certificate.find("-----BEGIN ") == pem.certificate.npos)
    return "failed to parse certificate PEM";
  auto pair = parse_key_pair(pem.certificate, pem.private_key);
  if (!pair)
    return pair.failure().text;
  auto type = EVP_PKEY_base_id(pair->key.get());
  if (type != EVP_PKEY_RSA && type != EVP_PKEY_EC)
    return "PrivateKey: Envoy supports only RSA and ECDSA keys";
  // Envoy silently rejects shorter keys.
  bool is_short = type == EVP_PKEY_RSA && EVP_PKEY_bits(pair->key.get()) < 2048;
  return is_short ? "key length must be at least 2048 bits" : "";
}

std::string fault_of(const model::file_system_certificate& paths) {
  return paths.certificate.empty() || paths.private_key.empty()
             ? "file-system-certificate requires file paths in Certificate and "
               "PrivateKey"
             : "";
}

std::string ingress_service_fault(const model::ingress_service& service,
                                  const std::string& protocol) {
  const model::header_modifiers none;
  if (!model::is_http_like(protocol)) {
    if (service.request_headers.value_or(none) != none)
      return "request headers only valid for http, http2 and grpc protocols";
    if (service.response_headers.value_or(none) != none)
      return "response headers only valid for http, http2 and grpc protocols";
  }
  for (auto& host : items(service.hosts))
    if (!xds::is_printable_host(host))
      return "Hosts: must be valid DNS hostnames";
  return first_fault(
      {prefixed("RequestHeaders: ", headers_fault(service.request_headers)),
       prefixed("ResponseHeaders: ", headers_fault(service.response_headers)),
       passive_check_fault(service.passive_check)});
}

std::string ingress_warning(const model::ingress_gateway& gateway) {
  for (auto& listener : items(gateway.listeners)) {
    auto place = "listener on port " + std::to_string(listener.port) + ")";
    if (listener.port <= 0 || listener.port > 65535)
      return "Port must be in the range 1-65535 (" + place;
    std::set<std::string_view> names;
    for (auto& service : items(listener.services)) {
      if (auto fault = ingress_service_fault(service, listener.protocol);
          !fault.empty())
        return fault.append(" (service " + model::quoted(service.name) +
                            " on " + place);
      if (!names.insert(service.name).second)
        return "Service " + service.name + " cannot be added multiple times (" +
               place;
    }
  }
  return gateway.defaults ? passive_check_fault(gateway.defaults->passive_check)
                          : "";
}

template <class Other>
std::string fault_of(const Other&) {
  return {};
}

} // namespace

std::string gateway_warning(const model::config_entry& entry) {
  if (auto* gateway = std::get_if<model::ingress_gateway>(&entry.body))
    return ingress_warning(*gateway);
  if (auto* gateway = std::get_if<model::api_gateway>(&entry.body))
    return limits_fault(gateway->defaults);
  if (auto* route = std::get_if<model::tcp_route>(&entry.body))
    return backends_warning(route->services);
  auto* route = std::get_if<model::http_route>(&entry.body);
  return route ? item_fault(items(route->rules), "Rule", ", ", rule_warning)
               : "";
}

std::string gateway_fault(const model::config_entry& entry) {
  return std::visit([](auto& body) { return fault_of(body); }, entry.body);
}

} // namespace praetor::http::entries
