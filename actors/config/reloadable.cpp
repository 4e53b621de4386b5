#include "actors/config/reloadable.hpp"

#include "actors/config/settings.hpp"

#include <sstream>

namespace praetor::actors {
namespace {

std::string audit_sinks_text(const audit_settings& audit) {
  std::ostringstream text;
  for (const auto& sink : audit.sinks)
    text << sink.name << '\n'
         << sink.path << '\n'
         << sink.guarantee << ' ' << sink.mode << ' ' << sink.rotate_bytes
         << ' ' << sink.rotate_duration.count() << ' ' << sink.rotate_max_files
         << '\n';
  return text.str();
}

std::string setting_text(const agent_config& config, std::string_view key) {
  auto found = config.setting_values.find(std::string(key));
  return found == config.setting_values.end() ? "" : found->second;
}

bool is_certificate_setting(const setting& row) {
  return row.name() == "cert_file" || row.name() == "key_file";
}

bool is_tls_policy_setting(const setting& row) {
  return !is_certificate_setting(row) &&
         (row.key.starts_with("tls") || row.key.starts_with("verify_") ||
          row.key.starts_with("ca_"));
}

void take_reloadable_tls(tls_settings& running, tls_settings fresh) {
  // The actors that request and sign certificates are spawned at startup.
  fresh.auto_encrypt_tls = running.auto_encrypt_tls;
  fresh.auto_encrypt_allow_tls = running.auto_encrypt_allow_tls;
  fresh.auto_encrypt_dns_san = running.auto_encrypt_dns_san;
  fresh.auto_encrypt_ip_san = running.auto_encrypt_ip_san;
  fresh.auto_config = running.auto_config;
  fresh.enrollment = running.enrollment;
  running = std::move(fresh);
}

// Must agree with `setting::is_reloadable`, which a unit test checks.
void take_reloadable_settings(agent_config& running, agent_config fresh) {
  running.services = std::move(fresh.services);
  running.checks = std::move(fresh.checks);
  running.watches = std::move(fresh.watches);
  running.config_entries = std::move(fresh.config_entries);
  running.warnings = std::move(fresh.warnings);
  running.node_meta = std::move(fresh.node_meta);
  running.recursors = std::move(fresh.recursors);
  running.dns = std::move(fresh.dns);
  running.docker = std::move(fresh.docker);
  running.log.level = fresh.log.level;
  running.enable_debug = fresh.enable_debug;
  running.checks_policy.discard_output = fresh.checks_policy.discard_output;
  running.checks_policy.external_token = fresh.checks_policy.external_token;
  running.telemetry.allowed_prefixes = fresh.telemetry.allowed_prefixes;
  running.telemetry.blocked_prefixes = fresh.telemetry.blocked_prefixes;
  running.raft_snapshot_threshold = fresh.raft_snapshot_threshold;
  running.raft_snapshot_interval = fresh.raft_snapshot_interval;
  running.raft_trailing_logs = fresh.raft_trailing_logs;
  for (auto token :
       {&acl_settings::default_token, &acl_settings::agent_token,
        &acl_settings::agent_master_token, &acl_settings::replication_token,
        &acl_settings::registration_token, &acl_settings::dns_token})
    running.acl.*token = fresh.acl.*token;
  for (auto limit :
       {&limit_settings::http_max_conns_per_client,
        &limit_settings::grpc_max_conns_per_client,
        &limit_settings::rpc_max_conns_per_client,
        &limit_settings::rpc_max_burst, &limit_settings::client_memory_mb,
        &limit_settings::memory_per_client_mb})
    running.limits.*limit = fresh.limits.*limit;
  running.limits.has_http_max_conns = fresh.limits.has_http_max_conns;
  running.limits.rpc_rate = fresh.limits.rpc_rate;
  running.limits.rpc_client_timeout = fresh.limits.rpc_client_timeout;
  running.limits.request_limits = fresh.limits.request_limits;
}

} // namespace

model::string_map collect_setting_values(config_draft& finished) {
  std::map<std::string_view, const setting*> by_field;
  for (const auto* row : all_settings()) {
    if (!row->has_effect || row->value == nullptr)
      continue;
    auto& preferred = by_field[row->field];
    if (preferred == nullptr || preferred->about.starts_with("Deprecated "))
      preferred = row;
  }
  model::string_map values;
  for (const auto& [field, row] : by_field)
    if (auto value = row->value(finished); !value.empty())
      values.emplace(row->key, std::move(value));
  values["audit.sink"] = audit_sinks_text(finished.config.audit);
  values["connect.ca_config"] = finished.config.connect.ca_config_json;
  return values;
}

reload_plan plan_reload(const agent_config& running, agent_config fresh,
                        reload_trigger trigger) {
  reload_plan plan{running, {}, {}};
  std::vector<const setting*> changed;
  for (const auto* row : sorted_settings()) {
    if (setting_text(running, row->key) == setting_text(fresh, row->key))
      continue;
    if (!row->is_reloadable)
      plan.needs_restart.emplace_back(row->key);
    else if (trigger == reload_trigger::file_change &&
             is_tls_policy_setting(*row))
      plan.needs_operator.emplace_back(row->key);
    else
      changed.push_back(row);
  }
  // A new certificate may depend on a new CA, so TLS changes as a whole.
  const bool applies_tls = plan.needs_operator.empty();
  for (const auto* row : changed)
    if (applies_tls || !is_certificate_setting(*row))
      plan.config.setting_values[std::string(row->key)] =
          setting_text(fresh, row->key);
  if (applies_tls)
    take_reloadable_tls(plan.config.tls, fresh.tls);
  take_reloadable_settings(plan.config, std::move(fresh));
  return plan;
}

std::vector<std::string> certificate_paths(const agent_config& config) {
  std::vector<std::string> paths;
  for (const auto* row : all_settings())
    if (is_certificate_setting(*row))
      if (auto quoted = setting_text(config, row->key); quoted.size() > 2)
        paths.push_back(quoted.substr(1, quoted.size() - 2));
  return paths;
}

} // namespace praetor::actors
