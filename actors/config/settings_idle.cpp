// Keys that Consul's users have in their files and that nothing acts on here.
// Whoever sets one to something else than what happens anyway is warned.

#include "actors/config/setting_rows.hpp"

namespace praetor::actors {
namespace {

constexpr const char* enterprise = "it is a Consul Enterprise setting";
constexpr const char* tcp_decides = "disconnected proxies are detected by TCP";
constexpr const char* no_circonus = "Circonus is not supported";
constexpr const char* built_in = "Consul ignores it too";
constexpr const char* no_metrics_page = "the web UI does not show metrics";
void read_protocol(const setting& self, section_reader& in,
                   config_draft& into) {
  int version = 0;
  in.integer(self.name(), version);
  // The versions that Consul 1.8 speaks; files name them without a reason.
  if (version != 0 && version != 2 && version != 3)
    into.idle_keys.insert(&self);
}

void read_segments(const setting& self, section_reader& in,
                   config_draft& into) {
  in.sections(self.name(), [&](section_reader& inner) {
    auto& name = into.segments.emplace_back();
    inner.text("name", name);
    inner.unused_text({"bind", "advertise"});
    inner.unused_integer({"port"});
    inner.unused_flag({"rpc_listener"});
  });
}

void read_providers(const setting& self, section_reader& in,
                    config_draft& into) {
  in.sections(self.name(), [&](section_reader& provider) {
    provider.unused_text({"accessor_id", "secret_id"});
    into.idle_keys.insert(&self);
  });
}

constexpr setting without_effect(setting made) {
  made.has_effect = false;
  return made;
}

// Consul takes a boolean, and released versions of praetor took a string.
constexpr setting prefer_namespace_row() {
  auto row = IDLE("dns_config.prefer_namespace", false, enterprise);
  row.read = [](const setting& self, section_reader& in, config_draft& into) {
    if (auto* value = in.anything(self.name()); value && *value != false)
      into.idle_keys.insert(&self);
  };
  return row;
}

constexpr setting idle_table[] = {
    without_effect(rows::special(
        "protocol", "integer",
        "there is only one version of the gossip protocol", read_protocol)),
    without_effect(rows::special(
        "raft_protocol", "integer",
        "there is only one version of the Raft protocol", read_protocol)),
    IDLE("disable_update_check", true, "praetor never checks for updates"),
    IDLE("disable_anonymous_signature", true,
         "praetor never checks for updates"),
    IDLE("acl_enforce_version_8", true,
         "ACLs are always enforced on all resources"),
    IDLE("license_path", std::string(), "no license key is required"),
    IDLE("partition", std::string(), enterprise),
    IDLE("use_streaming_backend", true,
         "blocking queries have no separate streaming backend"),
    IDLE("rpc.enable_streaming", true,
         "blocking queries have no separate streaming backend"),
    IDLE("experiments", std::vector<std::string>(),
         "there are no experimental features"),
    IDLE("log_sublevels", model::string_map(),
         "log_level applies to all subsystems"),
    rows::idle_section("cloud", "HashiCorp Cloud Platform is not supported"),
    rows::idle_section("consul", built_in),
    IDLE("peering.test_allow_peer_registrations", false,
         "imported services are always read-only"),
    rows::idle_section("raft_logstore", "there is only one Raft log store"),
    rows::idle_section("raft_boltdb", "the Raft log is not stored in BoltDB"),
    IDLE("raft_prevote_disabled", false, "elections always use pre-vote"),
    IDLE("audit.rpc_enabled", false, enterprise),
    IDLE("license_poll_base_time", std::string(), enterprise),
    IDLE("license_poll_max_time", std::string(), enterprise),
    IDLE("license_update_base_time", std::string(), enterprise),
    IDLE("license_update_max_time", std::string(), enterprise),
    rows::idle_section("reporting", enterprise),
    rows::idle_section(
        "snapshot_agent",
        "set snapshot.path or run `praetor snapshot agent` instead"),
    rows::idle_section("xds", "xDS updates are not rate limited"),
    rows::special("segments", "list of objects",
                  "Network segments are not supported. The agent does not "
                  "start if this is set.",
                  read_segments),

    IDLE_MEMBER("ports.proxy_min_port", config.ports.proxy_min,
                "Consul has removed managed proxies"),
    IDLE_MEMBER("ports.proxy_max_port", config.ports.proxy_max,
                "Consul has removed managed proxies"),
    IDLE("performance.grpc_keepalive_interval", span{}, tcp_decides),
    IDLE("performance.grpc_keepalive_timeout", span{}, tcp_decides),

    prefer_namespace_row(),

    IDLE("acl.disabled_ttl", span(std::chrono::seconds(120)), built_in),
    IDLE("acl_disabled_ttl", std::string(), built_in),
    IDLE("acl.msp_disable_bootstrap", false, enterprise),
    without_effect(rows::special("acl.tokens.managed_service_provider",
                                 "list of objects", enterprise,
                                 read_providers)),
    IDLE("tls.grpc.use_auto_cert", true,
         "an agent without cert_file always uses its auto_encrypt certificate"),
    IDLE("tls.https.verify_outgoing", false,
         "set tls.defaults.verify_outgoing instead"),
    IDLE("connect.test_ca_leaf_root_change_spread", std::string(), built_in),

    IDLE_MEMBER("cache.entry_fetch_rate", cache_entry_fetch_rate,
                "the agent cache has no fetch rate limit"),
    IDLE_MEMBER("cache.entry_fetch_max_burst", cache_entry_fetch_max_burst,
                "the agent cache has no fetch rate limit"),
    IDLE("ui_config.metrics_provider", std::string(), no_metrics_page),
    IDLE("ui_config.metrics_provider_files", std::vector<std::string>(),
         no_metrics_page),
    IDLE("ui_config.metrics_provider_options_json", std::string(),
         no_metrics_page),
    rows::idle_section("ui_config.metrics_proxy", no_metrics_page),
    rows::idle_section("ui_config.dashboard_url_templates", no_metrics_page),
    IDLE("telemetry.disable_per_tenancy_usage_metrics", true,
         "there are no metrics per namespace or partition"),
    IDLE("telemetry.retry_failed_connection", true,
         "failed connections to metrics sinks are always retried"),
    IDLE("telemetry.circonus_api_app", std::string(), no_circonus),
    IDLE("telemetry.circonus_api_token", std::string(), no_circonus),
    IDLE("telemetry.circonus_api_url", std::string(), no_circonus),
    IDLE("telemetry.circonus_broker_id", std::string(), no_circonus),
    IDLE("telemetry.circonus_broker_select_tag", std::string(), no_circonus),
    IDLE("telemetry.circonus_check_display_name", std::string(), no_circonus),
    IDLE("telemetry.circonus_check_force_metric_activation", std::string(),
         no_circonus),
    IDLE("telemetry.circonus_check_id", std::string(), no_circonus),
    IDLE("telemetry.circonus_check_instance_id", std::string(), no_circonus),
    IDLE("telemetry.circonus_check_search_tag", std::string(), no_circonus),
    IDLE("telemetry.circonus_check_tags", std::string(), no_circonus),
    IDLE("telemetry.circonus_submission_interval", std::string(), no_circonus),
    IDLE("telemetry.circonus_submission_url", std::string(), no_circonus),

    IDLE("ae_interval", std::string(), built_in),
    IDLE("sync_coordinate_interval_min", std::string(), built_in),
    IDLE("sync_coordinate_rate_target", 0.0, built_in),
    IDLE("revision", std::string(), built_in),
    IDLE("version", std::string(), built_in),
    IDLE("version_prerelease", std::string(), built_in),
    IDLE("version_metadata", std::string(), built_in),
    IDLE("build_date", std::string(), built_in),
    IDLE("check_reap_interval", std::string(), built_in),
    IDLE("check_deregister_interval_min", std::string(), built_in),
    IDLE("segment_limit", 0, built_in),
    IDLE("segment_name_limit", 0, built_in),
};

} // namespace

std::span<const setting> idle_settings() {
  return idle_table;
}

} // namespace praetor::actors
