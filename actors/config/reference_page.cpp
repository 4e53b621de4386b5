// The settings reference in Markdown: docs/reference/settings.md.

#include "actors/config/reference.hpp"

#include "actors/config/settings.hpp"
#include "protocol/base/assert.hpp"

#include <map>

namespace praetor::actors {
namespace {

constexpr std::string_view page_introduction = R"(# Configuration reference

This page lists every setting of `praetor agent`. The names are those of Consul,
so most Consul configuration files work unchanged; see
[compatibility](compatibility.md) for the exceptions. `praetor help config
KEY` prints the description of one setting or block, and
`praetor help -format=markdown config` generates this page.

## Files and formats

Pass a file with `-config-file`, or a directory with `-config-dir`. A file is
read as HCL or JSON according to its extension, `.hcl` or `.json`. Other files
are skipped with a warning, unless `-config-format` sets the format of all
files. Subdirectories are not read.

A dot in a name on this page stands for a block. For example, this file sets
`ports.http`, which is `{"ports": {"http": 8501}}` in JSON:

```hcl
data_dir  = "/var/lib/praetor"
bind_addr = "127.0.0.1"

ports {
  http = 8501
}
```

Names are case-insensitive. A duration is a string with a unit, such as
`"500ms"`, `"30s"` or `"1h30m"`. An unknown name or a value of the wrong type is
an error. To check a configuration without starting an agent, run
`praetor validate PATH`.

## Precedence

The agent reads its configuration in this order:

1. The defaults, and the presets of `-dev`.
2. The directory in `PRAETOR_CONFIG_DIR`.
3. Each `-config-file` and `-config-dir`, in the order of the command line. The
   files in a directory are read in alphabetical order.
4. The contents of `PRAETOR_LOCAL_CONFIG`.
5. Command-line flags, such as `-bind`, and the environment variables that stand
   in for them.
6. Each `-hcl` fragment.

A later value replaces an earlier one. Maps are merged, and lists are
concatenated, with the elements from flags first. `praetor validate -explain
PATH` prints the effective value of each setting and the file or flag that set
it.

## Reloading

`praetor reload` and SIGHUP make the agent read its configuration again. The
settings with "yes" in the Reload column take effect at once; all others need a
restart. If the new configuration is invalid, the agent keeps the current one.

## Environment variables

The agent reads the following variables. For those that the other commands
read, see the [command reference](cli.md).

| Variable | Description |
|---|---|
)";

struct documented_variable {
  std::string_view names;
  std::string_view description;
};

constexpr documented_variable documented_variables[] = {
    {"`PRAETOR_CONFIG_DIR`", "Directory of configuration files to read first."},
    {"`PRAETOR_DATA_DIR`",
     "Sets `data_dir`, unless `-data-dir` or `-dev` is used."},
    {"`PRAETOR_LOCAL_CONFIG`, `CONSUL_LOCAL_CONFIG`",
     "Configuration in JSON or HCL, read after the files."},
    {"`PRAETOR_BIND_INTERFACE`, `CONSUL_BIND_INTERFACE`",
     "Sets `bind_addr` to the address of this network interface, unless "
     "`-bind` is used."},
    {"`PRAETOR_CLIENT_INTERFACE`, `CONSUL_CLIENT_INTERFACE`",
     "Sets `client_addr` to the address of this network interface, unless "
     "`-client` is used."},
    {"`PRAETOR_LOOPS`",
     "Default for `performance.event_loops`. It also sets the number of "
     "threads of `praetor connect proxy`."},
    {"`PRAETOR_POLL`",
     "Default for `performance.busy_polling`: `0` is false and `1` is true."},
    {"`OTEL_EXPORTER_OTLP_ENDPOINT`, `OTEL_EXPORTER_OTLP_HEADERS`, "
     "`OTEL_SERVICE_NAME`",
     "Defaults for `telemetry.otlp_endpoint`, `telemetry.otlp_headers` and "
     "`telemetry.otlp_service_name`. The `OTEL_EXPORTER_OTLP_TRACES_*` "
     "variants take precedence."},
    {"`OTEL_EXPORTER_OTLP_PROTOCOL`",
     "If it is `grpc`, the endpoint and header variables are ignored, because "
     "traces are exported only over HTTP."},
    {"`OTEL_SDK_DISABLED`, `OTEL_TRACES_EXPORTER`",
     "The values `true` and `none`, respectively, disable tracing."},
    {"`HTTP_PROXY`, `HTTPS_PROXY`, `NO_PROXY`",
     "Proxy for the agent's outgoing HTTP requests, such as those of auth "
     "methods. Health checks and watch handlers do not use it. The "
     "lowercase names also work."},
    {"`SSL_CERT_FILE`, `SSL_CERT_DIR`",
     "Location of the system's CA certificates, for outgoing TLS connections "
     "such as HTTPS checks."},
    {"`DOCKER_HOST`, `DOCKER_TLS_VERIFY`, `DOCKER_CERT_PATH`",
     "Address and TLS settings of the Docker daemon, for Docker checks and "
     "`docker.register`."},
    {"`SHELL`", "Shell for `praetor exec` commands and for watches that use "
                "`handler`. Defaults to `/bin/sh`."},
    {"`TMPDIR`", "Directory for the scripts that `praetor exec` sends. "
                 "Defaults to `/tmp`."},
    {"`NOTIFY_SOCKET`", "Socket on which the agent notifies systemd that it is "
                        "ready, reloading or stopping."},
};

struct settings_topic {
  std::string_view heading;
  /// Prefixes of keys, each followed by a space. The longest match decides.
  std::string_view prefixes;
};

// A setting that no prefix matches belongs to the first topic.
constexpr settings_topic settings_topics[] = {
    {"Node", ""},
    {"Addresses and ports", "addresses. advertise_ bind_ client_ ports. serf_ "
                            "tagged_ translate_ unix_ "},
    {"Joining and leaving", "leave_ reconnect_ rejoin_ retry_ skip_ start_ "},
    {"Servers and Raft", "bootstrap performance. raft_ read_replica server "},
    {"Autopilot", "autopilot. "},
    {"Gossip", "disable_keyring_ encrypt gossip_ "},
    {"TLS", "auto_encrypt. enable_agent_tls_ server_name tls "},
    {"ACLs", "acl. "},
    {"Services, checks and watches",
     "check discard_ enable_local_script_ enable_script_ external_ service "
     "watches "},
    {"DNS", "alt_domain dns_ domain recursors "},
    {"HTTP API and web UI",
     "default_query_ disable_http_ disable_kv_ discovery_ "
     "enable_debug http_ max_query_ ui_ "},
    {"Outages", "outage. "},
    {"Docker", "docker. "},
    {"Limits", "limits. session_ "},
    {"Service mesh",
     "config_entries. connect. default_intention_ enable_central_ "},
    {"Backups and change history", "journal. snapshot. "},
    {"Logging and audit log", "audit. enable_syslog log_ syslog_ "},
    {"Metrics and tracing", "telemetry. "},
};

constexpr std::string_view deprecated_heading = "Deprecated settings";
constexpr std::string_view ignored_heading = "Ignored settings";

std::string_view heading_of(const setting& entry) {
  if (!entry.has_effect)
    return ignored_heading;
  if (entry.about.starts_with("Deprecated "))
    return deprecated_heading;
  auto heading = settings_topics[0].heading;
  std::size_t longest = 0;
  for (auto& topic : settings_topics)
    for (auto rest = topic.prefixes; !rest.empty();) {
      auto length = rest.find(' ');
      PRAETOR_ASSERT(length != rest.npos);
      if (length > longest && entry.key.starts_with(rest.substr(0, length))) {
        longest = length;
        heading = topic.heading;
      }
      rest.remove_prefix(length + 1);
    }
  return heading;
}

std::string settings_table(const std::vector<const setting*>& entries) {
  std::string table = "| Setting | Type | Default | Reload | Description |\n"
                      "|---|---|---|---|---|\n";
  for (auto* entry : entries) {
    auto usual = entry->usual == nullptr ? "" : entry->usual();
    table += "| `" + std::string(entry->key) + "` | " +
             std::string(entry->type) + " | " +
             (usual.empty() ? "" : "`" + usual + "`") + " | " +
             (entry->is_reloadable ? "yes" : "no") + " | " +
             std::string(entry->about) + " |\n";
  }
  return table;
}

std::string ignored_table(const std::vector<const setting*>& entries) {
  std::string table = "| Setting | Type | Why it is ignored |\n|---|---|---|\n";
  for (auto* entry : entries)
    table += "| `" + std::string(entry->key) + "` | " +
             std::string(entry->type) + " | " + std::string(entry->about) +
             " |\n";
  return table;
}

} // namespace

std::string settings_page() {
  std::map<std::string_view, std::vector<const setting*>> by_heading;
  for (auto* entry : sorted_settings())
    by_heading[heading_of(*entry)].push_back(entry);
  std::string page(page_introduction);
  for (auto& [names, description] : documented_variables)
    page +=
        "| " + std::string(names) + " | " + std::string(description) + " |\n";
  auto begin_section = [&](std::string_view heading) {
    page += "\n## " + std::string(heading) + "\n\n";
  };
  for (auto& topic : settings_topics) {
    begin_section(topic.heading);
    page += settings_table(by_heading[topic.heading]);
  }
  begin_section(deprecated_heading);
  page +=
      "Consul has renamed these settings. The old names continue to work.\n\n" +
      settings_table(by_heading[deprecated_heading]);
  begin_section(ignored_heading);
  page +=
      "These Consul settings are accepted but have no effect. The agent logs a "
      "warning\nif a value asks for behavior that praetor does not have.\n\n" +
      ignored_table(by_heading[ignored_heading]);
  return page;
}

} // namespace praetor::actors
