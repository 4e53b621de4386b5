#include "actors/agent/diagnostics/debug_config.hpp"

#include "actors/agent/membership/coordinate_sender.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/config/settings.hpp"
#include "actors/leader/coordinate_batcher.hpp"
#include "actors/raft/peer.hpp"
#include "actors/raft/recovery.hpp"
#include "http/cloud/discover.hpp"
#include "protocol/agent/core.hpp"
#include "protocol/health/check.hpp"
#include "protocol/model/query.hpp"
#include "protocol/raft/settings.hpp"

#include <limits>

namespace praetor::actors {
namespace {

using http::debug::raw_json;
using http::debug::settings;

// -- secrets -----------------------------------------------------------------

raw_json public_value(std::string_view key, const std::string& document) {
  return http::debug::public_part(document, setting_named(key).public_fields);
}

std::vector<raw_json> public_value(std::string_view key,
                                   const std::vector<std::string>& documents) {
  std::vector<raw_json> shown;
  shown.reserve(documents.size());
  for (auto& document : documents)
    shown.push_back(public_value(key, document));
  return shown;
}

// Any argument of a program may be a password.
std::vector<std::string> public_command(std::vector<std::string> words) {
  for (std::size_t i = 1; i < words.size(); ++i)
    words[i] = http::debug::hidden;
  return words;
}

// -- addresses ---------------------------------------------------------------

std::string tcp(const std::string& host, int port) {
  return port > 0 ? "tcp://" + host_and_port(host, port) : "";
}

std::vector<std::string> listeners(const std::vector<endpoint>& addresses,
                                   int port, const char* scheme = "tcp://") {
  std::vector<std::string> urls;
  for (auto& address : addresses)
    if (address.is_unix_socket)
      urls.push_back("unix://" + address.host);
    else if (port > 0)
      urls.push_back(scheme + address.host + ":" + std::to_string(port));
  return urls;
}

void add_addresses(settings& fields, const agent_config& config) {
  auto& addresses = config.addresses;
  auto dns = listeners(addresses.dns, config.ports.dns);
  for (auto& url : listeners(addresses.dns, config.ports.dns, "udp://"))
    dns.push_back(url);
  fields.set("AdvertiseAddrLAN", addresses.advertise)
      .set("AdvertiseAddrWAN", addresses.advertise_wan)
      .set("BindAddr", addresses.bind)
      .set("ClientAddrs", addresses.client)
      .set("DNSAddrs", dns)
      .set("DNSPort", config.ports.dns)
      .set("ExposeMaxPort", config.ports.expose_max)
      .set("ExposeMinPort", config.ports.expose_min)
      .set("GRPCAddrs", listeners(addresses.grpc, config.ports.grpc))
      .set("GRPCPort", config.ports.grpc)
      .set("GRPCTLSAddrs", listeners(addresses.grpc_tls, config.ports.grpc_tls))
      .set("GRPCTLSPort", config.ports.grpc_tls)
      .set("HTTPAddrs", listeners(addresses.http, config.ports.http))
      .set("HTTPPort", config.ports.http)
      .set("HTTPSAddrs", listeners(addresses.https, config.ports.https))
      .set("HTTPSPort", config.ports.https)
      .set("RPCAdvertiseAddr",
           tcp(addresses.advertise, lan_ports(config).server))
      .set("RPCBindAddr", tcp(addresses.bind, config.ports.server))
      .set("SerfAdvertiseAddrLAN",
           tcp(addresses.advertise, lan_ports(config).serf_lan))
      .set("SerfAdvertiseAddrWAN",
           tcp(addresses.advertise_wan, wan_ports(config).serf_wan))
      .set("SerfAllowedCIDRsLAN", config.serf_lan_allowed_cidrs)
      .set("SerfAllowedCIDRsWAN", config.serf_wan_allowed_cidrs)
      .set("SerfBindAddrLAN",
           tcp(addresses.serf_lan_bind, config.ports.serf_lan))
      .set("SerfBindAddrWAN",
           tcp(addresses.serf_wan_bind, config.ports.serf_wan))
      .set("SerfPortLAN", config.ports.serf_lan)
      .set("SerfPortWAN", config.ports.serf_wan)
      .set("ServerPort", config.ports.server)
      .set("TaggedAddresses", addresses.tagged)
      .set("TranslateWANAddrs", config.translate_wan_addresses)
      .set("UnixSocketGroup", config.unix_sockets.group)
      .set("UnixSocketMode", config.unix_sockets.mode)
      .set("UnixSocketUser", config.unix_sockets.user);
}

// -- identity and joining ----------------------------------------------------

void add_identity(settings& fields, const agent_info& info) {
  auto& config = info.config;
  fields.set("Bootstrap", config.bootstrap)
      .set("BootstrapExpect", config.bootstrap_expect)
      .set("DataDir", config.data_dir)
      .set("Datacenter", config.datacenter)
      .set("DefaultIntentionPolicy", config.default_intention_policy)
      .set("DevMode", config.dev_mode)
      .set("DisableHostNodeID", config.disable_host_node_id)
      .set("EnterpriseRuntimeConfig", raw_json{"{}"})
      .set("Locality", settings()
                           .set("Region", config.locality_region)
                           .set("Zone", config.locality_zone))
      .set("NodeID", info.node.id)
      .set("NodeMeta", config.node_meta)
      .set("NodeName", info.node.name)
      .set("NonVotingServer", config.non_voting_server)
      .set("PeeringEnabled", config.peering_enabled)
      .set("PidFile", config.pid_file)
      .set("PrimaryDatacenter", config.primary_datacenter)
      .set("ReadReplica", config.non_voting_server)
      .set("Revision", "")
      .set("SegmentLimit", 0) // segments are unsupported
      .set("SegmentName", config.segment)
      .set("SegmentNameLimit", 0)
      .set("Segments", raw_json{"[]"})
      .set("ServerMode", config.server)
      .set("Version", info.version)
      .set("VersionMetadata", "")
      .set("VersionPrerelease", "");
}

void add_joining(settings& fields, const agent_config& config) {
  auto& join = config.join;
  fields.set("LeaveOnTerm", config.leave_on_terminate)
      .set("PrimaryGateways",
           http::cloud::without_credentials(join.primary_gateways))
      .set("PrimaryGatewaysInterval", join.primary_gateways_interval)
      .set("ReconnectTimeoutLAN", config.reconnect_timeout)
      .set("ReconnectTimeoutWAN", config.reconnect_timeout_wan)
      .set("RejoinAfterLeave", join.rejoin_after_leave)
      .set("RetryJoinIntervalLAN", join.retry_interval)
      .set("RetryJoinIntervalWAN", join.retry_interval_wan)
      .set("RetryJoinLAN", http::cloud::without_credentials(join.retry_join))
      .set("RetryJoinMaxAttemptsLAN", join.retry_max)
      .set("RetryJoinMaxAttemptsWAN", join.retry_max_wan)
      .set("RetryJoinWAN",
           http::cloud::without_credentials(join.retry_join_wan))
      .set("SkipLeaveOnInt", config.skip_leave_on_interrupt)
      .set("StartJoinAddrsLAN",
           http::cloud::without_credentials(join.start_join))
      .set("StartJoinAddrsWAN",
           http::cloud::without_credentials(join.start_join_wan));
  auto add_pool = [&](const std::string& pool, const gossip_settings& timing) {
    auto name = [&](const char* field) { return "Gossip" + pool + field; };
    fields.set(name("GossipInterval").c_str(), timing.gossip_interval)
        .set(name("GossipNodes").c_str(), timing.gossip_nodes)
        .set(name("ProbeInterval").c_str(), timing.probe_interval)
        .set(name("ProbeTimeout").c_str(), timing.probe_timeout)
        .set(name("RetransmitMult").c_str(), timing.retransmit_mult)
        .set(name("SuspicionMult").c_str(), timing.suspicion_mult);
  };
  add_pool("LAN", config.gossip_lan);
  add_pool("WAN", config.gossip_wan);
}

// -- DNS, HTTP, logging and telemetry ----------------------------------------

void add_dns(settings& fields, const agent_config& config) {
  auto& dns = config.dns;
  settings soa;
  soa.set("Expire", dns.soa.expire)
      .set("Minttl", dns.soa.min_ttl)
      .set("Refresh", dns.soa.refresh)
      .set("Retry", dns.soa.retry);
  fields.set("DNSARecordLimit", dns.a_record_limit)
      .set("DNSAllowStale", config.dns.allow_stale)
      .set("DNSAltDomain", config.alt_domain)
      .set("DNSCacheMaxAge", config.dns.cache_max_age)
      .set("DNSDisableCompression", dns.disable_compression)
      .set("DNSDomain", config.domain)
      .set("DNSEnableTruncate", dns.enable_truncate)
      .set("DNSMaxStale", config.dns.max_stale)
      .set("DNSNodeMetaTXT", dns.node_meta_txt)
      .set("DNSNodeTTL", dns.node_ttl)
      .set("DNSOnlyPassing", dns.only_passing)
      .set("DNSRecursorStrategy", dns.recursor_strategy)
      .set("DNSRecursorTimeout", dns.recursor_timeout)
      .set("DNSRecursors", config.recursors)
      .set("DNSSOA", soa)
      .set("DNSServiceTTL", dns.service_ttl)
      .set("DNSUDPAnswerLimit", dns.udp_answer_limit)
      .set("DNSUseCache", config.dns.use_cache.value_or(false));
  if (dns.multiple_tags)
    fields.set("DNSMultipleTags", true);
  if (dns.weighted_order)
    fields.set("DNSWeightedOrder", true);
}

int rate_mode_number(const std::string& mode) {
  if (mode == "enforcing")
    return 2;
  return mode == "permissive" ? 1 : 0;
}

void add_serving(settings& fields, const agent_config& config) {
  auto& limits = config.limits;
  fields.set("AllowWriteHTTPFrom", config.http.allow_write_from)
      .set("Cache",
           settings().set("EntryFetchRate", std::numeric_limits<double>::max()))
      .set("AdvertiseReconnectTimeout", config.advertise_reconnect_timeout)
      .set("AutoReloadConfig", config.auto_reload_config)
      .set("DisableKVKeyValidation", config.disable_kv_key_validation)
      .set("HTTPMaxHeaderBytes", config.http.max_header_bytes)
      .set("RPCClientTimeout", limits.rpc_client_timeout)
      .set("RequestLimitsMode", rate_mode_number(limits.request_limits.mode))
      .set("RequestLimitsReadRate", limits.request_limits.read_rate)
      .set("RequestLimitsWriteRate", limits.request_limits.write_rate)
      .set("ServerRejoinAgeMax", config.server_rejoin_age_max)
      .set("DefaultQueryTime", config.default_query_time)
      .set("DisableAnonymousSignature", true) // no update checks
      .set("DisableHTTPUnprintableCharFilter",
           config.disable_http_unprintable_char_filter)
      .set("DisableRemoteExec", config.disable_remote_exec)
      .set("DisableUpdateCheck", true)
      .set("DiscoveryMaxStale", config.discovery_max_stale)
      .set("EnableDebug", config.enable_debug)
      .set("EnableUI", config.ui)
      .set("HTTPBlockEndpoints", config.http.block_endpoints)
      .set("HTTPMaxConnsPerClient", limits.http_max_conns_per_client)
      .set("HTTPResponseHeaders", config.http.response_headers)
      .set("HTTPSHandshakeTimeout", limits.https_handshake_timeout)
      .set("HTTPUseCache", config.http.use_cache)
      .set("KVMaxValueSize", limits.kv_max_value_size)
      .set("LeaveDrainTime", config.performance.leave_drain_time)
      .set("MaxQueryTime", config.max_query_time)
      .set("RPCHandshakeTimeout", limits.rpc_handshake_timeout)
      .set("RPCHoldTimeout", config.performance.rpc_hold_timeout)
      .set("RPCMaxBurst", limits.rpc_max_burst)
      .set("RPCMaxConnsPerClient", limits.rpc_max_conns_per_client)
      .set("RPCProtocol", 2)
      .set("RPCRateLimit", limits.rpc_rate)
      .set("SessionTTLMin", config.session_ttl_min)
      .set("TxnMaxReqLen", limits.txn_max_req_len)
      .set("UIConfig", settings()
                           .set("ContentPath", config.ui_content_path)
                           .set("Dir", config.ui_dir)
                           .set("Enabled", config.ui))
      .set("UIContentPath", config.ui_content_path)
      .set("UIDir", config.ui_dir);
}

void add_reporting(settings& fields, const agent_config& config) {
  auto& log = config.log;
  settings logging;
  logging.set("EnableSyslog", log.syslog)
      .set("LogFilePath", log.file)
      .set("LogJSON", log.json)
      .set("LogLevel", log.level)
      .set("LogRotateBytes", log.rotate_bytes)
      .set("LogRotateDuration", log.rotate_duration)
      .set("LogRotateMaxFiles", log.rotate_max_files)
      .set("SyslogFacility", log.syslog_facility);
  auto& sinks = config.telemetry;
  settings telemetry;
  telemetry.set("AllowedPrefixes", sinks.allowed_prefixes)
      .set("BlockedPrefixes", sinks.blocked_prefixes)
      .set("Disable", false)
      .set("DisableHostname", sinks.disable_hostname)
      .set("DogstatsdAddr", sinks.dogstatsd_address)
      .set("DogstatsdTags", sinks.dogstatsd_tags)
      .set("EnableHostMetrics", sinks.enable_host_metrics)
      .set("FilterDefault", sinks.filter_default)
      .set("MetricsPrefix", sinks.metrics_prefix)
      .set("PrometheusOpts",
           settings()
               .set("Expiration", sinks.prometheus_retention_time)
               .set("Name", sinks.metrics_prefix))
      .set("PrometheusRetentionTime", sinks.prometheus_retention_time)
      .set("StatsdAddr", sinks.statsd_address)
      .set("StatsiteAddr", sinks.statsite_address);
  fields.set("Logging", logging).set("Telemetry", telemetry);
}

// -- Raft, Autopilot and the mesh --------------------------------------------

void add_cluster(settings& fields, const agent_config& config) {
  auto& autopilot = config.autopilot;
  auto election = election_timeout_of(config);
  fields.set("AutopilotCleanupDeadServers", autopilot.cleanup_dead_servers)
      .set("AutopilotDisableUpgradeMigration",
           autopilot.disable_upgrade_migration)
      .set("AutopilotLastContactThreshold", autopilot.last_contact_threshold)
      .set("AutopilotMaxTrailingLogs", autopilot.max_trailing_logs)
      .set("AutopilotMinQuorum", autopilot.min_quorum)
      .set("AutopilotRedundancyZoneTag", autopilot.redundancy_zone_tag)
      .set("AutopilotServerStabilizationTime",
           autopilot.server_stabilization_time)
      .set("AutopilotUpgradeVersionTag", autopilot.upgrade_version_tag)
      .set("ConsulCoordinateUpdateBatchSize", model::coordinate_batch_max)
      .set("ConsulCoordinateUpdateMaxBatches",
           coordinates_waiting_max / model::coordinate_batch_max)
      .set("ConsulCoordinateUpdatePeriod",
           coordinate_period_of(config.dev_mode))
      .set("ConsulRaftElectionTimeout", election)
      .set("ConsulRaftHeartbeatTimeout", heartbeat_of(config))
      .set("ConsulRaftLeaderLeaseTimeout",
           election - election / raft::lease_margin_divisor)
      .set("ConsulServerHealthInterval", health_interval)
      .set("DisableCoordinates", config.disable_coordinates)
      .set("RaftProtocol", 3)
      .set("RaftSnapshotInterval", config.raft_snapshot_interval)
      .set("RaftSnapshotThreshold", config.raft_snapshot_threshold)
      .set("RaftTrailingLogs", config.raft_trailing_logs)
      .set("SyncCoordinateIntervalMin", coordinate_interval)
      .set("SyncCoordinateRateTarget", coordinates_per_second);
}

void add_mesh(settings& fields, const agent_config& config) {
  fields
      .set("ConfigEntryBootstrap",
           public_value("config_entries.bootstrap", config.config_entries))
      .set("ConnectCAConfig",
           public_value("connect.ca_config", config.connect.ca_config_json))
      .set("ConnectCAProvider", config.connect.ca_provider)
      .set("ConnectEnabled", config.connect.enabled)
      .set("ConnectMeshGatewayWANFederationEnabled",
           config.connect.enable_mesh_gateway_wan_federation)
      .set("ConnectSidecarMaxPort", config.ports.sidecar_max)
      .set("ConnectSidecarMinPort", config.ports.sidecar_min)
      .set("ConnectTestCALeafRootChangeSpread", span{}) // a Consul test setting
      .set("EnableCentralServiceConfig", config.central_service_config);
}

// -- services, checks and watches --------------------------------------------

raw_json describe_definition(const model::check_definition& definition) {
  settings fields;
  fields.set("AliasNode", definition.alias_node)
      .set("AliasService", definition.alias_service)
      .set("DeregisterCriticalServiceAfter", definition.deregister_after)
      .set("DisableRedirects", definition.disable_redirects)
      .set("DockerContainerID", definition.docker_container_id)
      .set("FailuresBeforeCritical", definition.failures_before_critical)
      .set("FailuresBeforeWarning", definition.failures_before_warning)
      .set("GRPC", definition.grpc)
      .set("GRPCUseTLS", definition.grpc_use_tls)
      .set("H2PING", definition.h2ping)
      .set("H2PingUseTLS", definition.h2ping_use_tls)
      .set("HTTP", http::debug::public_url(definition.http))
      .set("ID", definition.id)
      .set("Interval", definition.interval)
      .set("Method", definition.method)
      .set("Name", definition.name)
      .set("Notes", definition.notes)
      .set("OSService", definition.os_service)
      .set("OutputMaxSize", definition.output_max_size)
      .set("ScriptArgs", public_command(definition.args))
      .set("ServiceID", definition.service_id)
      .set("Shell", definition.shell)
      .set("Status", definition.status)
      .set("SuccessBeforePassing", definition.success_before_passing)
      .set("TCP", definition.tcp)
      .set("TCPUseTLS", definition.tcp_use_tls)
      .set("TLSServerName", definition.tls_server_name)
      .set("TLSSkipVerify", definition.tls_skip_verify)
      .set("TTL", definition.ttl)
      .set("Timeout", definition.timeout)
      .set("UDP", definition.udp)
      .hide("Token");
  return fields.to_json();
}

std::vector<raw_json>
describe_checks(const std::vector<model::check_definition>& checks) {
  std::vector<raw_json> objects;
  objects.reserve(checks.size());
  for (auto& check : checks)
    objects.push_back(describe_definition(check));
  return objects;
}

raw_json describe_definition(const model::service_definition& definition) {
  auto& service = definition.service;
  settings weights;
  weights.set("Passing", service.weights.passing)
      .set("Warning", service.weights.warning);
  settings fields;
  fields.set("Address", service.address)
      .set("Checks", describe_checks(definition.checks))
      .set("EnableTagOverride", service.enable_tag_override)
      .set("ID", service.id)
      .set("Kind", service.kind)
      .set("Meta", service.meta.value_or(model::string_map{}))
      .set("Name", service.name)
      .set("Port", service.port)
      .set("Tags", service.tags)
      .hide("Token")
      .set("Weights", weights);
  return fields.to_json();
}

void add_definitions(settings& fields, const agent_config& config) {
  std::vector<raw_json> services;
  services.reserve(config.services.size());
  for (auto& definition : config.services)
    services.push_back(describe_definition(definition));
  auto& checks = config.checks_policy;
  fields.set("AEInterval", agent::sync_interval)
      .set("CheckDeregisterIntervalMin", health::deregister_after_min)
      .set("CheckOutputMaxSize", checks.output_max_size)
      .set("CheckReapInterval", span{}) // each check has its own timer
      .set("CheckUpdateInterval", checks.update_interval)
      .set("Checks", describe_checks(config.checks))
      .set("DiscardCheckOutput", checks.discard_output)
      .set("EnableLocalScriptChecks", checks.enable_local_scripts)
      .set("EnableRemoteScriptChecks", checks.enable_scripts)
      .set("Services", services)
      .set("Watches", public_value("watches", config.watches));
}

} // namespace

settings describe_config(const agent_info& info) {
  auto& config = info.config;
  settings fields;
  add_identity(fields, info);
  add_addresses(fields, config);
  add_joining(fields, config);
  add_access_settings(fields, config);
  add_dns(fields, config);
  add_serving(fields, config);
  add_reporting(fields, config);
  add_cluster(fields, config);
  add_mesh(fields, config);
  add_definitions(fields, config);
  return fields;
}

} // namespace praetor::actors
