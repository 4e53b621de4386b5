#include "protocol/model/mesh/config_entry.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/local_state.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <set>

namespace praetor::model {
namespace {

/// Subsets are DNS labels, whose length is limited (RFC 1035, section 2.3.4).
constexpr std::size_t subset_bytes_max = 63;
/// The longest name in DNS (RFC 1035, section 2.3.4).
constexpr std::size_t host_bytes_max = 255;
// Consul's limits.
constexpr std::size_t meta_pairs_max = 64;
constexpr std::size_t meta_key_bytes_max = 128;
constexpr std::size_t meta_value_bytes_max = 512;

struct normalizer {
  std::string& name;

  void operator()(service_defaults& x) const {
    x.protocol = lower_case(x.protocol);
  }
  void operator()(proxy_defaults&) const { name = global_defaults; }
  void operator()(service_router& x) const {
    if (!x.routes)
      return;
    for (auto& route : *x.routes) {
      if (route.match && route.match->http)
        for (auto& method : route.match->http->methods)
          method = upper_case(method);
    }
  }
  void operator()(mesh_config&) const { name = mesh_settings; }
  void operator()(ingress_gateway& x) const {
    if (!x.listeners)
      return;
    for (auto& one : *x.listeners)
      one.protocol = one.protocol.empty() ? "tcp" : lower_case(one.protocol);
  }
  template <class Other>
  void operator()(Other&) const {}
};

std::string fault_of_header(const header_match& x) {
  if (x.name.empty())
    return " missing required Name field";
  int conditions = x.present + !x.exact.empty() + !x.regex.empty() +
                   !x.prefix.empty() + !x.suffix.empty();
  return conditions == 1 ? ""
                         : " should only contain one of Present, Exact, "
                           "Prefix, Suffix, or Regex";
}

std::string fault_of_parameter(const parameter_match& x) {
  if (x.name.empty())
    return " missing required Name field";
  int conditions = x.present + !x.exact.empty() + !x.regex.empty();
  return conditions == 1
             ? ""
             : " should only contain one of Present, Exact, or Regex";
}

std::string fault_of_paths(const http_match& x) {
  if (!x.path_exact.empty() && x.path_exact[0] != '/')
    return " PathExact doesn't start with '/': " + quoted(x.path_exact);
  if (!x.path_prefix.empty() && x.path_prefix[0] != '/')
    return " PathPrefix doesn't start with '/': " + quoted(x.path_prefix);
  int conditions =
      !x.path_exact.empty() + !x.path_prefix.empty() + !x.path_regex.empty();
  return conditions <= 1 ? ""
                         : " should only contain at most one of PathExact, "
                           "PathPrefix, or PathRegex";
}

// The error text after "Route[n]"; empty if there is no error.
std::string fault_of_match(const http_match& x) {
  if (auto fault = fault_of_paths(x); !fault.empty())
    return fault;
  for (std::size_t i = 0; i < x.headers.size(); ++i)
    if (auto fault = fault_of_header(x.headers[i]); !fault.empty())
      return " Header[" + std::to_string(i) + "]" + fault;
  for (std::size_t i = 0; i < x.parameters.size(); ++i)
    if (auto fault = fault_of_parameter(x.parameters[i]); !fault.empty())
      return " QueryParam[" + std::to_string(i) + "]" + fault;
  std::set<std::string> seen;
  for (auto& method : x.methods)
    if (!seen.insert(method).second)
      return " Methods contains " + quoted(method) + " more than once";
  return {};
}

std::string fault_of_route(const service_route& x) {
  auto* http = x.match && x.match->http ? &*x.match->http : nullptr;
  if (http)
    if (auto fault = fault_of_match(*http); !fault.empty())
      return fault;
  bool has_path =
      http && (!http->path_exact.empty() || !http->path_prefix.empty());
  if (x.destination && !x.destination->prefix_rewrite.empty() && !has_path)
    return " cannot make use of PrefixRewrite without configuring either "
           "PathExact or PathPrefix";
  return {};
}

std::string fault_of_subset_name(const std::string& name) {
  if (name.empty())
    return "Subset defined with empty name";
  auto is_inner = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  auto invalid = "Subset " + quoted(name) + " is invalid: must be ";
  if (name.size() > subset_bytes_max)
    return invalid + "non-empty and 63 characters or fewer";
  if (!std::all_of(name.begin(), name.end(), is_inner) || name.front() == '-' ||
      name.back() == '-')
    return invalid +
           "63 characters or fewer, begin or end with lower case alphanumeric "
           "characters, and contain lower case alphanumeric characters or '-' "
           "in between";
  return {};
}

std::string fault_of_host(const std::string& host, bool has_tls) {
  if (host == any_service)
    return has_tls ? "Host '*' is not allowed when TLS is enabled, all hosts "
                     "must be valid DNS records to add as a DNSSAN"
                   : "";
  if (!is_domain_name(host))
    return "Host " + quoted(host) + " must be a valid DNS hostname";
  auto rest = std::string_view(host);
  if (rest.starts_with("*."))
    rest.remove_prefix(2);
  if (rest.find('*') != rest.npos)
    return "Host " + quoted(host) +
           " is not valid, a wildcard specifier is only allowed as the "
           "leftmost label";
  return {};
}

// The errors name the listener's port where Consul's do.
std::string fault_of_services(const ingress_listener& x, bool has_tls,
                              bool is_strict) {
  auto on = " (listener on port " + std::to_string(x.port) + ")";
  std::set<std::string> hosts;
  auto& services = or_empty(x.services);
  for (auto& one : services) {
    auto& named = or_empty(one.hosts);
    if (x.protocol == "tcp" && one.name == any_service)
      return "Wildcard service name is only valid for protocol = 'http'" + on;
    if (x.protocol == "tcp" && !named.empty())
      return "Associating hosts to a service is not supported for the tcp "
             "protocol" +
             on;
    if (one.name.empty())
      return "Service name cannot be blank" + on;
    if (one.name == any_service && !named.empty())
      return "Associating hosts to a wildcard service is not supported" + on;
    for (auto& host : named) {
      if (!hosts.insert(host).second)
        return "Hosts must be unique within a specific listener" + on;
      if (auto fault = fault_of_host(host, has_tls); !fault.empty())
        return fault;
    }
  }
  if (services.empty())
    return "No service declared for listener with port " +
           std::to_string(x.port);
  if ((is_strict ? x.protocol != "http" : x.protocol == "tcp") &&
      services.size() > 1)
    return "Multiple services per listener are only supported for protocol = "
           "'http'" +
           on;
  return {};
}

// Of the part behind "Services[n]". Peers need not be there yet.
std::string fault_of_export(const exported_service& x, bool is_strict) {
  if (x.name.empty())
    return ": service name cannot be empty";
  if (!x.name_space.empty() && x.name_space != default_namespace)
    return ": namespaces are a Consul Enterprise feature";
  if (x.consumers.empty())
    return ": must have at least one consumer";
  for (std::size_t i = 0; i < x.consumers.size(); ++i) {
    auto& to = x.consumers[i];
    if (!is_strict && to == service_consumer{default_partition, "", ""})
      continue;
    auto at = ".Consumers[" + std::to_string(i) + "]: ";
    if (!to.partition.empty() || !to.sameness_group.empty())
      return at + "partitions and sameness groups are Consul Enterprise "
                  "features; specify a Peer";
    if (to.peer.empty())
      return at + "must specify a Peer";
    if (to.peer == any_service)
      return at + "exporting to all peers (wildcard) is not supported";
  }
  return {};
}

struct checker {
  const std::string& name;
  bool is_strict;

