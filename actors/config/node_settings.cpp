#include "actors/config/node_settings.hpp"

#include "actors/base/random.hpp"
#include "actors/base/version.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/advertised_ports.hpp"
#include "http/cloud/discover.hpp"
#include "http/json/hcl.hpp"
#include "http/records/mesh/encode_stored.hpp"
#include "http/routes/bodies.hpp"
#include "http/routes/router.hpp"
#include "protocol/base/ip_network.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

#include <iterator>

namespace praetor::actors {
namespace {

std::string without_final_dot(std::string name) {
  if (name.ends_with('.'))
    name.pop_back();
  return name;
}

} // namespace

dns::settings make_dns_settings(const agent_config& config,
                                const std::string& node_name) {
  dns::settings rules;
  // Answers spell the domain in small letters, whatever the file says.
  rules.domain = lower_case(without_final_dot(config.domain));
  rules.alt_domain = lower_case(without_final_dot(config.alt_domain));
  rules.datacenter = config.datacenter;
  rules.node_name = node_name;
  rules.node_ttl = config.dns.node_ttl;
  rules.service_ttl.insert(config.dns.service_ttl.begin(),
                           config.dns.service_ttl.end());
  rules.only_passing = config.dns.only_passing;
  rules.udp_answer_limit = config.dns.udp_answer_limit;
  rules.a_record_limit = config.dns.a_record_limit;
  rules.enable_truncate = config.dns.enable_truncate;
  rules.disable_compression = config.dns.disable_compression;
  rules.node_meta_txt = config.dns.node_meta_txt;
  rules.translate_wan_addrs = config.translate_wan_addresses;
  rules.has_recursors = !config.recursors.empty();
  rules.soa = {config.dns.soa.refresh, config.dns.soa.retry,
               config.dns.soa.expire, config.dns.soa.min_ttl};
  rules.multiple_tags = config.dns.multiple_tags;
  rules.weighted_order = config.dns.weighted_order;
  rules.location = {config.locality_region, config.locality_zone};
  return rules;
}

namespace {

// As in Consul, raising the limit of values also raises that of transactions.
std::uint64_t transaction_limit_of(const agent_config& config) {
  auto& limits = config.limits;
  return limits.kv_max_value_size > limit_settings().kv_max_value_size
             ? std::max(limits.kv_max_value_size, limits.txn_max_req_len)
             : limits.txn_max_req_len;
}

} // namespace

http::limits make_bounds(const agent_config& config) {
  http::limits made;
  constexpr std::size_t header_slack = 4096; // as Go's HTTP server
  if (auto bytes = config.http.max_header_bytes; bytes > 0)
    made.header_bytes = static_cast<std::size_t>(bytes) + header_slack;
  http::body_settings set{config.limits.kv_max_value_size,
                          transaction_limit_of(config)};
  made.body_bytes_for = [set](const http::request& head) {
    // What only reads has no use for a body.
    return http::body_bytes_max(http::is_write(head) ? head.policy().body
                                                     : http::body_class::json,
                                set);
  };
  if (config.acl.enabled || !config.http.allow_write_from.empty())
    made.open_body_bytes = http::open_body_bytes_max;
  return made;
}

namespace {

int loopback_http_port(const agent_config& config) {
  auto is_loopback = [](auto& one) { return is_loopback_address(one.host); };
  return std::ranges::any_of(config.addresses.http, is_loopback)
             ? std::max(config.ports.http, 0)
             : 0;
}

} // namespace

bool copies_acl(const agent_config& config) {
  return config.server && config.acl.enabled &&
         config.acl.enable_token_replication &&
         !config.primary_datacenter.empty() &&
         config.primary_datacenter != config.datacenter;
}

bool intentions_deny_by_default(const agent_config& config) {
  if (!config.default_intention_policy.empty())
    return config.default_intention_policy == "deny";
  return config.acl.enabled && config.acl.default_policy == "deny";
}

http::node_context make_node_context(const agent_config& config) {
  http::node_context made;
  made.datacenter = config.datacenter;
  made.domain = config.domain;
  made.connect = config.connect.enabled;
  made.denies_by_default =
      config.acl.enabled && config.acl.default_policy == "deny";
  made.intentions_deny_by_default = intentions_deny_by_default(config);
  made.acl_down_policy = config.acl.down_policy;
  made.node_name = config.node_name;
  made.version = api_version;
  made.always_pretty = config.dev_mode;
  made.ui = config.ui || !config.ui_dir.empty();
  made.ui_dir = config.ui_dir;
  made.ui_path = config.ui_content_path;
  made.debug = [enabled = config.enable_debug] { return enabled; };
  made.stores_federation_states =
      config.connect.enable_mesh_gateway_wan_federation;
  made.peering = config.peering_enabled;
  made.validates_kv_keys = !config.disable_kv_key_validation;
  made.kv_value_bytes_max = config.limits.kv_max_value_size;
  made.txn_bytes_max = transaction_limit_of(config);
  if (!config.server)
    made.session_ttl_min = {}; // the servers decide
  else if (config.session_ttl_min > span{})
    made.session_ttl_min = config.session_ttl_min;
  if (config.default_query_time > span{})
    made.wait_default = config.default_query_time;
  if (config.max_query_time > span{})
    made.wait_max = config.max_query_time;
  made.discovery_max_stale = config.discovery_max_stale;
  made.serves_default_reads = config.outage.serve_default_reads;
  made.uses_cache = config.http.use_cache;
  made.refuses_unprintable = !config.disable_http_unprintable_char_filter;
  for (auto& [name, value] : config.http.response_headers)
    made.extra_headers.push_back({name, value});
  made.blocked = config.http.block_endpoints;
  made.disables_coordinates = config.disable_coordinates;
  made.allowed_hosts = config.http.allowed_hosts;
  made.open_loopback_port =
      made.denies_by_default ? 0 : loopback_http_port(config);
  made.own_names = {config.node_name, host_name()};
  made.alt_domain = config.alt_domain;
  made.translate_wan_addresses = config.translate_wan_addresses;
  made.prometheus = config.telemetry.prometheus_retention_time > span{};
  made.make_id = make_uuid;
  made.wall_time = wall_now;
  made.acl = config.acl.enabled;
  made.copies_acl = copies_acl(config);
  // Proxies derive the default intention from this header.
  made.extra_headers.push_back(
      {"X-Consul-Default-ACL-Policy",
       made.acl ? config.acl.default_policy : "allow"});
  made.primary_datacenter = config.primary_datacenter;
  return made;
}

model::node make_node_record(const agent_config& config,
                             const std::string& id) {
  model::node record;
  record.id = id;
  record.name = config.node_name;
  record.address = config.addresses.advertise;
  record.datacenter = config.datacenter;
  record.tagged_addresses = config.addresses.tagged;
  record.meta = config.node_meta;
  record.meta->emplace("consul-network-segment", config.segment);
  record.meta->emplace("consul-version", api_version);
  if (!config.locality_region.empty() || !config.locality_zone.empty())
    record.later_json = http::to_stored(model::node_extras{
        model::locality{config.locality_region, config.locality_zone}});
  return record;
}

server_record make_server_record(const agent_config& config,
                                 const std::string& id) {
  server_record own;
  own.id = id;
  own.name = config.node_name;
  own.datacenter = config.datacenter;
  own.address = advertised_server_address(config);
  own.lan_address =
      host_and_port(config.addresses.advertise, lan_ports(config).serf_lan);
  own.expect = static_cast<std::uint64_t>(config.bootstrap_expect);
  return own;
}

std::string wanted_cluster_id(const connect_settings& connect) {
  auto given = http::parse_json_object(connect.ca_config_json);
  auto* id = given ? given->if_contains("cluster_id") : nullptr;
  if (!id)
    return {};
  return id->is_string() ? std::string(id->get_string())
                         : boost::json::serialize(*id);
}

std::string host_and_port(const std::string& host, int port) {
  bool v6 = host.find(':') != host.npos && !host.starts_with('[');
  return (v6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

// Whom the operator names by host alone listens at the usual port.
std::vector<std::string> join_addresses(const std::vector<std::string>& wanted,
                                        int default_port) {
  std::vector<std::string> found;
  for (auto& one : wanted) {
    auto colons = std::count(one.begin(), one.end(), ':');
    bool has_port =
        one.starts_with('[') ? one.find("]:") != one.npos : colons == 1;
    found.push_back(has_port || http::cloud::is_auto_join(one)
                        ? one
                        : host_and_port(one, default_port));
  }
  return found;
}

} // namespace praetor::actors
