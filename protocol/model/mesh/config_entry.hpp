#pragma once

// Configuration entries: central settings for services, their proxies, the
// routing of traffic, and gateways. Comments give Consul's field names where
// they differ; `config_fields.hpp` has them all.

#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"
#include "protocol/model/mesh/entries/api_gateway.hpp"
#include "protocol/model/mesh/entries/jwt_provider.hpp"
#include "protocol/model/mesh/entries/mesh.hpp"
#include "protocol/model/mesh/entries/proxy.hpp"
#include "protocol/model/records.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace praetor::model {

/// A path that a proxy serves to clients outside the mesh.
struct exposed_path {
  int listener_port = 0;
  std::string path;
  int local_path_port = 0;
  std::string protocol;
  bool parsed_from_check = false;
  friend bool operator==(const exposed_path&, const exposed_path&) = default;
};

struct exposure {
  bool checks = false;
  std::vector<exposed_path> paths;
  friend bool operator==(const exposure&, const exposure&) = default;
};

struct service_defaults {
  std::string protocol; // lower case; empty: "tcp"
  mesh_gateway_choice mesh_gateway;
  exposure expose;
  std::string external_sni;
  std::string mode;
  transparent_proxy_config transparent_proxy;
  std::string mutual_tls_mode;
  std::optional<upstream_config> upstreams;
  std::optional<external_destination> destination;
  int max_inbound_connections = 0;
  int local_connect_timeout_ms = 0;
  int local_request_timeout_ms = 0;
  std::string balance_inbound_connections;
  std::optional<service_rate_limits> rate_limits;
  std::vector<envoy_extension> extensions;
  std::optional<std::uint64_t> max_request_headers_kb;
  int min_healthy_percent = 0;
  friend bool operator==(const service_defaults&,
                         const service_defaults&) = default;
};

struct locality_priority {
  std::string mode; // "failover" or "none"
  bool operator==(const locality_priority&) const = default;
};

struct proxy_defaults {
  free_object config;
  mesh_gateway_choice mesh_gateway;
  exposure expose;
  std::string mode;
  transparent_proxy_config transparent_proxy;
  std::string mutual_tls_mode;
  access_logs_config access_logs;
  std::vector<envoy_extension> extensions;
  std::optional<locality_priority> by_locality = {};
  friend bool operator==(const proxy_defaults&,
                         const proxy_defaults&) = default;
};

/// Exactly one of the conditions is set.
struct header_match {
  std::string name;
  bool present = false;
  std::string exact;
  std::string prefix;
  std::string suffix;
  std::string regex;
  bool invert = false;
  friend bool operator==(const header_match&, const header_match&) = default;
};

struct parameter_match {
  std::string name;
  bool present = false;
  std::string exact;
  std::string regex;
  friend bool operator==(const parameter_match&,
                         const parameter_match&) = default;
};

struct http_match {
  std::string path_exact;
  std::string path_prefix;
  std::string path_regex;
  std::vector<header_match> headers;
  std::vector<parameter_match> parameters;
  std::vector<std::string> methods;
  bool case_insensitive = false;
  friend bool operator==(const http_match&, const http_match&) = default;
};

struct route_match {
  std::optional<http_match> http;
  friend bool operator==(const route_match&, const route_match&) = default;
};

struct route_destination {
  span request_timeout{};
  std::string service; // empty: the router's own
  std::string subset;
  std::string name_space;
  std::string prefix_rewrite;
  std::uint64_t retries = 0;
  bool retry_on_connect_failure = false;
  std::vector<std::uint64_t> retry_on_status_codes;
  span idle_timeout{};
  std::string partition;
  std::vector<std::string> retry_on;
  std::optional<header_modifiers> request_headers;
  std::optional<header_modifiers> response_headers;
  friend bool operator==(const route_destination&,
                         const route_destination&) = default;
};

struct service_route {
  std::optional<route_match> match;
  std::optional<route_destination> destination;
  friend bool operator==(const service_route&, const service_route&) = default;
};