  std::string operator()(const service_defaults&) const { return {}; }
  std::string operator()(const proxy_defaults&) const { return {}; }
  template <class Other>
  std::string operator()(const Other&) const {
    return name.empty() ? "Name is required" : "";
  }

  std::string operator()(const service_router& x) const {
    if (name.empty())
      return "Name is required";
    for (std::size_t i = 0; x.routes && i < x.routes->size(); ++i)
      if (auto fault = fault_of_route((*x.routes)[i]); !fault.empty())
        return "Route[" + std::to_string(i) + "]" + fault;
    return {};
  }

  std::string operator()(const service_splitter& x) const {
    if (name.empty())
      return "Name is required";
    if (x.splits.empty())
      return "no splits configured";
    std::set<std::array<std::string_view, 3>> seen;
    std::int64_t sum = 0;
    for (auto& one : x.splits) {
      auto& service = one.service.empty() ? name : one.service;
      bool may_repeat =
          !is_strict && (one.request_headers || one.response_headers);
      // The own name may be long, so it is neither copied nor compared.
      auto other = one.service == name ? std::string_view() : one.service;
      if (!may_repeat &&
          !seen.insert({other, one.subset, one.name_space}).second)
        return "split destination occurs more than once: service=" +
               quoted(service) + ", subset=" + quoted(one.subset) +
               ", namespace=" + quoted(one.name_space);
      sum += one.weight.hundredths;
    }
    if (sum == whole_traffic)
      return {};
    char told[64];
    std::snprintf(told, sizeof told, "%f",
                  static_cast<double>(static_cast<float>(sum) / 100));
    return std::string("the sum of all split weights must be 100, not ") + told;
  }

