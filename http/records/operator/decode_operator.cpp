#include "http/records/decode_parts.hpp"

namespace praetor::http {

result<model::autopilot_config> read_autopilot(std::string_view body) {
  model::autopilot_config out;
  out.cleanup_dead_servers = false;
  out.last_contact_threshold = out.server_stabilization_time = span{};
  out.max_trailing_logs = 0;
  auto fields = [&](json_field& f) {
    return f.boolean("CleanupDeadServers", out.cleanup_dead_servers) ||
           parts::duration(f, "LastContactThreshold",
                           out.last_contact_threshold) ||
           f.integer("MaxTrailingLogs", out.max_trailing_logs) ||
           f.integer("MinQuorum", out.min_quorum) ||
           parts::duration(f, "ServerStabilizationTime",
                           out.server_stabilization_time) ||
           f.string("RedundancyZoneTag", out.redundancy_zone_tag) ||
           f.boolean("DisableUpgradeMigration",
                     out.disable_upgrade_migration) ||
           f.string("UpgradeVersionTag", out.upgrade_version_tag) ||
           f.integer("CreateIndex", out.created) ||
           f.integer("ModifyIndex", out.modified);
  };
  auto ok = parts::read_struct(body, "api.AutopilotConfiguration",
                               "AutopilotConfiguration", fields);
  if (!ok)
    return ok.failure();
  out.created = out.modified = 0;
  return out;
}

result<std::string> read_gossip_key(std::string_view body) {
  std::string key;
  std::string token;
  bool local_only = false;
  std::uint64_t relay_factor = 0;
  auto fields = [&](json_field& f) {
    return f.string("Key", key) || f.string("Token", token) ||
           f.integer("RelayFactor", relay_factor) ||
           f.boolean("LocalOnly", local_only);
  };
  return parts::read_into(key, body, "agent.keyringArgs", "keyringArgs",
                          fields);
}

} // namespace praetor::http
