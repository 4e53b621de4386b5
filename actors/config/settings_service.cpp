// How a node serves: its log, HTTP, DNS, checks, metrics and the web page.

#include "actors/config/definitions.hpp"
#include "actors/config/setting_rows.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

void read_bootstrap_entries(const setting& self, section_reader& in,
                            config_draft& into) {
  for (auto one : in.any_objects(self.name()))
    into.config.config_entries.push_back(
        boost::json::serialize(http::without_single_lists(*one)));
}

/// "services" has a list of what "service" has one of.
void read_each(const setting& self, section_reader& in,
               const section_reader::section_function& read) {
  if (self.name().ends_with('s'))
    in.sections(self.name(), read);
  else
    in.section(self.name(), read);
}

void read_services(const setting& self, section_reader& in,
                   config_draft& into) {
  read_each(self, in, [&](section_reader& inner) {
    model::service_definition definition;
    read_service(inner, definition);
    if (into.config.services.size() < definitions_max)
      into.config.services.push_back(std::move(definition));
  });
}

void read_checks(const setting& self, section_reader& in, config_draft& into) {
  read_each(self, in, [&](section_reader& inner) {
    model::check_definition definition;
    read_check(inner, definition);
    if (into.config.checks.size() < definitions_max)
      into.config.checks.push_back(std::move(definition));
  });
}

void read_watches(const setting& self, section_reader& in, config_draft& into) {
  for (auto one : in.any_objects(self.name()))
    if (into.config.watches.size() < definitions_max)
      into.config.watches.push_back(
          boost::json::serialize(http::without_single_blocks(*one)));
}

/// A sink that several files name has the fields of all of them.
void read_audit_sinks(const setting& self, section_reader& in,
                      config_draft& into) {
  in.labelled_sections(
      self.name(), [&](std::string_view name, section_reader& inner) {
        auto& all = into.config.audit.sinks;
        auto found = std::find_if(all.begin(), all.end(),
                                  [&](auto& one) { return one.name == name; });
        auto& one = found == all.end() ? all.emplace_back() : *found;
        one.name = name;
        inner.text("type", one.type);
        inner.text("format", one.format);
        inner.text("path", one.path);
        inner.text("delivery_guarantee", one.guarantee);
        inner.text("mode", one.mode);
        inner.integer("rotate_bytes", one.rotate_bytes);
        inner.duration("rotate_duration", one.rotate_duration);
        inner.integer("rotate_max_files", one.rotate_max_files);
      });
}

/// What files define beside settings; a reload follows every change.
constexpr setting
defined(std::string_view key, std::string_view type, std::string_view about,
        void (*read)(const setting&, section_reader&, config_draft&)) {
  auto made = rows::special(key, type, about, read);
  made.is_reloadable = true;
  return made;
}