  std::string operator()(const service_resolver& x) const {
    if (name.empty())
      return "Name is required";
    for (auto& [subset, how] : x.subsets)
      if (auto fault = fault_of_subset_name(subset); !fault.empty())
        return fault;
    if (!x.default_subset.empty() && !x.subsets.contains(x.default_subset))
      return "DefaultSubset " + quoted(x.default_subset) +
             " is not a valid subset";
    if (x.redirect)
      if (auto fault = fault_of_redirect(x); !fault.empty())
        return fault;
    for (auto& [subset, where] : x.failover)
      if (auto fault = fault_of_failover(x, subset, where); !fault.empty())
        return "Bad Failover[" + quoted(subset) + "]" + fault;
    if (x.connect_timeout < span{})
      return "Bad ConnectTimeout '" + format_duration(x.connect_timeout) +
             "', must be >= 0";
    return {};
  }

  std::string fault_of_redirect(const service_resolver& x) const {
    PRAETOR_ASSERT(x.redirect.has_value());
    auto& to = *x.redirect;
    if (!x.failover.empty())
      return "Redirect and Failover cannot both be set";
    if (to == service_redirect{})
      return "Redirect is empty";
    if (to.service.empty() && !to.subset.empty())
      return "Redirect.ServiceSubset defined without Redirect.Service";
    if (to.service.empty() && !to.name_space.empty())
      return "Redirect.Namespace defined without Redirect.Service";
    if (to.service == name && !to.subset.empty() &&
        !x.subsets.contains(to.subset))
      return "Redirect.ServiceSubset " + quoted(to.subset) +
             " is not a valid subset of " + quoted(to.service);
    return {};
  }

  std::string fault_of_failover(const service_resolver& x,
                                const std::string& subset,
                                const service_failover& to) const {
    if (subset != any_service && !x.subsets.contains(subset))
      return ": not a valid subset";
    if (to == service_failover{})
      return " one of Service, ServiceSubset, Namespace, or Datacenters is "
             "required";
    bool is_own = to.service.empty() || to.service == name;
    if (!to.subset.empty() && is_own && !x.subsets.contains(to.subset))
      return ".ServiceSubset " + quoted(to.subset) +
             " is not a valid subset of " + quoted(to.service);
    for (auto& one : to.datacenters)
      if (one.empty())
        return ".Datacenters: found empty datacenter";
    return {};
  }

  std::string operator()(const ingress_gateway& x) const {
    std::set<int> ports;
    for (auto& one : or_empty(x.listeners)) {
      if (!ports.insert(one.port).second)
        return "port " + std::to_string(one.port) +
               " declared on two listeners";
      if (one.protocol != "tcp" && one.protocol != "http" &&
          one.protocol != "http2" && one.protocol != "grpc")
        return "protocol must be 'tcp', 'http', 'http2', or 'grpc'. '" +
               one.protocol + "' is an unsupported protocol";
      if (auto fault = fault_of_services(one, x.tls.enabled, is_strict);
          !fault.empty())
        return fault;
    }
    return {};
  }

