#include "http/records/migration/operator_records.hpp"

#include "http/json/members.hpp"
#include "http/options.hpp"
#include "http/records/decode_parts.hpp"
#include "http/replies.hpp"
#include "protocol/health/wording.hpp"

namespace praetor::http {
namespace {

constexpr std::size_t consul_addresses_max = 16;

status normalize_consul_address(std::string& address, bool has_tls_settings) {
  if (address.find("://") == std::string::npos)
    address.insert(0, has_tls_settings ? "https://" : "http://");
  auto authority = address.substr(address.find("://") + 3);
  if (authority.ends_with('/')) {
    authority.pop_back();
    address.pop_back();
  }
  bool is_plain = address.starts_with("http://");
  auto parts = health::split_host_port(authority);
  if ((!is_plain && !address.starts_with("https://")) || !parts ||
      parts->host.empty() || !consists_of(parts->host, ".-_:") ||
      !parse_uint(parts->port))
    return bad_input("Addresses: expected [http://|https://]HOST:PORT, got " +
                     health::quote(address));
  if (is_plain && has_tls_settings)
    return bad_input("Addresses: the TLS settings have no effect on " +
                     address);
  return {};
}

std::string describe_acl_mode(const std::string& default_policy) {
  return default_policy.empty()
             ? "ACLs disabled"
             : "acl.default_policy " + health::quote(default_policy);
}

const char* fence_state(const migration_report& report) {
  if (report.record.is_consul_home())
    return "none";
  if (report.progress.fence.epoch != report.record.epoch)
    return "pending";
  return report.progress.fence.error.empty() ? "set" : "failing";
}

} // namespace

span migration_report::lag(const model::sync_progress& copy) const {
  // The replica has nothing to copy while praetor is the home.
  if (&copy == &progress.replica && !record.is_consul_home())
    return {};
  return now - copy.current_at.value_or(bridge_started);
}

result<model::consul_connection> read_consul_connection(std::string_view body) {
  model::consul_connection consul;
  auto fields = [&](json_field& f) {
    return f.strings("Addresses", consul.addresses) ||
           f.string("Token", consul.token) ||
           f.string("CAPem", consul.ca_pem) ||
           f.string("CertPem", consul.cert_pem) ||
           f.string("KeyPem", consul.key_pem) ||
           f.string("TLSServerName", consul.server_name);
  };
  auto decoded = parts::read_struct(body, "Migration", "", fields);
  if (!decoded)
    return decoded.failure();
  if (consul.addresses.empty() ||
      consul.addresses.size() > consul_addresses_max)
    return bad_input("Addresses: expected 1 to " +
                     std::to_string(consul_addresses_max) +
                     " addresses of Consul servers");
  if (consul.cert_pem.empty() != consul.key_pem.empty())
    return bad_input("CertPem and KeyPem must be given together");
  bool has_tls_settings = !consul.ca_pem.empty() || !consul.cert_pem.empty() ||
                          !consul.server_name.empty();
  for (auto& address : consul.addresses)
    if (auto valid = normalize_consul_address(address, has_tls_settings);
        !valid)
      return valid.failure();
  return consul;
}

status check_consul_server(std::string_view self, const std::string& datacenter,
                           const std::string& default_policy) {
  auto agent = parse_json(self);
  const auto* config =
      agent ? member_of(*agent, "DebugConfig").if_object() : nullptr;
  if (!config)
    return bad_input("it is not a Consul agent");
  if (member_of(member_of(member_of(*agent, "Stats"), "build"), "praetor")
          .is_string())
    return bad_input("it runs praetor, not Consul");
  const auto& settings = member_of(*agent, "DebugConfig");
  if (member_of(settings, "ServerMode") != true)
    return bad_input("it is a client agent, which will be "
                     "migrated; specify Consul's servers");
  if (auto name = text_at(*config, "Datacenter"); name != datacenter)
    return bad_input("its datacenter is " + health::quote(name) +
                     ", but this cluster's is " + health::quote(datacenter));
  // Later releases of Consul have moved the policy into this object.
  const auto* resolver = member_of(settings, "ACLResolverSettings").if_object();
  auto policy =
      member_of(settings, "ACLsEnabled") == true
          ? text_at(resolver ? *resolver : *config, "ACLDefaultPolicy")
          : "";
  if (policy != default_policy)
    return bad_input("it has " + describe_acl_mode(policy) +
                     ", but this cluster has " +
                     describe_acl_mode(default_policy));
  return {};
}

status check_management_token(std::string_view token) {
  auto record = parse_json(token);
  if (!record)
    return record.failure();
  for (const auto& policy : items_of(member_of(*record, "Policies")))
    if (policy.is_object() &&
        text_at(policy.get_object(), "ID") == model::management_policy_id)
      return {};
  return bad_input("the token for Consul lacks the policy global-management");
}

rendered_ptr render_migration(const migration_report& report, bool pretty) {
  const auto& [record, progress, started, now] = report;
  std::string body;
  json_writer json(body, pretty);
  auto write_seconds = [&](std::string_view name, span length) {
    json.key_text(name);
    json.number(std::chrono::duration<double>(length).count());
  };
  json.begin_object();
  json.field("Phase", phase_name(record.phase));
  json.field("Home", record.is_consul_home() ? "consul" : "praetor");
  json.field("Failure", record.failure);
  std::string_view fence = fence_state(report);
  json.field("Fence", fence);
  json.field("FenceError", fence == "failing" ? progress.fence.error : "");
  write_seconds("PauseSeconds", record.pause);
  auto warnings = report.record.warnings;
  warnings.insert(warnings.end(), progress.warnings.begin(),
                  progress.warnings.end());
  if (record.is_consul_home())
    std::ranges::copy(progress.setting_differences,
                      std::back_inserter(warnings));
  const auto missing = progress.missing_hosts();
  for (auto [name, list] : {std::pair{"Addresses", &record.consul.addresses},
                            {"ConsulHosts", &progress.consul_hosts},
                            {"ConsulServers", &progress.consul_servers},
                            {"PraetorHosts", &progress.praetor_hosts},
                            {"PraetorServers", &progress.praetor_servers},
                            {"MissingHosts", &missing},
                            {"Warnings", &warnings}}) {
    json.key_text(name);
    json.begin_array();
    for (const auto& item : *list)
      json.string(item);
    json.end_array();
  }
  for (auto [name, copy] : {std::pair{"FromConsul", &progress.from_consul},
                            {"ToConsul", &progress.to_consul},
                            {"Replica", &progress.replica}}) {
    json.key_text(name);
    json.begin_object();
    write_seconds("LagSeconds", report.lag(*copy));
    json.field("Error", copy->error);
    json.field("Errors", copy->error_count);
    json.key("Skipped");
    json.begin_array();
    for (const auto& skipped : copy->skipped)
      json.string(skipped);
    json.end_array();
    json.end_object();
  }
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_no_migration(const model::migration* finished,
                                 const std::string& losses, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Phase", std::string_view("none"));
  json.field("Home", std::string_view("praetor"));
  if (finished) {
    json.field("Abandoned", finished->is_consul_home());
    json.field("Losses", losses);
  }
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
