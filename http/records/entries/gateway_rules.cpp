// The rules for gateways, their routes and certificates, and TLS in `mesh`.

#include "http/pki/certificates.hpp"
#include "http/records/entries/pattern_checker.hpp"
#include "http/records/entries/rules.hpp"
#include "http/xds/gateway/listener_tls.hpp"
#include "http/xds/gateway/route_checks.hpp"
#include "http/xds/parts.hpp"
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

template <class Tls>
std::string tls_fault(const Tls& tls) {
  auto rules = xds::read_tls_rules(tls);
  if (rules && rules->min == xds::tls_version::v1_3 && !rules->ciphers.empty())
    return "CipherSuites: cannot be set when TLSMinVersion requires TLS 1.3";
  return failure_text(rules);
}

std::string listener_tls_fault(const model::api_listener_tls& tls) {
  if (auto fault = versions_fault(tls.min_version, tls.max_version);
      !fault.empty())
    return fault;
  auto ciphers = items(tls.cipher_suites);
  if (!ciphers.empty() && tls.min_version == "TLSv1_3")
    return "CipherSuites: cannot be set when MinVersion requires TLS 1.3";
  return tls_fault(
      model::gateway_tls{.cipher_suites = {ciphers.begin(), ciphers.end()}});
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

template <class Services>
std::string backends_warning(const Services& services) {
  return item_fault(items(services), "Service", ", ", [](auto& service) {
    return service.name.empty() ? "missing required Name field"
                                : limits_fault(service.limits);
  });
}

template <class Services>
std::string backends_fault(const Services& services) {
  return item_fault(items(services), "Service", ", ", [](auto& service) {
    const auto& sds = or_empty(or_empty(service.tls).sds);
    return sds.cert_resource.empty() && !sds.cluster_name.empty()
               ? "TLS.SDS.CertResource is required if ClusterName is set"
               : std::string();
  });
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
template <class Owner, class Rule>
std::string header_filters_fault(const Owner& owner, Rule rule) {
  return first_fault(
      {item_fault(items(owner.filters.headers), "Filters.Headers", ", ", rule),
       item_fault(items(owner.response_filters.headers),
                  "ResponseFilters.Headers", ", ", rule)});
}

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
  return header_filters_fault(owner, header_filter_fault);
}

std::string rule_secret_fault(const model::http_route_rule& rule) {
  auto fault = [](auto& owner) {
    return header_filters_fault(owner, [](auto& filter) {
      return first_fault({secret_fault(model::or_empty(filter.add), false),
                          secret_fault(model::or_empty(filter.set), false)});
    });
  };
  return first_fault(
      {fault(rule), item_fault(items(rule.services), "Service", ", ", fault)});
}

std::string route_patterns_fault(const model::http_route& route) {
  pattern_checker patterns;
  auto check = [&](auto& condition) {
    return condition.match == "regex" ? patterns.check("Value", condition.value)
                                      : "";
  };
  return item_fault(items(route.rules), "Rules", ".", [&](auto& rule) {
    return item_fault(items(rule.matches), "Matches", ".", [&](auto& match) {
      return first_fault(
          {prefixed("Path.", check(match.path)),
           item_fault(items(match.headers), "Headers", ".", check),
           item_fault(items(match.query), "Query", ".", check)});
    });
  });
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

// The first fault of any service, with its path.
template <class Rule>
std::string ingress_services_fault(const model::ingress_gateway& gateway,
                                   Rule rule) {
  return item_fault(
      items(gateway.listeners), "Listeners", ".", [&](auto& listener) {
        return item_fault(items(listener.services), "Services", ".", rule);
      });
}

std::string ingress_tls_fault(const model::ingress_gateway& gateway,
                              const model::ingress_listener& listener) {
  auto resolved = xds::read_ingress_listener(gateway, listener);
  if (!resolved)
    return resolved.failure().text;
  const auto& tls = or_empty(listener.tls);
  if (auto fault = tls_fault(tls); !fault.empty())
    return "TLS." + fault;
  bool has_tls = resolved->is_enabled;
  for (auto& service : items(listener.services))
    has_tls =
        has_tls || !xds::read_service_sds(service.tls, *resolved)->name.empty();
  if (!has_tls && *xds::read_tls_rules(tls) != xds::tls_rules{})
    return "TLS.Enabled: must be true for TLSMinVersion, TLSMaxVersion and "
           "CipherSuites to take effect";
  return {};
}

std::string ingress_listeners_fault(const model::ingress_gateway& gateway) {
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
  auto percentages = [](auto& owner) {
    return percentages_fault(owner.passive_check, [](auto* field, auto value) {
      return maximum_fault(field, value, xds::percent_max);
    });
  };
  const auto& defaults = or_empty(gateway.defaults);
  return first_fault({passive_check_fault(defaults.passive_check),
                      prefixed("Defaults.", percentages(defaults)),
                      ingress_services_fault(gateway, percentages)});
}

} // namespace

std::string error_in(const model::api_gateway& gateway) {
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
  return first_fault(
      {prefixed("TLS.", tls_fault(or_empty(gateway.tls))),
       item_fault(listeners, "Listeners", ".", [&](auto& listener) {
         return failure_text(xds::read_api_listener(gateway, listener));
       })});
}

std::string warning_in(const model::api_gateway& gateway) {
  auto listener_warning = [](const model::api_listener& listener) {
    return maximum_fault("MaxRequestHeadersKB", listener.max_request_headers_kb,
                         xds::request_headers_kb_max);
  };
  return first_fault({limits_fault(gateway.defaults),
                      item_fault(items(gateway.listeners), "Listeners", ".",
                                 listener_warning)});
}

std::string error_in(const model::tcp_route& route) {
  if (items(route.services).size() > 1)
    return "tcp-route currently only supports one service";
  return first_fault(
      {parents_fault(items(route.parents)), backends_fault(route.services)});
}

std::string warning_in(const model::tcp_route& route) {
  return backends_warning(route.services);
}

std::string error_in(const model::http_route& route) {
  auto rules = items(route.rules);
  if (auto fault = item_fault(rules, "Rule", ", ", rule_secret_fault);
      !fault.empty())
    return fault;
  for (auto& host : items(route.hostnames)) {
    if (!model::is_domain_name(host))
      return "host " + model::quoted(host) + " must be a valid DNS hostname";
    if (host.find('*') != host.npos)
      return "host " + model::quoted(host) + " must not be a wildcard";
  }
  auto fault = first_fault({parents_fault(items(route.parents)),
                            item_fault(rules, "Rule", ", ", rule_fault),
                            route_patterns_fault(route)});
  // Last, because it compiles the patterns without a limit.
  return fault.empty() ? failure_text(xds::check_http_route(route)) : fault;
}

std::string warning_in(const model::http_route& route) {
  return item_fault(items(route.rules), "Rule", ", ", rule_warning);
}

std::string error_in(const model::mesh_config& mesh) {
  const auto& incoming = or_empty(or_empty(mesh.tls).incoming);
  const auto& outgoing = or_empty(or_empty(mesh.tls).outgoing);
  return first_fault(
      {prefixed("error in incoming TLS configuration: ",
                versions_fault(incoming.min_version, incoming.max_version)),
       prefixed("error in outgoing TLS configuration: ",
                versions_fault(outgoing.min_version, outgoing.max_version)),
       prefixed("TLS.Incoming.", tls_fault(incoming)),
       prefixed("TLS.Outgoing.", tls_fault(outgoing)),
       prefixed("HTTP.", failure_text(xds::read_request_rules(mesh)))});
}

std::string error_in(const model::inline_certificate& pem) {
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

std::string error_in(const model::file_system_certificate& paths) {
  return paths.certificate.empty() || paths.private_key.empty()
             ? "file-system-certificate requires file paths in Certificate and "
               "PrivateKey"
             : "";
}

std::string error_in(const model::ingress_gateway& gateway) {
  auto service_error = [](const model::ingress_service& service) {
    return secret_fault(service.request_headers, service.response_headers,
                        false);
  };
  auto listener_error = [&](const model::ingress_listener& listener) {
    return ingress_tls_fault(gateway, listener);
  };
  return first_fault(
      {ingress_services_fault(gateway, service_error),
       prefixed("TLS.", tls_fault(gateway.tls)),
       item_fault(items(gateway.listeners), "Listeners", ".", listener_error),
       ingress_listeners_fault(gateway)});
}

std::string warning_in(const model::terminating_gateway& gateway) {
  return item_fault(items(gateway.services), "Services", ".", [](auto& link) {
    auto ok = xds::check_linked_service(link);
    return ok ? ""
              : ok.failure().text +
                    "; the gateway denies all clients of this service";
  });
}

} // namespace praetor::http::entries