  std::string operator()(const terminating_gateway& x) const {
    std::set<std::string> seen;
    for (auto& one : or_empty(x.services)) {
      if (one.name.empty())
        return "Service name cannot be blank.";
      if (!seen.insert(one.name).second)
        return "Service " + quoted(one.name) +
               " was specified more than once within a namespace";
      bool shows_itself = !one.cert_file.empty() || !one.key_file.empty();
      if (shows_itself && (one.cert_file.empty() || one.key_file.empty() ||
                           one.ca_file.empty()))
        return "Service " + quoted(one.name) +
               " must have a CertFile, CAFile, and KeyFile specified for TLS "
               "origination";
    }
    return {};
  }

  std::string operator()(const exported_services& x) const {
    if (name != default_partition)
      return "exported-services Name must be \"default\"";
    for (std::size_t i = 0; i < x.services.size(); ++i)
      if (auto fault = fault_of_export(x.services[i], is_strict);
          !fault.empty())
        return "Services[" + std::to_string(i) + "]" + fault;
    return {};
  }
};

status check_with(const config_entry& entry, const checker& rules) {
  std::vector<std::string> faults;
  check_meta(entry.meta, faults);
  if (!faults.empty())
    return bad_input(joined_faults(faults));
  auto fault = std::visit(rules, entry.body);
  return fault.empty() ? status() : status(bad_input(std::move(fault)));
}

template <std::size_t... places>
entry_body blank_of(std::size_t which, std::index_sequence<places...>) {
  entry_body made;
  ((places == which ? void(made.emplace<places>()) : void()), ...);
  return made;
}

} // namespace

std::optional<entry_kind> entry_kind_named(std::string_view name) {
  auto found =
      std::find(std::begin(entry_kind_names), std::end(entry_kind_names), name);
  if (found == std::end(entry_kind_names))
    return std::nullopt;
  return static_cast<entry_kind>(found - std::begin(entry_kind_names));
}

entry_body blank_body(entry_kind kind) {
  static_assert(std::variant_size_v<entry_body> == std::size(entry_kind_names));
  PRAETOR_ASSERT(kind <= entry_kind_last);
  return blank_of(static_cast<std::size_t>(kind),
                  std::make_index_sequence<std::variant_size_v<entry_body>>());
}

bool is_domain_name(std::string_view host) {
  if (host.empty() || host.size() > host_bytes_max || host == ".")
    return host == ".";
  if (host.back() == '.')
    host.remove_suffix(1);
  while (true) {
    auto dot = std::min(host.find('.'), host.size());
    if (dot == 0 || dot > subset_bytes_max)
      return false;
    if (dot == host.size())
      return true;
    host.remove_prefix(dot + 1);
  }
}

void normalize(config_entry& entry) {
  std::visit(normalizer{entry.name}, entry.body);
}

void check_meta(const string_map& meta, std::vector<std::string>& faults) {
  if (meta.size() > meta_pairs_max)
    faults.push_back("Meta exceeds maximum element count " +
                     std::to_string(meta_pairs_max));
  for (auto& [key, value] : meta) {
    if (key.size() > meta_key_bytes_max)
      faults.push_back("Meta key " + quoted(key) + " exceeds maximum length " +
                       std::to_string(meta_key_bytes_max));
    if (value.size() > meta_value_bytes_max)
      faults.push_back("Meta value for key " + quoted(key) +
                       " exceeds maximum length " +
                       std::to_string(meta_value_bytes_max));
  }
}

status check_entry(const config_entry& entry) {
  return check_with(entry, {entry.name, false});
}

status check_entry_strictly(const config_entry& entry) {
  return check_with(entry, {entry.name, true});
}

} // namespace praetor::model
