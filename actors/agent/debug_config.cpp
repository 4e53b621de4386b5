#include "actors/agent/debug_config.hpp"

#include "actors/agent/named_settings.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/leader/coordinate_batcher.hpp"
#include "actors/raft/peer.hpp"
#include "http/json/read.hpp"
#include "protocol/health/check.hpp"
#include "protocol/model/query.hpp"
#include "protocol/raft/settings.hpp"

#include "actors/raft/recovery.hpp" // the times of Raft

#include <limits>

namespace praetor::actors {
namespace {

using debug::hidden;
using debug::raw_json;
using debug::settings;

// -- secrets inside of what operators write freely ---------------------------

bool is_secret(std::string_view name) {
  auto small = model::fold(name);
  return small.ends_with("key") || small.find("token") != small.npos ||
         small.find("secret") != small.npos ||
         small.find("password") != small.npos;
}

void hide_secrets(boost::json::value& in) {
  if (auto* list = in.if_array())
    for (auto& one : *list)
      hide_secrets(one);
  auto* object = in.if_object();
  if (!object)
    return;
  for (auto& [name, one] : *object)
    if (is_secret({name.data(), name.size()}) && one.is_string())
      one = hidden.data();
    else
      hide_secrets(one);
}

raw_json without_secrets(const std::string& text) {
  auto value = http::parse_json(text.empty() ? "{}" : text);
  if (!value)
    return {"{}"};
  hide_secrets(*value);
  return {http::canonical_json(*value)};
}

std::vector<raw_json> without_secrets(const std::vector<std::string>& texts) {
  std::vector<raw_json> out;
  for (auto& one : texts)
    out.push_back(without_secrets(one));
  return out;
}

// -- addresses ---------------------------------------------------------------

std::string tcp(const std::string& host, int port) {
  return port > 0 ? "tcp://" + host_and_port(host, port) : "";
}

std::vector<std::string> listeners(const std::vector<endpoint>& where, int port,
                                   const char* scheme = "tcp://") {
  std::vector<std::string> out;
  for (auto& one : where)
    if (one.is_unix_socket)
      out.push_back("unix://" + one.host);
    else if (port > 0)
      out.push_back(scheme + one.host + ":" + std::to_string(port));
  return out;
}

void add_addresses(settings& all, const agent_config& c) {
  auto& at = c.addresses;
  auto dns = listeners(at.dns, c.ports.dns);
  for (auto& one : listeners(at.dns, c.ports.dns, "udp://"))
    dns.push_back(one);
  all.set("AdvertiseAddrLAN", at.advertise)
      .set("AdvertiseAddrWAN", at.advertise_wan)
      .set("BindAddr", at.bind)
      .set("ClientAddrs", at.client)
      .set("DNSAddrs", dns)
      .set("DNSPort", c.ports.dns)
      .set("ExposeMaxPort", c.ports.expose_max)
      .set("ExposeMinPort", c.ports.expose_min)
      .set("GRPCAddrs", listeners(at.grpc, c.ports.grpc))
      .set("GRPCPort", c.ports.grpc)
      .set("HTTPAddrs", listeners(at.http, c.ports.http))
      .set("HTTPPort", c.ports.http)
      .set("HTTPSAddrs", listeners(at.https, c.ports.https))
      .set("HTTPSPort", c.ports.https)
      .set("RPCAdvertiseAddr", tcp(at.advertise, c.ports.server))
      .set("RPCBindAddr", tcp(at.bind, c.ports.server))
      .set("SerfAdvertiseAddrLAN", tcp(at.advertise, c.ports.serf_lan))
      .set("SerfAdvertiseAddrWAN", tcp(at.advertise_wan, c.ports.serf_wan))
      .set("SerfAllowedCIDRsLAN", c.serf_lan_allowed_cidrs)
      .set("SerfAllowedCIDRsWAN", c.serf_wan_allowed_cidrs)
      .set("SerfBindAddrLAN", tcp(at.serf_lan_bind, c.ports.serf_lan))
      .set("SerfBindAddrWAN", tcp(at.serf_wan_bind, c.ports.serf_wan))
      .set("SerfPortLAN", c.ports.serf_lan)
      .set("SerfPortWAN", c.ports.serf_wan)
      .set("ServerPort", c.ports.server)
      .set("TaggedAddresses", at.tagged)
      .set("TranslateWANAddrs", c.translate_wan_addresses)
      .set("UnixSocketGroup", c.unix_sockets.group)
      .set("UnixSocketMode", c.unix_sockets.mode)
      .set("UnixSocketUser", c.unix_sockets.user);
}

// -- who the node is, and whom it finds --------------------------------------

void add_identity(settings& all, const agent_facts& facts) {
  auto& c = facts.config;
  all.set("Bootstrap", c.bootstrap)
      .set("BootstrapExpect", c.bootstrap_expect)
      .set("DataDir", c.data_dir)
      .set("Datacenter", c.datacenter)
      .set("DefaultIntentionPolicy", c.default_intention_policy)
      .set("DevMode", c.dev_mode)
      .set("DisableHostNodeID", c.disable_host_node_id)
      .set("EnterpriseRuntimeConfig", raw_json{"{}"})
      .set("NodeID", facts.node.id)
      .set("NodeMeta", c.node_meta)
      .set("NodeName", facts.node.name)
      .set("NonVotingServer", c.non_voting_server)
      .set("PidFile", c.pid_file)
      .set("PrimaryDatacenter", c.primary_datacenter)
      .set("Revision", "")
      .set("SegmentLimit", 0) // there are none
      .set("SegmentName", c.segment)
      .set("SegmentNameLimit", 0)
      .set("Segments", raw_json{"[]"})
      .set("ServerMode", c.server)
      .set("Version", facts.version)
      .set("VersionPrerelease", "");
}

void add_joining(settings& all, const agent_config& c) {
  auto& join = c.join;
  all.set("LeaveOnTerm", c.leave_on_terminate)
      .set("PrimaryGateways", raw_json{"[]"})
      .set("PrimaryGatewaysInterval", span{}) // nobody is asked
      .set("ReconnectTimeoutLAN", c.reconnect_timeout)
      .set("ReconnectTimeoutWAN", c.reconnect_timeout_wan)
      .set("RejoinAfterLeave", join.rejoin_after_leave)
      .set("RetryJoinIntervalLAN", join.retry_interval)
      .set("RetryJoinIntervalWAN", join.retry_interval_wan)
      .set("RetryJoinLAN", join.retry_join)
      .set("RetryJoinMaxAttemptsLAN", join.retry_max)
      .set("RetryJoinMaxAttemptsWAN", join.retry_max_wan)
      .set("RetryJoinWAN", join.retry_join_wan)
      .set("SkipLeaveOnInt", c.skip_leave_on_interrupt)
      .set("StartJoinAddrsLAN", join.start_join)
      .set("StartJoinAddrsWAN", join.start_join_wan);
  auto add_pool = [&](const std::string& pool, const gossip_settings& how) {
    auto name = [&](const char* field) { return "Gossip" + pool + field; };
    all.set(name("GossipInterval").c_str(), how.gossip_interval)
        .set(name("GossipNodes").c_str(), how.gossip_nodes)
        .set(name("ProbeInterval").c_str(), how.probe_interval)
        .set(name("ProbeTimeout").c_str(), how.probe_timeout)
        .set(name("RetransmitMult").c_str(), how.retransmit_mult)
        .set(name("SuspicionMult").c_str(), how.suspicion_mult);
  };
  add_pool("LAN", c.gossip_lan);
  add_pool("WAN", c.gossip_wan);
}

// -- who may do what ---------------------------------------------------------

void add_access(settings& all, const agent_config& c) {
  for (auto* name :
       {"ACLAgentMasterToken", "ACLAgentToken", "ACLMasterToken",
        "ACLReplicationToken", "ACLToken", "EncryptKey", "KeyFile"})
    all.hide(name);
  auto& acl = c.acl;
  auto& tls = c.tls;
  all.set("ACLDatacenter", c.primary_datacenter)
      .set("ACLDefaultPolicy", acl.default_policy)
      .set("ACLDisabledTTL", span{}) // nobody keeps that answer
      .set("ACLDownPolicy", acl.down_policy)
      .set("ACLEnableKeyListPolicy", acl.enable_key_list_policy)
      .set("ACLEnableTokenPersistence", acl.enable_token_persistence)
      .set("ACLPolicyTTL", acl.policy_ttl)
      .set("ACLRoleTTL", acl.role_ttl)
      .set("ACLTokenReplication", acl.enable_token_replication)
      .set("ACLTokenTTL", acl.token_ttl)
      .set("ACLsEnabled", acl.enabled)
      .set("AutoEncryptAllowTLS", tls.auto_encrypt_allow_tls)
      .set("AutoEncryptDNSSAN", tls.auto_encrypt_dns_san)
      .set("AutoEncryptIPSAN", tls.auto_encrypt_ip_san)
      .set("AutoEncryptTLS", tls.auto_encrypt_tls)
      .set("CAFile", tls.ca_file)
      .set("CAPath", tls.ca_path)
      .set("CertFile", tls.cert_file)
      .set("DisableKeyringFile", c.encryption.disable_keyring_file)
      .set("EnableAgentTLSForChecks", tls.use_for_checks)
      .set("EncryptVerifyIncoming", c.encryption.verify_incoming)
      .set("EncryptVerifyOutgoing", c.encryption.verify_outgoing)
      .set("ServerName", tls.server_name)
      .set("TLSCipherSuites", tls.cipher_suites.empty()
                                  ? std::vector<std::string>{}
                                  : std::vector{tls.cipher_suites})
      .set("TLSMinVersion", tls.min_version)
      .set("TLSPreferServerCipherSuites", tls.prefer_server_cipher_suites)
      .set("VerifyIncoming", tls.verify_incoming)
      .set("VerifyIncomingHTTPS", tls.verify_incoming_https)
      .set("VerifyIncomingRPC", tls.verify_incoming_rpc)
      .set("VerifyOutgoing", tls.verify_outgoing)
      .set("VerifyServerHostname", tls.verify_server_hostname);
  settings automatic; // there is none: what is off is shown as off
  automatic.set("Authorizer", settings().set("Enabled", false))
      .set("Enabled", false)
      .hide("IntroToken");
  all.set("AutoConfig", automatic);
}

// -- how it serves -----------------------------------------------------------

void add_dns(settings& all, const agent_config& c) {
  auto& dns = c.dns;
  settings soa;
  soa.set("Expire", dns.soa.expire)
      .set("Minttl", dns.soa.min_ttl)
      .set("Refresh", dns.soa.refresh)
      .set("Retry", dns.soa.retry);
  all.set("DNSARecordLimit", dns.a_record_limit)
      .set("DNSAllowStale", c.dns.allow_stale)
      .set("DNSAltDomain", c.alt_domain)
      .set("DNSCacheMaxAge", c.dns.cache_max_age)
      .set("DNSDisableCompression", dns.disable_compression)
      .set("DNSDomain", c.domain)
      .set("DNSEnableTruncate", dns.enable_truncate)
      .set("DNSMaxStale", c.dns.max_stale)
      .set("DNSNodeMetaTXT", dns.node_meta_txt)
      .set("DNSNodeTTL", dns.node_ttl)
      .set("DNSOnlyPassing", dns.only_passing)
      .set("DNSRecursorTimeout", dns.recursor_timeout)
      .set("DNSRecursors", c.recursors)
      .set("DNSSOA", soa)
      .set("DNSServiceTTL", dns.service_ttl)
      .set("DNSUDPAnswerLimit", dns.udp_answer_limit)
      .set("DNSUseCache", c.dns.use_cache);
}

void add_serving(settings& all, const agent_config& c) {
  auto& limits = c.limits;
  all.set("AllowWriteHTTPFrom", c.http.allow_write_from)
      .set("Cache",
           settings().set("EntryFetchRate", std::numeric_limits<double>::max()))
      .set("DefaultQueryTime", c.default_query_time)
      .set("DisableAnonymousSignature", true) // we never call home
      .set("DisableHTTPUnprintableCharFilter",
           c.disable_http_unprintable_char_filter)
      .set("DisableRemoteExec", c.disable_remote_exec)
      .set("DisableUpdateCheck", true)
      .set("DiscoveryMaxStale", c.discovery_max_stale)
      .set("EnableDebug", c.enable_debug)
      .set("EnableUI", c.ui)
      .set("HTTPBlockEndpoints", c.http.block_endpoints)
      .set("HTTPMaxConnsPerClient", limits.http_max_conns_per_client)
      .set("HTTPResponseHeaders", c.http.response_headers)
      .set("HTTPSHandshakeTimeout", limits.https_handshake_timeout)
      .set("HTTPUseCache", c.http.use_cache)
      .set("KVMaxValueSize", limits.kv_max_value_size)
      .set("LeaveDrainTime", c.performance.leave_drain_time)
      .set("MaxQueryTime", c.max_query_time)
      .set("RPCHandshakeTimeout", limits.rpc_handshake_timeout)
      .set("RPCHoldTimeout", c.performance.rpc_hold_timeout)
      .set("RPCMaxBurst", limits.rpc_max_burst)
      .set("RPCMaxConnsPerClient", limits.rpc_max_conns_per_client)
      .set("RPCProtocol", 2)
      .set("RPCRateLimit", limits.rpc_rate)
      .set("SessionTTLMin", c.session_ttl_min)
      .set("TxnMaxReqLen", limits.txn_max_req_len)
      .set("UIContentPath", c.ui_content_path)
      .set("UIDir", c.ui_dir);
}

void add_reporting(settings& all, const agent_config& c) {
  auto& log = c.log;
  settings logging;
  logging.set("EnableSyslog", log.syslog)
      .set("LogFilePath", log.file)
      .set("LogJSON", log.json)
      .set("LogLevel", log.level)
      .set("LogRotateBytes", log.rotate_bytes)
      .set("LogRotateDuration", log.rotate_duration)
      .set("LogRotateMaxFiles", log.rotate_max_files)
      .set("SyslogFacility", log.syslog_facility);
  auto& sent = c.telemetry;
  settings telemetry;
  telemetry.set("AllowedPrefixes", sent.allowed_prefixes)
      .set("BlockedPrefixes", sent.blocked_prefixes)
      .set("Disable", false)
      .set("DisableHostname", sent.disable_hostname)
      .set("DogstatsdAddr", sent.dogstatsd_address)
      .set("DogstatsdTags", sent.dogstatsd_tags)
      .set("FilterDefault", sent.filter_default)
      .set("MetricsPrefix", sent.metrics_prefix)
      .set("PrometheusRetentionTime", sent.prometheus_retention_time)
      .set("StatsdAddr", sent.statsd_address)
      .set("StatsiteAddr", sent.statsite_address);
  all.set("Logging", logging).set("Telemetry", telemetry);
}

// -- the cluster's machinery -------------------------------------------------

void add_cluster(settings& all, const agent_config& c) {
  auto& pilot = c.autopilot;
  auto election = election_timeout_of(c);
  all.set("AutopilotCleanupDeadServers", pilot.cleanup_dead_servers)
      .set("AutopilotDisableUpgradeMigration", pilot.disable_upgrade_migration)
      .set("AutopilotLastContactThreshold", pilot.last_contact_threshold)
      .set("AutopilotMaxTrailingLogs", pilot.max_trailing_logs)
      .set("AutopilotMinQuorum", pilot.min_quorum)
      .set("AutopilotRedundancyZoneTag", pilot.redundancy_zone_tag)
      .set("AutopilotServerStabilizationTime", pilot.server_stabilization_time)
      .set("AutopilotUpgradeVersionTag", pilot.upgrade_version_tag)
      .set("ConsulCoordinateUpdateBatchSize", model::coordinate_batch_max)
      .set("ConsulCoordinateUpdateMaxBatches",
           coordinates_waiting_max / model::coordinate_batch_max)
      .set("ConsulCoordinateUpdatePeriod", coordinate_period_of(c.dev_mode))
      .set("ConsulRaftElectionTimeout", election)
      .set("ConsulRaftHeartbeatTimeout", heartbeat_of(c))
      .set("ConsulRaftLeaderLeaseTimeout",
           election - election / raft::lease_margin_divisor)
      .set("ConsulServerHealthInterval", health_interval)
      .set("DisableCoordinates", c.disable_coordinates)
      .set("RaftProtocol", 3)
      .set("RaftSnapshotInterval", c.raft_snapshot_interval)
      .set("RaftSnapshotThreshold", c.raft_snapshot_threshold)
      .set("RaftTrailingLogs", c.raft_trailing_logs)
      .set("SyncCoordinateIntervalMin", coordinate_interval)
      .set("SyncCoordinateRateTarget", coordinates_per_second);
}

void add_mesh(settings& all, const agent_config& c) {
  all.set("ConfigEntryBootstrap", without_secrets(c.config_entries))
      .set("ConnectCAConfig", without_secrets(c.connect.ca_config_json))
      .set("ConnectCAProvider", c.connect.ca_provider)
      .set("ConnectEnabled", c.connect.enabled)
      .set("ConnectMeshGatewayWANFederationEnabled",
           c.connect.enable_mesh_gateway_wan_federation)
      .set("ConnectSidecarMaxPort", c.ports.sidecar_max)
      .set("ConnectSidecarMinPort", c.ports.sidecar_min)
      .set("ConnectTestCALeafRootChangeSpread", span{}) // only for tests
      .set("EnableCentralServiceConfig", c.central_service_config);
}

// -- what the files define ---------------------------------------------------

raw_json packed(const model::check_definition& one) {
  settings out;
  out.set("AliasNode", one.alias_node)
      .set("AliasService", one.alias_service)
      .set("DeregisterCriticalServiceAfter", one.deregister_after)
      .set("DockerContainerID", one.docker_container_id)
      .set("FailuresBeforeCritical", one.failures_before_critical)
      .set("GRPC", one.grpc)
      .set("GRPCUseTLS", one.grpc_use_tls)
      .set("HTTP", one.http)
      .set("ID", one.id)
      .set("Interval", one.interval)
      .set("Method", one.method)
      .set("Name", one.name)
      .set("Notes", one.notes)
      .set("OutputMaxSize", one.output_max_size)
      .set("ScriptArgs", one.args)
      .set("ServiceID", one.service_id)
      .set("Shell", one.shell)
      .set("Status", one.status)
      .set("SuccessBeforePassing", one.success_before_passing)
      .set("TCP", one.tcp)
      .set("TLSSkipVerify", one.tls_skip_verify)
      .set("TTL", one.ttl)
      .set("Timeout", one.timeout)
      .hide("Token");
  return out.packed();
}

std::vector<raw_json> packed(const std::vector<model::check_definition>& all) {
  std::vector<raw_json> out;
  for (auto& one : all)
    out.push_back(packed(one));
  return out;
}

raw_json packed(const model::service_definition& one) {
  auto& service = one.service;
  settings weights;
  weights.set("Passing", service.weights.passing)
      .set("Warning", service.weights.warning);
  settings out;
  out.set("Address", service.address)
      .set("Checks", packed(one.checks))
      .set("EnableTagOverride", service.enable_tag_override)
      .set("ID", service.id)
      .set("Kind", service.kind)
      .set("Meta", service.meta.value_or(model::string_map{}))
      .set("Name", service.name)
      .set("Port", service.port)
      .set("Tags", service.tags)
      .hide("Token")
      .set("Weights", weights);
  return out.packed();
}

void add_definitions(settings& all, const agent_config& c) {
  std::vector<raw_json> services;
  for (auto& one : c.services)
    services.push_back(packed(one));
  auto& checks = c.checks_policy;
  all.set("AEInterval", sync_interval)
      .set("CheckDeregisterIntervalMin", health::deregister_after_min)
      .set("CheckOutputMaxSize", checks.output_max_size)
      .set("CheckReapInterval", span{}) // each check has its own timer
      .set("CheckUpdateInterval", checks.update_interval)
      .set("Checks", packed(c.checks))
      .set("DiscardCheckOutput", checks.discard_output)
      .set("EnableLocalScriptChecks", checks.enable_local_scripts)
      .set("EnableRemoteScriptChecks", checks.enable_scripts)
      .set("Services", services)
      .set("Watches", without_secrets(c.watches));
}

} // namespace

void write_debug_config(http::json_writer& json, const agent_facts& facts) {
  auto& c = facts.config;
  settings all;
  add_identity(all, facts);
  add_addresses(all, c);
  add_joining(all, c);
  add_access(all, c);
  add_dns(all, c);
  add_serving(all, c);
  add_reporting(all, c);
  add_cluster(all, c);
  add_mesh(all, c);
  add_definitions(all, c);
  all.write_to(json);
}

} // namespace praetor::actors
