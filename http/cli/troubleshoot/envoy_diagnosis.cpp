#include "http/cli/troubleshoot/envoy_diagnosis.hpp"

#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <set>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* missing_resource_remedy =
    "Look for xDS errors in the logs of the agent and of Envoy";

/// Returns the values at a dotted path. Arrays on the way are flattened.
std::vector<json::value> values_at_path(const json::value& root,
                                        std::string_view path) {
  if (root.is_null())
    return {};
  std::vector<json::value> values;
  if (root.is_array()) {
    for (const auto& element : root.get_array())
      for (auto& value : values_at_path(element, path))
        values.push_back(std::move(value));
  } else if (path.empty()) {
    values.push_back(root);
  } else {
    auto dot = path.find('.');
    values = values_at_path(member_of(root, path.substr(0, dot)),
                            dot == path.npos ? "" : path.substr(dot + 1));
  }
  return values;
}

/// Returns the resource of that name at the path, or null.
json::value envoy_resource(const json::value& root, std::string_view path,
                           const std::string& name) {
  for (auto& resource : values_at_path(root, path))
    if (text_of(resource, "name") == name)
      return std::move(resource);
  return nullptr;
}

envoy_finding diagnose_certificates(const json::value& certs, wall_ns now) {
  if (values_at_path(certs, "certificates.cert_chain").empty())
    return {"No certificates found",
            "Check that Envoy reaches the agent's gRPC port, and that its "
            "token has service:write on the service"};
  for (const auto* path : {"certificates.ca_cert", "certificates.cert_chain"})
    for (const auto& certificate : values_at_path(certs, path)) {
      auto name = "Certificate " + text_of(certificate, "serial_number");
      auto start = parse_rfc3339(text_of(certificate, "valid_from"));
      auto end = parse_rfc3339(text_of(certificate, "expiration_time"));
      if (start && *start > now)
        return {name + " is not valid before " + format_rfc3339(*start),
                "Synchronize the clocks of this host and the servers"};
      if (end && *end < now)
        return {name + " expired at " + format_rfc3339(*end),
                "Check that Envoy reaches the agent, and the agent a server"};
    }
  return {"Certificates are valid"};
}

std::uint64_t sum_envoy_counters(const json::value& stats,
                                 std::string_view suffix) {
  std::uint64_t sum = 0;
  for (const auto& counter : values_at_path(stats, "stats"))
    if (text_of(counter, "name").ends_with(suffix))
      sum += number_of(counter, "value");
  return sum;
}

bool is_healthy_endpoint(const json::value& host) {
  const auto& health = member_of(host, "health_status");
  auto eds_status = text_of(health, "eds_health_status");
  return eds_status != "UNHEALTHY" && eds_status != "DRAINING" &&
         eds_status != "TIMEOUT" && !truth_of(health, "failed_outlier_check") &&
         !truth_of(health, "failed_active_health_check");
}

class upstream_tracer {
public:
  upstream_tracer(const envoy_admin_state& envoy,
                  const std::string& upstream_id,
                  std::vector<envoy_finding>& findings)
      : envoy_(envoy), upstream_id_(upstream_id), findings_(findings) {}

  void trace() {
    auto listeners = upstream_listeners(envoy_.config_dump);
    auto [first, last] = listeners.equal_range(upstream_id_);
    report(first != last, "listener",
           "Check that the proxy's registration declares the upstream and that "
           "its port is free, or that an intention allows a transparent proxy "
           "to call it; 'troubleshoot upstreams' lists the IDs");
    for (; first != last; ++first)
      for (const auto& filter :
           values_at_path(first->second, "filter_chains.filters.typed_config"))
        trace_filter(filter);
    for (const auto& name : cluster_names_)
      trace_cluster(name);
  }

private:
  /// `resource` begins with a lowercase letter.
  bool report(bool is_found, std::string resource, const char* remedy) {
    if (is_found)
      resource[0] = static_cast<char>(resource[0] - 'a' + 'A');
    findings_.push_back({(is_found ? "" : "No ") + resource + " for upstream " +
                             health::quote(upstream_id_) + " found",
                         is_found ? "" : remedy});
    return is_found;
  }

