#include "actors/config/gateway_federation.hpp"

#include "http/cloud/discover.hpp"

namespace praetor::actors {
namespace {

const char* gateway_federation_obstacle(const agent_config& config) {
  const auto& tls = config.tls.rpc;
  if (!config.server)
    return "requires 'server = true'";
  if (config.node_name.find('/') != std::string::npos)
    return "requires that 'node_name' not contain '/' characters";
  if (!config.join.retry_join_wan.empty() ||
      !config.join.start_join_wan.empty())
    return "is incompatible with 'retry_join_wan' and 'start_join_wan'";
  if (config.ports.serf_wan <= 0)
    return "requires 'ports.serf_wan'";
  if (config.node_transport == "basp")
    return "requires 'node_transport = \"link\"'";
  if (tls.cert_file.empty() || tls.key_file.empty() ||
      (tls.ca_file.empty() && tls.ca_path.empty()))
    return "requires TLS for internal RPC: set 'ca_file', 'cert_file' and "
           "'key_file'";
  return nullptr;
}

status check_primary_gateways(agent_config& config) {
  auto& entries = config.join.primary_gateways;
  // This depends on the host's interfaces, and has caused a warning already.
  std::erase_if(entries, [](const auto& one) { return one.starts_with("{{"); });
  for (const auto& entry : entries)
    if (http::cloud::is_auto_join(entry))
      if (auto ok = http::cloud::check_auto_join(entry); !ok)
        return bad_input("'primary_gateways': " + ok.failure().text);
  return {};
}

} // namespace

status check_gateway_federation(agent_config& config) {
  const std::string setting =
      "'connect.enable_mesh_gateway_wan_federation=true'";
  const bool is_enabled = config.connect.enable_mesh_gateway_wan_federation;
  const bool has_gateways = !config.join.primary_gateways.empty();
  const bool is_primary = config.primary_datacenter == config.datacenter;
  if (is_enabled && !config.connect.enabled)
    return bad_input(setting + " requires 'connect.enabled=true'");
  if (has_gateways && !config.server)
    return bad_input("'primary_gateways' requires 'server = true'");
  if (has_gateways && is_primary)
    return bad_input("'primary_gateways' should only be configured in a "
                     "secondary datacenter");
  if (!is_enabled) {
    if (has_gateways)
      return bad_input("'primary_gateways' requires " + setting);
  } else if (const auto* obstacle = gateway_federation_obstacle(config)) {
    return bad_input(setting + " " + obstacle);
  } else if (!is_primary && !has_gateways) {
    config.warnings.emplace_back(
        "'primary_gateways' is empty: a new secondary datacenter cannot reach "
        "the primary without it");
  }
  return check_primary_gateways(config);
}

} // namespace praetor::actors
