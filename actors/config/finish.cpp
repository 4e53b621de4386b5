// What follows once everything is read: derived settings, and the checks on
// their values. The first plain error ends it; complaints about single values
// are collected and told together after all plain checks have passed.

#include "actors/config/auto_config.hpp"
#include "actors/config/draft.hpp"
#include "actors/config/otel_variables.hpp"
#include "actors/config/own_interface.hpp"
#include "actors/config/settings.hpp"
#include "actors/config/values.hpp"
#include "http/cloud/s3_location.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/ip_network.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>

namespace praetor::actors {

namespace {

/// Ports that are off are -1 whatever the file said.
void normalise_ports(port_settings& ports) {
  for (int* port :
       {&ports.dns, &ports.http, &ports.https, &ports.grpc, &ports.grpc_tls,
        &ports.server, &ports.serf_lan, &ports.serf_wan})
    if (*port <= 0)
      *port = -1;
}

void check_port(config_draft& draft, const char* name, int port) {
  if (port > 65535)
    draft.bad_values.push_back(std::string("ports.") + name +
                               ": invalid port: " + std::to_string(port));
}

std::string with_final_dot(std::string domain) {
  if (!domain.empty() && !domain.ends_with('.'))
    domain += '.';
  return domain;
}

std::string between_slashes(std::string_view path) {
  while (path.starts_with('/'))
    path.remove_prefix(1);
  while (path.ends_with('/'))
    path.remove_suffix(1);
  return path.empty() ? "/" : "/" + std::string(path) + "/";
}

std::string without_blanks(std::string_view text) {
  return std::string(trimmed(text, " \t\r\n"));
}

void derive_prefixes(config_draft& draft) {
  auto& telemetry = draft.config.telemetry;
  for (auto& rule : draft.prefix_filter) {
    if (rule.empty())
      draft.config.warnings.push_back(
          "Cannot have empty filter rule in prefix_filter");
    else if (rule[0] == '+')
      telemetry.allowed_prefixes.push_back(rule.substr(1));
    else if (rule[0] == '-')
      telemetry.blocked_prefixes.push_back(rule.substr(1));
    else
      draft.config.warnings.push_back(
          "Filter rule must begin with either '+' or '-': \"" + rule + "\"");
  }
}

/// Several files may name the same one, which is asked once.
void keep_first_of_each(std::vector<std::string>& names) {
  std::vector<std::string> kept;
  for (auto& one : names)
    if (std::find(kept.begin(), kept.end(), one) == kept.end())
      kept.push_back(std::move(one));
  names = std::move(kept);
}

/// Words that Consul passes over in files, too: a kind that it does not know
/// makes a service like any other, and a status none at all.
void settle_definitions(agent_config& config) {
  constexpr std::array<std::string_view, 6> kinds = {"",
                                                     "connect-proxy",
                                                     "mesh-gateway",
                                                     "terminating-gateway",
                                                     "ingress-gateway",
                                                     "api-gateway"};
  auto settle_status = [&](model::check_definition& check) {
    if (check.status.empty() || model::check_status::is_known(check.status))
      return;
    config.warnings.push_back(
        "check \"" + (check.id.empty() ? check.name : check.id) +
        "\": status \"" + check.status +
        "\" is ignored: it must be passing, warning or critical");
    check.status.clear();
  };
  for (auto& definition : config.services) {
    auto& service = definition.service;
    if (std::find(kinds.begin(), kinds.end(), service.kind) == kinds.end()) {
      config.warnings.push_back("service \"" + service.name + "\": kind \"" +
                                service.kind + "\" is unknown and is ignored");
      service.kind.clear();
    }
    for (auto& check : definition.checks)
      settle_status(check);
  }
  for (auto& check : config.checks)
    settle_status(check);
}

void derive_settings(config_draft& draft) {
  auto& config = draft.config;
  config.node_name = without_blanks(config.node_name);
  config.node_id = lower_case(without_blanks(config.node_id));
  config.datacenter = lower_case(without_blanks(config.datacenter));
  config.primary_datacenter =
      lower_case(without_blanks(config.primary_datacenter));
  if (!draft.acl_datacenter.empty()) {
    config.warnings.push_back("The 'acl_datacenter' field is deprecated. Use "
                              "the 'primary_datacenter' field instead.");
    if (config.primary_datacenter.empty())
      config.primary_datacenter = lower_case(draft.acl_datacenter);
    config.acl.enabled = true;
  }
  if (config.primary_datacenter.empty())
    config.primary_datacenter = config.datacenter;
  config.domain = with_final_dot(config.domain);
  config.alt_domain = with_final_dot(config.alt_domain);
  config.ui_content_path = between_slashes(config.ui_content_path);
  keep_first_of_each(config.recursors);
  // An unknown level stays as it was given, for the error to quote it.
  if (auto level = upper_case(config.log.level); is_log_level(level))
    config.log.level = level;
  config.leave_on_terminate = draft.leave_on_terminate.value_or(!config.server);
  config.skip_leave_on_interrupt =
      draft.skip_leave_on_interrupt.value_or(config.server);
  resolve_tls_blocks(draft);
  derive_prefixes(draft);
  check_single_values(draft);
  warn_of_idle_settings(draft);
}

/// "bootstrap_expect = 1" is another spelling of bootstrap, and counts as it
/// before anything is judged.
void settle_lone_server(agent_config& config) {
  if (config.bootstrap_expect != 1)
    return;
  config.warnings.push_back(
      "BootstrapExpect is set to 1; this is the same as Bootstrap mode.");
  config.bootstrap = true;
  config.bootstrap_expect = 0;
}

void apply_enrollment_defaults(config_draft& draft) {
  auto& config = draft.config;
  const auto& enabled = config.tls.enrollment;
  auto is_unset = [&](std::string_view key) {
    return std::ranges::count(draft.named, key, &setting::key) == 0;
  };
  if ((enabled.https || enabled.metrics) && is_unset("ports.https"))
    config.ports.https = enrolled_https_port;
  if (enabled.grpc && is_unset("ports.grpc"))
    config.ports.grpc = 8502;
  if (enabled.metrics && is_unset("telemetry.prometheus_retention_time"))
    config.telemetry.prometheus_retention_time = 1min;
}

void settle_backups(config_draft& draft) {
  constexpr span interval_min = 1s; // each costs as much as the whole state
  auto& backups = draft.config.backups;
  bool is_named = std::any_of(
      draft.named.begin(), draft.named.end(),
      [](const setting* one) { return one->section() == "snapshot"; });
  if (!is_named)
    return;
  // A host that `cluster init` or `join` sets up gets a default later.
  const bool awaits_default =
      !backups.has_path &&
      std::ranges::count(draft.named, "enrollment.enabled", &setting::key) > 0;
  if (backups.path.empty() && !awaits_default)
    draft.bad_values.push_back(
        "snapshot.path: must be set to the directory for scheduled backups");
  if (http::cloud::is_s3_url(backups.path)) {
    if (auto bucket = http::cloud::parse_s3_url(backups.path); !bucket)
      draft.bad_values.push_back("snapshot.path: " + bucket.failure().text);
  } else if (backups.path.find("://") != std::string::npos) {
    draft.config.warnings.emplace_back(
        "snapshot.path is used as a directory: only s3:// URLs are supported");
  }
  if (backups.interval < interval_min)
    draft.bad_values.push_back(
        "snapshot.interval: " + format_duration(backups.interval) +
        " is less than the minimum of " + format_duration(interval_min));
  if (backups.retain < 0)
    draft.bad_values.push_back(
        "snapshot.retain: " + std::to_string(backups.retain) +
        " must not be negative");
  if (!draft.config.server)
    draft.config.warnings.push_back(
        "snapshot has no effect on a client agent: only servers write backups");
}

void check_audit(config_draft& draft) {
  auto& audit = draft.config.audit;
  if (audit.enabled && audit.sinks.empty())
    draft.bad_values.push_back(
        "audit.sink: at least one sink is required when audit.enabled is true");
  for (auto& one : audit.sinks) {
    auto refuse = [&](const char* key, const std::string& why) {
      draft.bad_values.push_back("audit.sink[" + one.name + "]." + key + ": " +
                                 why);
    };
    auto allow = [&](const char* key, const std::string& given,
                     std::initializer_list<std::string_view> known) {
      if (std::find(known.begin(), known.end(), given) != known.end())
        return;
      std::string list;
      for (auto& each : known)
        list += (list.empty() ? "\"" : " or \"") + std::string(each) + "\"";
      refuse(key, "\"" + given + "\" is invalid: it must be " + list);
    };
    allow("type", one.type, {"file"});
    allow("format", one.format, {"json"});
    allow("delivery_guarantee", one.guarantee, {"best-effort", "enforced"});
    if (one.path.empty())
      refuse("path", "must be set to the path of the audit log file");
    if (one.rotate_bytes < 0)
      refuse("rotate_bytes",
             std::to_string(one.rotate_bytes) + " must not be negative");
    if (auto mode = file_mode(one.mode); !mode || (*mode & 0600) != 0600)
      refuse("mode", "\"" + one.mode +
                         "\" is invalid: it must be an octal file mode that "
                         "lets the owner read and write, such as \"0600\"");
  }
}

void check_journal(config_draft& draft) {
  auto& journal = draft.config.journal;
  constexpr int bytes_min = 1 << 20; // some thousand changes
  constexpr int versions_max = 1000; // each write of a key copies their list
  auto refuse = [&](const char* key, const std::string& why) {
    draft.bad_values.push_back(std::string("journal.") + key + ": " + why);
  };
  if (journal.bytes_max < bytes_min)
    refuse("max_bytes", std::to_string(journal.bytes_max) +
                            " is less than the minimum of " +
                            std::to_string(bytes_min));
  if (journal.age_max < 1s)
    refuse("max_age", format_duration(journal.age_max) +
                          " is less than the minimum of 1s");
  if (journal.key_versions < 0 || journal.key_versions > versions_max)
    refuse("key_versions", std::to_string(journal.key_versions) +
                               " is not between 0 and " +
                               std::to_string(versions_max));
}

/// Values of headers may be secrets, so no error repeats them.
void check_traces(config_draft& draft) {
  auto& chosen = draft.config.telemetry;
  auto refuse = [&](std::string text) {
    draft.bad_values.push_back("telemetry." + std::move(text));
  };
  if (chosen.trace_slower_than < span{})
    refuse("trace_slower_than: " + format_duration(chosen.trace_slower_than) +
           " must not be negative");
  for (auto& [name, value] : chosen.otlp_headers) {
    if (!is_otlp_header(name, value))
      refuse("otlp_headers: \"" + printable(name) +
             "\" is not a valid header name, or its value contains control "
             "characters");
  }
  auto& url = chosen.otlp_endpoint;
  if (!url.empty() && !is_otlp_endpoint(url, chosen.otlp_endpoint_is_exact))
    refuse("otlp_endpoint: \"" + printable(without_secrets(url)) +
           "\" is not a URL like \"http://127.0.0.1:4318\"");
}

void advise_on_servers(agent_config& config) {
  constexpr const char* table = " See https://www.consul.io/docs/internals/"
                                "consensus.html#deployment-table";
  auto warn = [&](std::string text) {
    config.warnings.push_back(std::move(text));
  };
  int expect = config.bootstrap_expect;
  if (expect == 2) {
    warn(std::string("bootstrap_expect = 2: A cluster with 2 servers will "
                     "provide no failure tolerance.") +
         table);
  } else if (expect > 2 && expect % 2 == 0) {
    warn(std::string("bootstrap_expect is even number: A cluster with an "
                     "even number of servers does not achieve optimum fault "
                     "tolerance.") +
         table);
  }
  if (config.bootstrap)
    warn("bootstrap = true: do not enable unless necessary");
  if (expect > 1)
    warn("bootstrap_expect > 0: expecting " + std::to_string(expect) +
         " servers");
}

} // namespace

std::optional<unsigned> file_mode(const std::string& octal) {
  unsigned bits = 0;
  auto* end = octal.data() + octal.size();
  auto [at, why] = std::from_chars(octal.data(), end, bits, 8);
  if (at != end || why != std::errc() || bits > 0777)
    return std::nullopt;
  return bits;
}

status finish_config(config_draft& draft) {
  apply_enrollment_defaults(draft);
  auto& config = draft.config;
  derive_settings(draft);
  auto& ports = config.ports;
  normalise_ports(ports);
  if (auto done = resolve_addresses(draft, read_interfaces(config)); !done)
    return done;
  for (auto& [tag, address] : draft.tagged_addresses)
    if (config.addresses.tagged.emplace(tag, address).first->second != address)
      config.warnings.push_back("tagged_addresses." + tag +
                                " has no effect: it is derived from "
                                "advertise_addr and advertise_addr_wan");
  check_port(draft, "dns", ports.dns);
  check_port(draft, "http", ports.http);
  check_port(draft, "https", ports.https);
  check_port(draft, "grpc", ports.grpc);
  check_port(draft, "grpc_tls", ports.grpc_tls);
  check_port(draft, "server", ports.server);
  check_port(draft, "serf_lan", ports.serf_lan);
  check_port(draft, "serf_wan", ports.serf_wan);
  for (auto& cidr : config.http.allow_write_from)
    if (!parse_cidr(cidr))
      draft.bad_values.push_back("allow_write_http_from: invalid cidr: " +
                                 cidr);
  for (auto& host : config.http.allowed_hosts)
    if (host.empty() || !consists_of(host, "-._"))
      draft.bad_values.push_back(
          "http_config.allowed_hosts: \"" + host +
          "\" is not a valid hostname; omit the scheme and the port");
  settle_lone_server(config);
  settle_definitions(config);
  settle_backups(draft);
  check_audit(draft);
  check_journal(draft);
  check_traces(draft);
  if (auto done = check_settings_of(draft); !done)
    return done;
  if (auto done = finish_auto_config(config); !done)
    return done;
  advise_on_servers(config);
  if (config.checks_policy.enable_scripts && !config.acl.enabled &&
      config.http.allow_write_from.empty())
    config.warnings.push_back(
        "using enable-script-checks without ACLs and without "
        "allow_write_http_from is DANGEROUS, use enable-local-script-checks "
        "instead, see https://www.hashicorp.com/blog/"
        "protecting-consul-from-rce-risk-in-specific-configurations/");
  if (!draft.bad_values.empty())
    return fail(errc::bad_input, list_errors(draft.bad_values));
  return {};
}

} // namespace praetor::actors