struct service_router {
  std::optional<std::vector<service_route>> routes;
  friend bool operator==(const service_router&,
                         const service_router&) = default;
};

/// A share of the traffic, in hundredths of a percent, the smallest unit.
struct traffic_share {
  int hundredths = 0;
  friend bool operator==(const traffic_share&, const traffic_share&) = default;
};
inline constexpr int whole_traffic = 100 * 100;

struct service_split {
  traffic_share weight;
  std::string service; // empty: the splitter's own
  std::string subset;
  std::string name_space;
  std::string partition;
  std::optional<header_modifiers> request_headers;
  std::optional<header_modifiers> response_headers;
  friend bool operator==(const service_split&, const service_split&) = default;
};

struct service_splitter {
  std::vector<service_split> splits;
  friend bool operator==(const service_splitter&,
                         const service_splitter&) = default;
};

struct service_subset {
  std::string filter; // filter expression over instances
  bool only_passing = false;
  friend bool operator==(const service_subset&,
                         const service_subset&) = default;
};

struct service_redirect {
  std::string service;
  std::string subset;
  std::string name_space;
  std::string datacenter;
  std::string peer;
  friend bool operator==(const service_redirect&,
                         const service_redirect&) = default;
};

struct service_failover {
  std::string service;
  std::string subset;
  std::string name_space;
  std::vector<std::string> datacenters;
  std::vector<resolver_target> targets;
  friend bool operator==(const service_failover&,
                         const service_failover&) = default;
};

struct service_resolver {
  std::string default_subset;
  std::map<std::string, service_subset> subsets;
  std::optional<service_redirect> redirect;
  std::map<std::string, service_failover> failover; // by subset, or "*"
  span connect_timeout{};
  span request_timeout{};
  std::optional<load_balancer_config> load_balancer;
  std::optional<locality_priority> by_locality = {};
  friend bool operator==(const service_resolver&,
                         const service_resolver&) = default;
};

struct ingress_service {
  std::string name; // or "*": all of the listener's protocol
  std::optional<std::vector<std::string>> hosts;
  std::optional<gateway_service_tls> tls;
  std::optional<header_modifiers> request_headers;
  std::optional<header_modifiers> response_headers;
  std::uint64_t max_connections = 0;
  std::uint64_t max_pending_requests = 0;
  std::uint64_t max_concurrent_requests = 0;
  std::optional<passive_health_check> passive_check;
  string_map meta;
  friend bool operator==(const ingress_service&,
                         const ingress_service&) = default;
};

struct ingress_listener {
  int port = 0;
  std::string protocol;
  std::optional<std::vector<ingress_service>> services;
  std::optional<gateway_tls> tls;
  friend bool operator==(const ingress_listener&,
                         const ingress_listener&) = default;
};

struct ingress_gateway {
  gateway_tls tls;
  std::optional<std::vector<ingress_listener>> listeners;
  std::optional<ingress_defaults> defaults;
  friend bool operator==(const ingress_gateway&,
                         const ingress_gateway&) = default;
};

/// A service outside the mesh, and how its gateway connects to it.
struct linked_service {
  std::string name; // or "*": all
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string sni;
  bool disable_auto_host_rewrite = false;
  friend bool operator==(const linked_service&,
                         const linked_service&) = default;
};

struct terminating_gateway {
  std::optional<std::vector<linked_service>> services;
  friend bool operator==(const terminating_gateway&,
                         const terminating_gateway&) = default;
};

/// Another cluster that may call an exported service. One of them is set.
struct service_consumer {
  std::string partition;
  std::string peer;
  std::string sameness_group;
  friend bool operator==(const service_consumer&,
                         const service_consumer&) = default;
};

struct exported_service {
  std::string name; // or "*": all
  std::string name_space;
  std::vector<service_consumer> consumers;
  friend bool operator==(const exported_service&,
                         const exported_service&) = default;
};

