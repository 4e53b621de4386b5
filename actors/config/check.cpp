// Checks on values, in the order in which Consul makes them: with several
// mistakes in a file, the same one is told first.

#include "actors/config/addresses.hpp"
#include "actors/config/loop_plan.hpp"

#include "actors/config/advertised_ports.hpp"
#include "actors/config/draft.hpp"
#include "actors/config/gateway_federation.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/config/runnable.hpp"
#include "http/ca/config_keys.hpp"
#include "http/ca/providers.hpp"
#include "http/ca/vault_environment.hpp"
#include "http/cloud/discover.hpp"
#include "http/json/base64.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/records/mesh/proxies.hpp"
#include "http/routes/bodies.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/ip_network.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/health/check.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/metadata.hpp"

#include <array>
#include <filesystem>
#include <sstream>

namespace praetor::actors {

namespace json = boost::json;

namespace {

bool is_datacenter_name(std::string_view name) {
  return !name.empty() && consists_of(name, "-_") && lower_case(name) == name;
}

status check_ranges(const std::string& name, int low, int high) {
  if (high < low)
    return bad_input(name + "_min_port must be less than " + name +
                     "_max_port. To disable, set both to zero.");
  return {};
}

/// The checks that Consul makes while it gathers the settings.
status check_early(const config_draft& draft) {
  auto& config = draft.config;
  auto& ports = config.ports;
  if (auto done = check_ranges("proxy", ports.proxy_min, ports.proxy_max);
      !done)
    return done;
  if (auto done = check_ranges("sidecar", ports.sidecar_min, ports.sidecar_max);
      !done)
    return done;
  if (auto done = check_ranges("expose", ports.expose_min, ports.expose_max);
      !done)
    return done;
  if (config.node_transport != "link" && config.node_transport != "basp")
    return bad_input("node_transport cannot be \"" + config.node_transport +
                     "\". Must be \"link\" or \"basp\"");
  int multiplier = config.performance.raft_multiplier;
  if (multiplier < 1 || multiplier > 10)
    return bad_input("performance.raft_multiplier cannot be " +
                     std::to_string(multiplier) + ". Must be between 1 and 10");
  if (int loops = config.performance.event_loops;
      loops < 0 || loops > event_loops_max)
    return bad_input("performance.event_loops cannot be " +
                     std::to_string(loops) + ". Must be between 0 and " +
                     std::to_string(event_loops_max));
  for (auto& [name, cidrs] :
       {std::pair("serf_lan", &config.serf_lan_allowed_cidrs),
        std::pair("serf_wan", &config.serf_wan_allowed_cidrs),
        std::pair("check", &config.checks_policy.allowed_cidrs)}) {
    std::vector<std::string> errors;
    for (auto& cidr : *cidrs)
      if (!parse_cidr(cidr))
        errors.push_back("invalid cidr: " + cidr);
    if (!errors.empty())
      return bad_input(std::string(name) +
                       "_allowed_cidrs: " + list_errors(errors));
  }
  if (draft.cache_entry_fetch_max_burst <= 0)
    return bad_input(
        "cache.entry_fetch_max_burst must be strictly positive, was: " +
        std::to_string(draft.cache_entry_fetch_max_burst));
  if (draft.cache_entry_fetch_rate <= 0) {
    std::ostringstream shown; // the shortest form, "-1"
    shown << draft.cache_entry_fetch_rate;
    return bad_input("cache.entry_fetch_rate must be strictly positive, was: " +
                     shown.str());
  }
  if (!draft.segments.empty() || !config.segment.empty())
    return bad_input(
        "Network segments are not supported in this version of Consul");
  return {};
}

/// The entries that a new leader shall write: what is wrong with them must be
/// known now, because at that time nobody is there to be told.
status check_config_entries(agent_config& config) {
  for (std::size_t i = 0; i < config.config_entries.size(); ++i) {
    auto where = "config_entries.bootstrap[" + std::to_string(i) + "]: ";
    auto intentions = http::read_service_intentions(config.config_entries[i]);
    if (!intentions)
      return bad_input(where + intentions.failure().text);
    if (*intentions && !(*intentions)->fault.empty())
      return bad_input(where + (*intentions)->fault);
    if (*intentions)
      continue;
    auto entry = http::read_config_entry(config.config_entries[i]);
    if (!entry)
      return bad_input(where + entry.failure().text);
    if (auto ok = http::validate_entry(*entry); !ok)
      return bad_input(where + ok.failure().text);
    if (auto warning = http::entry_warning(*entry); !warning.empty())
      config.warnings.push_back(where + warning);
  }
  return {};
}

status check_identity(agent_config& config) {
  auto& datacenter = config.datacenter;
  if (datacenter.empty())
    return bad_input("datacenter cannot be empty");
  if (!is_datacenter_name(datacenter))
    return bad_input("datacenter cannot be \"" + datacenter +
                     "\". Please use only [a-z0-9-_]");
  if (config.data_dir.empty() && !config.dev_mode)
    return bad_input("data_dir cannot be empty");
  if (!consists_of(config.ui_content_path, "-_/"))
    return bad_input(
        "ui-content-path can only contain alphanumeric, -, _, or /. "
        "received: " +
        config.ui_content_path);
  std::error_code ignored;
  std::filesystem::path directory(config.data_dir);
  if (!config.dev_mode && std::filesystem::exists(directory, ignored) &&
      !std::filesystem::is_directory(directory, ignored))
    return bad_input("data_dir \"" + config.data_dir + "\" is not a directory");
  auto& name = config.node_name;
  if (name.empty())
    return bad_input("node_name cannot be empty");
  if (!consists_of(name, "-"))
    config.warnings.push_back(
        "Node name " + json::serialize(json::value(name)) +
        " will not be discoverable via DNS due to invalid characters. Valid "
        "characters include all alpha-numerics and dashes.");
  else if (name.size() > 63) // RFC 1035, 2.3.4
    config.warnings.push_back(
        "Node name " + json::serialize(json::value(name)) +
        " will not be discoverable via DNS due to it being too long. Valid "
        "lengths are between 1 and 63 bytes.");
  return {};
}

status check_joins(const join_settings& join) {
  for (auto& [key, addresses] :
       {std::pair("start_join", &join.start_join),
        std::pair("start_join_wan", &join.start_join_wan),
        std::pair("retry_join", &join.retry_join),
        std::pair("retry_join_wan", &join.retry_join_wan)})
    for (auto& one : *addresses) {
      if (!http::cloud::is_auto_join(one))
        continue;
      if (std::string_view(key).starts_with("start"))
        return bad_input(
            std::string(key) +
            ": cloud auto-join works only in retry_join and retry_join_wan");
      if (auto valid = http::cloud::check_auto_join(one); !valid)
        return named(key, valid.failure());
    }
  return {};
}

void add_auto_join_warnings(agent_config& config) {
  for (auto* entries : {&config.join.retry_join, &config.join.retry_join_wan,
                        &config.join.primary_gateways,
                        &config.tls.auto_config.server_addresses})
    for (auto& entry : *entries)
      for (auto& warning : http::cloud::auto_join_warnings(entry))
        config.warnings.push_back("cloud auto-join: " + warning);
}

/// An alternative domain must not look like a name inside the first one.
status check_alt_domain(const agent_config& config) {
  auto dot = config.alt_domain.find('.');
  auto label = config.alt_domain.substr(0, dot);
  bool is_longer =
      dot != std::string::npos && dot + 1 < config.alt_domain.size();
  const std::array<std::string_view, 6> labels = {
      "service", "connect", "node", "query", "addr", config.datacenter};
  for (auto taken : labels)
    if (is_longer && label == taken)
      return bad_input("alt_domain cannot start with "
                       "{service,connect,node,query,addr," +
                       config.datacenter + "}");
  return {};
}

status check_addresses(const agent_config& config) {
  auto& addresses = config.addresses;
  if (is_any_address(addresses.advertise))
    return bad_input("Advertise address cannot be 0.0.0.0, :: or [::]");
  if (is_any_address(addresses.advertise_wan))
    return bad_input("Advertise WAN address cannot be 0.0.0.0, :: or [::]");
  for (auto& one : addresses.dns)
    if (one.is_unix_socket)
      return bad_input("DNS address cannot be a unix socket");
  for (auto& one : config.recursors)
    if (is_any_address(one) || one == "[::]")
      return bad_input("DNS recursor address cannot be 0.0.0.0, :: or [::]");
  return {};
}

status check_bootstrap(const agent_config& config) {
  int expect = config.bootstrap_expect;
  if (config.bootstrap && !config.server)
    return bad_input("'bootstrap = true' requires 'server = true'");
  if (expect < 0)
    return bad_input("bootstrap_expect cannot be " + std::to_string(expect) +
                     ". Must be greater than or equal to zero");
  if (expect > 0 && !config.server)
    return bad_input("'bootstrap_expect > 0' requires 'server = true'");
  if (expect > 0 && config.dev_mode)
    return bad_input("'bootstrap_expect > 0' not allowed in dev mode");
  if (expect > 0 && config.bootstrap)
    return bad_input(
        "'bootstrap_expect > 0' and 'bootstrap = true' are mutually "
        "exclusive");
  return {};
}

status not_negative(const char* name, int value) {
  if (value < 0)
    return bad_input(std::string(name) + " cannot be " + std::to_string(value) +
                     ". Must be greater than or equal to zero");
  return {};
}

status check_numbers(const agent_config& config) {
  if (config.checks_policy.output_max_size < 1)
    return bad_input("check_output_max_size must be positive, to discard check "
                     "output use the discard_check_output flag");
  if (config.limits.memory_per_client_mb < 1)
    return bad_input("limits.memory_per_client_mb must be at least 1");
  if (auto total = config.limits.client_memory_mb; total != 0 && total < 16)
    return bad_input("limits.client_memory_mb must be 0 or at least 16");
  auto& checks = config.checks_policy;
  if (checks.flap_limit < 0 || checks.flap_limit > health::flap_limit_max)
    return bad_input(
        "check_flap_limit cannot be " + std::to_string(checks.flap_limit) +
        ". Must be between 0 and " + std::to_string(health::flap_limit_max));
  if (config.server &&
      config.outage != outage_settings{.serve_default_reads =
                                           config.outage.serve_default_reads})
    return bad_input("the settings in outage apply only to client agents, "
                     "except serve_default_reads");
  if (const auto& outage = config.outage;
      !outage.serve_stale &&
      (outage.save_key_values || outage.save_private_keys))
    return bad_input("outage.save_key_values and outage.save_private_keys "
                     "require outage.serve_stale");
  if (checks.status_max_age < span{})
    return bad_input("check_status_max_age cannot be " +
                     format_duration(checks.status_max_age) +
                     ". Must be greater than or equal to zero");
  if (checks.flap_limit > 0 && checks.flap_window <= span{})
    return bad_input("check_flap_window cannot be " +
                     format_duration(checks.flap_window) +
                     ". Must be greater than zero");
  if (auto done = not_negative("autopilot.max_trailing_logs",
                               config.autopilot.max_trailing_logs);
      !done)
    return done;
  if (!is_datacenter_name(config.primary_datacenter))
    return bad_input("acl_datacenter cannot be \"" + config.primary_datacenter +
                     "\". Please use only [a-z0-9-_]");
  // -dev switches the page on without being asked; a directory then wins.
  if (config.ui && !config.ui_dir.empty() && !config.dev_mode)
    return bad_input(
        "Both the ui and ui-dir flags were specified, please provide "
        "only one.\nIf trying to use your own web UI resources, use "
        "the ui-dir flag.\nThe web UI is included in the binary so "
        "use ui to enable it");
  if (auto done = not_negative("dns_config.udp_answer_limit",
                               config.dns.udp_answer_limit);
      !done)
    return done;
  return not_negative("dns_config.a_record_limit", config.dns.a_record_limit);
}

/// What a leader would find out only when it begins the mesh.
status check_authority(agent_config& config) {
  auto& connect = config.connect;
  auto provider = connect.ca_provider.empty() ? "consul" : connect.ca_provider;
  if (provider == "aws-pca")
    return bad_input("connect.ca_provider: \"aws-pca\" is not supported. Use "
                     "\"consul\" or \"vault\"");
  if (provider != "consul" && provider != "vault")
    return bad_input(provider + " is not a valid CA provider");
  if (auto id = wanted_cluster_id(connect); !id.empty() && !is_uuid(id))
    return bad_input("connect.ca_config: cluster_id was supplied but was not a "
                     "valid UUID: " +
                     id);
  bool is_primary = config.primary_datacenter.empty() ||
                    config.primary_datacenter == config.datacenter;
  auto settings =
      http::ca::check_provider(provider, connect.ca_config_json, is_primary,
                               http::client::system_io().variable);
  if (!settings)
    return bad_input("connect.ca_config: " + settings.failure().text);
  if (http::ca::vault_settings unused; provider == "vault")
    for (const auto& warning :
         apply_vault_environment(unused, http::client::system_io().variable))
      config.warnings.push_back("ignoring an environment variable: " + warning);
  return {};
}

// Left out rather than refused, as in Consul.
void drop_bad_names(agent_config& config) {
  std::erase_if(config.tls.auto_encrypt_ip_san, [&](const std::string& one) {
    bool is_address = parse_ip_address(one).has_value();
    if (!is_address)
      config.warnings.push_back("Cannot parse ip \"" + one +
                                "\" from AutoEncrypt.IPSAN");
    return !is_address;
  });
}

void warn_of_unused_values(agent_config& config) {
  for (auto& warning : http::ca::config_warnings(config.connect.ca_config_json))
    config.warnings.push_back(std::move(warning));
  auto& autopilot = config.autopilot;
  for (auto& [key, tag] :
       {std::pair("redundancy_zone_tag", autopilot.redundancy_zone_tag),
        std::pair("upgrade_version_tag", autopilot.upgrade_version_tag)})
    if (!tag.empty())
      config.warnings.push_back(
          std::string("autopilot.") + key +
          " has no effect: it is a Consul Enterprise setting");
}

status check_security(config_draft& draft) {
  auto& config = draft.config;
  if (auto why = model::metadata_fault(config.node_meta); !why.empty())
    return bad_input("node_meta invalid: " + why);
  if (auto key = http::decode_base64(config.encryption.key); !key)
    return bad_input("encrypt has invalid key: " + key.failure().text);
  if (config.tls.issues_certificates() || config.tls.auto_config.enabled)
    config.connect.enabled = true; // whose authority signs
  if (auto done = check_authority(config); !done)
    return done;
  drop_bad_names(config);
  warn_of_unused_values(config);
  if (config.server && config.tls.auto_encrypt_tls)
    return bad_input("auto_encrypt.tls can only be used on a client.");
  if (!config.server && config.tls.auto_encrypt_allow_tls)
    return bad_input("auto_encrypt.allow_tls can only be used on a server.");
  if (config.tls.auto_encrypt_allow_tls && !config.tls.rpc.verify_incoming)
    config.warnings.push_back(
        "if auto_encrypt.allow_tls is turned on, either verify_incoming or "
        "verify_incoming_rpc should be enabled. It is necessary to turn it "
        "off during a migration to TLS, but it should definitely be turned "
        "on afterwards.");
  return check_gateway_federation(config);
}

/// What would be refused later, whatever the setting says, is refused where it
/// arrives.
void lower(std::uint64_t& setting, const char* name, std::uint64_t most,
           std::vector<std::string>& warnings) {
  if (setting <= most)
    return;
  warnings.push_back(std::string(name) + " = " + std::to_string(setting) +
                     " exceeds the maximum size of a Raft log entry; using " +
                     std::to_string(most) + " instead");
  setting = most;
}

void lower_limits(agent_config& config) {
  lower(config.limits.kv_max_value_size, "limits.kv_max_value_size",
        http::body_settings_max.kv_value, config.warnings);
  lower(config.limits.txn_max_req_len, "limits.txn_max_req_len",
        http::body_settings_max.transaction, config.warnings);
}

/// No two listeners on one address and port.
status check_listeners(const agent_config& config) {
  std::map<std::string, std::string> taken;
  auto take = [&](const char* who, const std::string& host,
                  int port) -> status {
    auto shown = host.find(':') == host.npos ? host : "[" + host + "]";
    shown += ":" + std::to_string(port);
    auto [at, is_new] = taken.emplace(shown, who);
    if (is_new)
      return {};
    return bad_input(std::string(who) + " address " + shown +
                     " already configured for " + at->second);
  };
  auto& ports = config.ports;
  auto& addresses = config.addresses;
  struct group {
    const char* name;
    const std::vector<endpoint>& endpoints;
    int port;
  };
  for (auto& [name, endpoints, port] :
       {group{"DNS", addresses.dns, ports.dns},
        group{"HTTP", addresses.http, ports.http},
        group{"HTTPS", addresses.https, ports.https},
        group{"gRPC", addresses.grpc, ports.grpc},
        group{"gRPC TLS", addresses.grpc_tls, ports.grpc_tls}})
    for (auto& one : endpoints)
      if (!one.is_unix_socket)
        if (auto done = take(name, one.host, port); !done)
          return done;
  if (auto done = take("RPC Advertise", addresses.advertise, ports.server);
      !done)
    return done;
  if (auto done =
          take("Serf Advertise LAN", addresses.advertise, ports.serf_lan);
      !done)
    return done;
  if (ports.serf_wan > 0)
    return take("Serf Advertise WAN", addresses.advertise_wan, ports.serf_wan);
  return {};
}

void check_service(const model::service_definition& definition,
                   std::vector<std::string>& errors) {
  auto& service = definition.service;
  if (auto why = model::weights_fault(service.weights); !why.empty())
    errors.push_back("Invalid weight definition for service " + service.name +
                     ": " + why);
  else if (auto meta = model::metadata_fault(service); !meta.empty())
    errors.push_back("invalid meta for service " + service.name + ": " + meta);
}

status check_proxies(agent_config& config) {
  for (auto& definition : config.services) {
    auto where = "service \"" + definition.service.name + "\": ";
    auto fault = http::stored_proxy_fault(definition.service);
    if (!fault.empty())
      return bad_input(where + fault);
    auto sidecar = read_sidecar(definition);
    auto& proxy = sidecar && *sidecar ? **sidecar : definition;
    if (auto ok = http::check_written_proxy(*proxy.service.proxy); !ok)
      return bad_input(where + ok.failure().text);
    if (auto warning = http::proxy_warning(proxy.service); !warning.empty())
      config.warnings.push_back(where + warning);
  }
  return {};
}

} // namespace

status check_settings_of(config_draft& draft) {
  auto& config = draft.config;
  if (auto done = check_early(draft); !done)
    return done;
  if (auto done = check_config_entries(config); !done)
    return done;
  if (auto done = check_identity(config); !done)
    return done;
  if (auto done = check_alt_domain(config); !done)
    return done;
  if (auto done = check_addresses(config); !done)
    return done;
  if (auto done = check_bootstrap(config); !done)
    return done;
  add_auto_join_warnings(config);
  if (auto done = check_joins(config.join); !done)
    return done;
  if (auto done = check_numbers(config); !done)
    return done;
  lower_limits(config);
  if (auto done = check_security(draft); !done)
    return done;
  if (auto done = check_listeners(config); !done)
    return done;
  if (auto done = check_advertised_ports(config); !done)
    return done;
  for (auto& definition : config.services)
    check_service(definition, draft.bad_values);
  return check_proxies(config);
}

} // namespace praetor::actors