constexpr setting service_table[] = {
    defined("services", "list of objects",
            "Services to register with this agent. The fields are those of the "
            "HTTP API, in snake_case.",
            read_services),
    defined("service", "object",
            "A single service to register, with the same fields as an element "
            "of services.",
            read_services),
    defined("checks", "list of objects",
            "Health checks to register with this agent. A check belongs to the "
            "node unless it sets service_id.",
            read_checks),
    defined("check", "object",
            "A single health check to register, with the same fields as an "
            "element of checks.",
            read_checks),
    rows::secret_except(
        "datacenter filter handler_type http_handler_config.method "
        "http_handler_config.timeout name prefix service service_id state tag "
        "type",
        defined(
            "watches", "list of objects",
            "Watches, each of which runs a program or calls an HTTP endpoint "
            "when the watched data changes.",
            read_watches)),

    RELOADED("log_level", config.log.level,
             "Minimum level of the messages to log: TRACE, DEBUG, INFO, WARN "
             "or ERR."),
    FIXED("log_json", config.log.json, "Writes log messages as JSON objects."),
    FIXED("log_file", config.log.file,
          "File to write the log to, in addition to standard output. For a "
          "directory, the file is named consul.log."),
    FIXED("log_rotate_bytes", config.log.rotate_bytes,
          "Size in bytes at which the log file is rotated. 0 means no limit."),
    FIXED("log_rotate_duration", config.log.rotate_duration,
          "Age at which the log file is rotated."),
    FIXED("log_rotate_max_files", config.log.rotate_max_files,
          "Number of rotated log files to retain. 0 retains all of them, and "
          "-1 retains none."),
    FIXED("enable_syslog", config.log.syslog, "Also sends the log to syslog."),
    FIXED("syslog_facility", config.log.syslog_facility,
          "Syslog facility to use if enable_syslog is set."),

    FIXED("audit.enabled", config.audit.enabled,
          "Enables the audit log, which records every write, denied request "
          "and login."),
    rows::special("audit.sink", "map of objects",
                  "Audit log files, by name. Each has path, mode, "
                  "rotate_bytes, rotate_duration, rotate_max_files and "
                  "delivery_guarantee: \"best-effort\", or \"enforced\" to "
                  "reject requests that cannot be logged.",
                  read_audit_sinks),

    FIXED("default_query_time", config.default_query_time,
          "Time for which a blocking query waits if it has no wait parameter."),
    FIXED("max_query_time", config.max_query_time,
          "Maximum time for which a blocking query waits."),
    FIXED("discovery_max_stale", config.discovery_max_stale,
          "If greater than 0s, catalog and health queries that specify no "
          "consistency mode are stale reads, which any server can serve."),
    FIXED("disable_http_unprintable_char_filter",
          config.disable_http_unprintable_char_filter,
          "Accepts non-printable characters in all URL paths, not only in the "
          "names of records."),
    FIXED("session_ttl_min", config.session_ttl_min,
          "Minimum TTL of a session. Only the value on the servers applies. 0s "
          "means 10s."),
    RELOADED("enable_debug", config.enable_debug,
             "Serves the profiling endpoints under /debug/ even if ACLs are "
             "disabled."),
    FIXED("http_config.block_endpoints", config.http.block_endpoints,
          "URL path prefixes for which the agent returns 403."),
    FIXED("http_config.allow_write_http_from", config.http.allow_write_from,
          "Networks (CIDR) from which the agent accepts HTTP write requests. "
          "If empty, all are allowed."),
    FIXED(
        "http_config.allowed_hosts", config.http.allowed_hosts,
        "Hostnames accepted in the Host header, in addition to IP addresses "
        "and the agent's DNS domain. If empty, all are accepted, except that a "
        "loopback listener without default-deny ACLs refuses foreign names "
        "with its own port."),
    FIXED("http_config.response_headers", config.http.response_headers,
          "Headers added to every HTTP response."),
    FIXED("http_config.max_header_bytes", config.http.max_header_bytes,
          "Maximum size of the request line and headers, in bytes, with a "
          "tolerance of 4 KiB. 0 means 1 MiB."),
    FIXED("http_config.read_timeout", config.http.timeouts.read,
          "Time within which a client must send a whole request. 0s means 1m."),
    FIXED("http_config.read_header_timeout", config.http.timeouts.read_header,
          "Time within which a client must send the headers of a request. 0s "
          "means http_config.read_timeout."),
    FIXED("http_config.write_timeout", config.http.timeouts.write,
          "Time after which a client that reads nothing of its response is "
          "disconnected. It does not limit blocking queries. 0s means 1m."),
    FIXED("http_config.idle_timeout", config.http.timeouts.idle,
          "Time after which an idle HTTP connection is closed. 0s means no "
          "limit."),
    FIXED("peering.enabled", config.peering_enabled,
          "If false, this server neither creates cluster peerings nor connects "
          "to peers."),
    FIXED("disable_kv_key_validation", config.disable_kv_key_validation,
          "If false, /v1/kv rejects keys that begin or end with a space or "
          "have a \"..\" segment."),
    FIXED("http_config.use_cache", config.http.use_cache,
          "Serves requests with the ?cached parameter from the agent's cache."),
    RELOADED(
        "limits.grpc_max_conns_per_client",
        config.limits.grpc_max_conns_per_client,
        "Maximum number of gRPC connections from one IP address. 0 means no "
        "limit."),
    RELOADED(
        "limits.http_max_conns_per_client",
        config.limits.http_max_conns_per_client,
        "Maximum number of HTTP connections from one IP address. Unless it is "
        "set, only open files and memory limit the agent's own host."),
    RELOADED("limits.client_memory_mb", config.limits.client_memory_mb,
             "MiB of memory that all clients together may occupy with "
             "connections, streams, probes and registrations. 0 means a "
             "quarter of the memory that the agent can use."),
    RELOADED("limits.memory_per_client_mb", config.limits.memory_per_client_mb,
             "MiB of memory that one token or address may occupy with streams, "
             "and as much with registrations. Its large requests and responses "
             "may have twice as much, and its probes half."),
    FIXED("limits.https_handshake_timeout",
          config.limits.https_handshake_timeout,
          "Time within which an HTTPS client must complete the TLS handshake."),
    RELOADED("limits.rpc_rate", config.limits.rpc_rate,
             "Maximum number of RPC requests per second that a client agent "
             "sends to the servers. A negative value means no limit."),
    RELOADED("limits.rpc_max_burst", config.limits.rpc_max_burst,
             "Number of RPC requests that a client agent may send in a burst "
             "if limits.rpc_rate is set."),
    RELOADED(
        "limits.rpc_max_conns_per_client",
        config.limits.rpc_max_conns_per_client,
        "Maximum number of RPC connections that a server accepts from one IP "
        "address. 0 means no limit."),
    RELOADED("limits.rpc_client_timeout", config.limits.rpc_client_timeout,
             "Time for which a client agent waits for a server's response, "
             "except to blocking queries and snapshots. 0s means no limit."),
    RELOADED("limits.request_limits.mode", config.limits.request_limits.mode,
             "What a server does with requests above its rate limits: "
             "\"disabled\", \"permissive\" (count them in a metric) or "
             "\"enforcing\" (also reject them)."),
    RELOADED("limits.request_limits.read_rate",
             config.limits.request_limits.read_rate,
             "Number of reads per second that a server accepts. A negative "
             "value means no limit."),
    RELOADED("limits.request_limits.write_rate",
             config.limits.request_limits.write_rate,
             "Number of writes per second that a server accepts. A negative "
             "value means no limit."),
    FIXED("limits.rpc_handshake_timeout", config.limits.rpc_handshake_timeout,
          "Time within which a connecting agent must complete the RPC "
          "handshake."),
    FIXED("limits.kv_max_value_size", config.limits.kv_max_value_size,
          "Maximum size of a KV value, in bytes."),
    FIXED("limits.storage_quota_bytes", config.limits.storage_quota_bytes,
          "Maximum memory of a server's stored data, in bytes. 0 derives it "
          "from the memory limit."),
    FIXED("limits.txn_max_req_len", config.limits.txn_max_req_len,
          "Maximum size of a transaction request, in bytes."),
    FIXED("unix_sockets.user", config.unix_sockets.user,
          "Owner of the Unix socket files, as a name or ID."),
    FIXED("unix_sockets.group", config.unix_sockets.group,
          "Group of the Unix socket files, as a name or ID."),
    FIXED("unix_sockets.mode", config.unix_sockets.mode,
          "Permissions of the Unix socket files, in octal."),
    FIXED("ui", config.ui, "Deprecated alias of ui_config.enabled."),
    FIXED("ui_dir", config.ui_dir, "Deprecated alias of ui_config.dir."),
    FIXED("ui_content_path", config.ui_content_path,
          "Deprecated alias of ui_config.content_path."),
    FIXED("ui_config.enabled", config.ui, "Serves the built-in web UI."),
    FIXED(
        "ui_config.dir", config.ui_dir,
        "Directory with a custom web UI to serve instead of the built-in one."),
    FIXED("ui_config.content_path", config.ui_content_path,
          "URL path at which the web UI is served."),

    RELOADED("recursors", config.recursors,
             "Upstream DNS servers for queries outside the agent's domain."),
    RELOADED("dns_config.allow_stale", config.dns.allow_stale,
             "Lets any server answer DNS queries from its local state, without "
             "contacting the leader."),
    RELOADED("dns_config.max_stale", config.dns.max_stale,
             "Maximum time since a server's last contact with the leader for "
             "it to give stale DNS answers."),
    RELOADED("dns_config.use_cache", config.dns.use_cache,
             "Unset, a client agent answers frequent DNS queries itself while "
             "its copy is current. If true, it also answers rare ones, and "
             "uses its copy after any failure. If false, it asks a server for "
             "each one."),
    RELOADED("dns_config.cache_max_age", config.dns.cache_max_age,
             "Maximum age of a cached DNS answer. 0s means no limit."),
    RELOADED(
        "dns_config.a_record_limit", config.dns.a_record_limit,
        "Maximum number of A or AAAA records in an answer. 0 means no limit."),
    RELOADED("dns_config.disable_compression", config.dns.disable_compression,
             "Disables name compression in DNS responses."),
    RELOADED("dns_config.enable_truncate", config.dns.enable_truncate,
             "Sets the truncated (TC) flag on UDP responses that omit records, "
             "so that clients retry over TCP."),
    RELOADED(
        "dns_config.multiple_tags", config.dns.multiple_tags,
        "Lets a service lookup name several tags, as in "
        "primary.eu.db.service.consul. An instance must have all of them."),
    RELOADED("dns_config.weighted_order", config.dns.weighted_order,
             "Puts each instance first in A and AAAA answers in proportion to "
             "its weight."),
    RELOADED("dns_config.node_ttl", config.dns.node_ttl,
             "TTL of the records in node lookups."),
    RELOADED("dns_config.only_passing", config.dns.only_passing,
             "Omits service instances whose health is warning, in addition to "
             "critical ones."),
    RELOADED("dns_config.recursor_strategy", config.dns.recursor_strategy,
             "Order in which the recursors are tried: \"sequential\" or "
             "\"random\"."),
    RELOADED("dns_config.recursor_timeout", config.dns.recursor_timeout,
             "Time to wait for a response from an upstream DNS server."),
    RELOADED("dns_config.service_ttl", config.dns.service_ttl,
             "TTL of the records in service lookups, by service name or "
             "\"prefix*\"."),
    RELOADED("dns_config.udp_answer_limit", config.dns.udp_answer_limit,
             "Maximum number of service instances in a UDP response."),
    RELOADED("dns_config.enable_additional_node_meta_txt",
             config.dns.node_meta_txt,
             "Adds node metadata to DNS responses as TXT records."),
    RELOADED("dns_config.soa.refresh", config.dns.soa.refresh,
             "Refresh interval of the SOA record, in seconds."),
    RELOADED("dns_config.soa.retry", config.dns.soa.retry,
             "Retry interval of the SOA record, in seconds."),
    RELOADED("dns_config.soa.expire", config.dns.soa.expire,
             "Expiry time of the SOA record, in seconds."),
    RELOADED("dns_config.soa.min_ttl", config.dns.soa.min_ttl,
             "Minimum TTL of the SOA record, in seconds. Resolvers cache "
             "negative answers for this long."),

    FIXED(
        "enable_script_checks", config.checks_policy.enable_scripts,
        "Allows script checks, including those registered through the HTTP "
        "API. Without ACLs, any API client can then run programs on the host."),
    FIXED("enable_local_script_checks",
          config.checks_policy.enable_local_scripts,
          "Allows script checks that are defined in configuration files."),
    FIXED("check_status_max_age", config.checks_policy.status_max_age,
          "Longest downtime of the agent after which its checks keep their "
          "status in the catalog until they have a new result. With 0, they "
          "are critical after every restart."),
    FIXED("check_update_interval", config.checks_policy.update_interval,
          "Delay before a check's new output is synced to the servers if its "
          "status has not changed."),
    RELOADED("discard_check_output", config.checks_policy.discard_output,
             "Discards the output of health checks instead of storing it."),
    FIXED("check_output_max_size", config.checks_policy.output_max_size,
          "Maximum size of the stored output of a health check, in bytes."),
    FIXED("check_redirect_other_hosts",
          config.checks_policy.redirect_other_hosts,
          "Lets HTTP checks follow redirects to other hosts or ports."),
    FIXED("check_allowed_cidrs", config.checks_policy.allowed_cidrs,
          "Networks (CIDR) that health checks may connect to. If empty, all "
          "are allowed."),
    FIXED("check_early_probes", config.checks_policy.early_probes,
          "Probes a check at once when it is registered, and when its listener "
          "on this host appears or disappears."),
    FIXED("check_flap_limit", config.checks_policy.flap_limit,
          "Maximum number of status changes that a check reports within "
          "check_flap_window. 0 means no limit."),
    FIXED("check_flap_window", config.checks_policy.flap_window,
          "Period over which the status changes of a check are counted for "
          "check_flap_limit."),
    RELOADED("docker.register", config.docker.registers,
             "Registers the containers that have a SERVICE_NAME label or "
             "variable, from the engine at DOCKER_HOST or "
             "/var/run/docker.sock."),
    RELOADED("docker.use_container_address",
             config.docker.use_container_address,
             "Registers a container's own address and exposed ports instead of "
             "its published ports."),
    RELOADED_SECRET("docker.token", config.docker.token,
                    "Token used to register containers. Defaults to "
                    "acl.tokens.default."),
    FIXED("external_checks.enabled", config.checks_policy.runs_external,
          "Runs a share of the HTTP, TCP and gRPC checks that the catalog has "
          "for nodes with the metadata external-node=true."),
    RELOADED_SECRET(
        "external_checks.token", config.checks_policy.external_token,
        "Token used for external checks. The agent runs those that the token "
        "can read and update. Defaults to acl.tokens.agent."),
    FIXED(
        "disable_coordinates", config.disable_coordinates,
        "Stops the agent from sending its network coordinates to the servers, "
        "and disables its /v1/coordinate endpoints."),
    FIXED("disable_remote_exec", config.disable_remote_exec,
          "Ignores the commands that `praetor exec` sends."),
    FIXED("enable_central_service_config", config.central_service_config,
          "Merges the service-defaults and proxy-defaults configuration "
          "entries into proxy registrations."),
    rows::secret_except(
        "Config.protocol Kind Name Protocol",
        defined("config_entries.bootstrap", "list of objects",
                "Configuration entries that a server creates after a leader "
                "election and on reload, unless they exist.",
                read_bootstrap_entries)),

    FIXED("telemetry.disable_compat_1.9", config.telemetry.disable_compat_1_9,
          "Omits the timers consul.http.*, which consul.api.http replaces."),
    FIXED("telemetry.enable_host_metrics", config.telemetry.enable_host_metrics,
          "Reports the host's CPU, memory and disk usage as consul.host.*."),
    FIXED("telemetry.disable_hostname", config.telemetry.disable_hostname,
          "Omits the hostname from the names of gauges."),
    FIXED("telemetry.dogstatsd_addr", config.telemetry.dogstatsd_address,
          "Address of a DogStatsD server to send metrics to: host:port or "
          "unix:///path."),
    FIXED("telemetry.dogstatsd_tags", config.telemetry.dogstatsd_tags,
          "Tags added to all metrics that are sent to DogStatsD."),
    FIXED("telemetry.filter_default", config.telemetry.filter_default,
          "Reports the metrics that match no rule in telemetry.prefix_filter."),
    RELOADED("telemetry.prefix_filter", prefix_filter,
             "Metric name prefixes to allow (\"+consul.raft\") or block "
             "(\"-consul.http\"). The longest match applies."),
    FIXED("telemetry.metrics_prefix", config.telemetry.metrics_prefix,
          "Prefix of all metric names."),
    FIXED("telemetry.prometheus_retention_time",
          config.telemetry.prometheus_retention_time,
          "If greater than 0s, enables the Prometheus format of "
          "/v1/agent/metrics."),
    FIXED("telemetry.otlp_endpoint", config.telemetry.otlp_endpoint,
          "URL of an OpenTelemetry collector, such as http://127.0.0.1:4318, "
          "to which traces of slow requests are sent by OTLP/HTTP. If empty, "
          "tracing is disabled."),
    SECRET("telemetry.otlp_headers", config.telemetry.otlp_headers,
           "HTTP headers sent to the OpenTelemetry collector."),
    FIXED("telemetry.otlp_service_name", config.telemetry.otlp_service_name,
          "Service name in exported traces."),
    FIXED("telemetry.trace_slower_than", config.telemetry.trace_slower_than,
          "Minimum duration of a request for it to be traced. 0s traces all "
          "requests."),
    FIXED("telemetry.statsd_address", config.telemetry.statsd_address,
          "Address of a statsd server to send metrics to."),
    FIXED("telemetry.statsite_address", config.telemetry.statsite_address,
          "Address of a statsite server to send metrics to."),
};

} // namespace

std::span<const setting> service_settings() {
  return service_table;
}

} // namespace praetor::actors