/// The services that peers may call, once there are peers.
struct exported_services {
  std::vector<exported_service> services;
  friend bool operator==(const exported_services&,
                         const exported_services&) = default;
};

/// The kinds, in the order of `entry_body` and `entry_kind_names`. Their
/// numbers are on disks: new ones come last.
enum class entry_kind : std::uint8_t {
  service_defaults,
  proxy_defaults,
  service_router,
  service_splitter,
  service_resolver,
  ingress_gateway,
  terminating_gateway,
  exported_services,
  api_gateway,
  file_system_certificate,
  http_route,
  inline_certificate,
  jwt_provider,
  mesh,
  tcp_route,
};
inline constexpr auto entry_kind_last = entry_kind::tcp_route;

inline constexpr std::string_view entry_kind_names[] = {
    "service-defaults",    "proxy-defaults",
    "service-router",      "service-splitter",
    "service-resolver",    "ingress-gateway",
    "terminating-gateway", "exported-services",
    "api-gateway",         "file-system-certificate",
    "http-route",          "inline-certificate",
    "jwt-provider",        "mesh",
    "tcp-route",
};

using entry_body =
    std::variant<service_defaults, proxy_defaults, service_router,
                 service_splitter, service_resolver, ingress_gateway,
                 terminating_gateway, exported_services, api_gateway,
                 file_system_certificate, http_route, inline_certificate,
                 jwt_provider, mesh_config, tcp_route>;

/// Kind and name are the key. Names ignore letter case.
struct config_entry {
  std::string name;
  entry_body body;
  string_map meta;
  modify_index created = 0;
  modify_index modified = 0;
  /// For gateways: when the services that they name last changed.
  modify_index linked = 0;

  friend bool operator==(const config_entry&, const config_entry&) = default;
};

using config_entry_ptr = std::shared_ptr<const config_entry>;
using config_entry_list = std::vector<config_entry_ptr>;

/// The only name that proxy defaults may have.
inline constexpr const char* global_defaults = "global";
/// The only name that the settings of the whole mesh may have.
inline constexpr const char* mesh_settings = "mesh";
/// Matches every service where a gateway or an intention names one.
inline constexpr const char* any_service = "*";
/// The only namespace.
inline constexpr const char* default_namespace = "default";
/// The one partition, which names its exported services.
inline constexpr const char* default_partition = "default";

inline entry_kind kind_of(const config_entry& entry) {
  return static_cast<entry_kind>(entry.body.index());
}
template <class Body, std::size_t index = 0>
constexpr entry_kind kind_of_body() {
  if constexpr (std::is_same_v<Body,
                               std::variant_alternative_t<index, entry_body>>)
    return static_cast<entry_kind>(index);
  else
    return kind_of_body<Body, index + 1>();
}
inline std::string_view name_of(entry_kind kind) {
  return entry_kind_names[static_cast<std::size_t>(kind)];
}
std::optional<entry_kind> entry_kind_named(std::string_view name);
/// An empty body of that kind.
entry_body blank_body(entry_kind kind);

/// Fills in defaults and unifies different spellings.
void normalize(config_entry& entry);
/// The rules that every stored entry satisfies. Servers check them when they
/// apply the log, so new restrictions belong into http/records/entries/.
/// Errors are worded as in Consul.
status check_entry(const config_entry& entry);
/// The same with the three restrictions of a log entry without
/// `relaxed_put_tag`: one split per destination, one service per gRPC or HTTP/2
/// ingress listener, and only peers as consumers.
status check_entry_strictly(const config_entry& entry);

bool is_domain_name(std::string_view host);
inline bool is_http_like(std::string_view protocol) {
  return protocol == "http" || protocol == "http2" || protocol == "grpc";
}

/// Adds the errors in a record's user-defined metadata to `faults`.
void check_meta(const string_map& meta, std::vector<std::string>& faults);

/// The services that a router, splitter, resolver or ingress gateway names.
std::vector<std::string> related_services(const config_entry& entry);

} // namespace praetor::model