  /// TCP proxies and route actions name their clusters in the same fields.
  void add_clusters(const json::value& action) {
    for (const auto* path : {"cluster", "weighted_clusters.clusters.name"})
      for (const auto& name : values_at_path(action, path))
        if (name.is_string())
          cluster_names_.emplace(name.get_string());
  }

  void trace_filter(const json::value& filter) {
    add_clusters(filter);
    if (!text_of(filter, "@type").ends_with(".HttpConnectionManager"))
      return;
    auto routes = member_of(filter, "route_config");
    if (routes.is_null())
      routes = envoy_resource(
          envoy_.config_dump, "configs.dynamic_route_configs.route_config",
          text_of(member_of(filter, "rds"), "route_config_name"));
    auto actions = values_at_path(routes, "virtual_hosts.routes.route");
    report(!actions.empty(), "route", missing_resource_remedy);
    for (const auto& action : actions)
      add_clusters(action);
  }

  void trace_cluster(const std::string& name) {
    auto cluster = envoy_resource(envoy_.clusters, "cluster_statuses", name);
    auto label = "cluster " + health::quote(name);
    if (report(!cluster.is_null(), label, missing_resource_remedy))
      report(std::ranges::any_of(values_at_path(cluster, "host_statuses"),
                                 is_healthy_endpoint),
             "healthy endpoints for " + label,
             "Check that the upstream service and its sidecar are registered "
             "and passing, and that this proxy's token may read them");
  }

  const envoy_admin_state& envoy_;
  const std::string& upstream_id_;
  std::vector<envoy_finding>& findings_;
  std::set<std::string> cluster_names_;
};

} // namespace

std::multimap<std::string, json::value>
upstream_listeners(const json::value& config_dump) {
  constexpr std::string_view query_prefix = "prepared_query:";
  std::multimap<std::string, json::value> listeners;
  for (auto& listener : values_at_path(
           config_dump, "configs.dynamic_listeners.active_state.listener")) {
    if (text_of(listener, "traffic_direction") != "OUTBOUND")
      continue;
    auto name = text_of(listener, "name"); // ID:ADDRESS:PORT
    if (name.starts_with("outbound_listener:")) {
      for (const auto& chain : values_at_path(listener, "filter_chains"))
        for (const auto& range :
             values_at_path(chain, "filter_chain_match.prefix_ranges"))
          if (auto ip = text_of(range, "address_prefix");
              !listeners.contains(ip) && !member_of(chain, "filters").is_null())
            listeners.emplace(ip, json::object{{"filter_chains", chain}});
      continue;
    }
    auto start = name.starts_with(query_prefix) ? query_prefix.size() : 0;
    listeners.emplace(name.substr(0, name.find(':', start)),
                      std::move(listener));
  }
  return listeners;
}

std::vector<envoy_finding> diagnose_upstream(const envoy_admin_state& envoy,
                                             const std::string& upstream_id,
                                             wall_ns now) {
  auto rejections = sum_envoy_counters(envoy.stats, ".update_rejected");
  auto failures = sum_envoy_counters(envoy.stats, ".upstream_cx_connect_fail");
  std::vector<envoy_finding> findings = {
      diagnose_certificates(envoy.certs, now),
      {"Envoy has " + std::to_string(rejections) + " rejected configurations",
       rejections == 0 ? "" : missing_resource_remedy},
      {"Envoy has detected " + std::to_string(failures) +
           " connection failure(s)",
       failures == 0 ? ""
                     : "If the count still grows, find the endpoint with "
                       "cx_connect_fail at /clusters in Envoy's admin API"}};
  upstream_tracer(envoy, upstream_id, findings).trace();
  return findings;
}

} // namespace praetor::http::cli
