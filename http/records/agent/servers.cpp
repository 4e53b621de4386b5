#include "http/records/agent/servers.hpp"

#include "http/json/write.hpp"
#include "http/records/agent/debug_settings.hpp"
#include "http/replies.hpp"
#include "protocol/base/duration.hpp"

#include <ctime>

namespace praetor::http {
namespace {

using system_time = std::chrono::system_clock::time_point;

std::string format_stable_since(const server_status& server, system_time now) {
  auto unix_seconds = std::chrono::system_clock::to_time_t(
      now -
      std::chrono::duration_cast<system_time::duration>(server.stable_for));
  std::tm calendar{};
  gmtime_r(&unix_seconds, &calendar);
  char text[32];
  auto size = std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &calendar);
  return {text, size};
}

// Rounds down to milliseconds, because finer digits are only noise.
std::string format_last_contact(const server_status& server) {
  if (server.is_leader)
    return "0s";
  if (!server.since_last_contact)
    return "-1ns"; // Consul's value for "never"
  return format_duration(std::chrono::floor<std::chrono::milliseconds>(
      *server.since_last_contact));
}

// A server of another cluster is alive in gossip, although Raft never hears it.
const char* serf_status(const server_status& server) {
  return server.is_healthy || server.is_foreign ? "alive" : "failed";
}

const char* raft_role(const server_status& server) {
  if (server.is_leader)
    return "leader";
  if (server.is_voter)
    return "voter";
  return server.is_foreign ? "none" : "non-voter";
}

void write_replication_fields(json_writer& json, const server_status& server) {
  json.field("LastContact", format_last_contact(server));
  json.field("LastTerm", server.last_term);
  json.field("LastIndex", server.last_index);
  json.field("Healthy", server.is_healthy);
}

void write_autopilot_health(json_writer& json, const cluster_health& cluster,
                            system_time now) {
  json.key("Servers");
  json.begin_array();
  for (auto& server : cluster.servers) {
    json.begin_object();
    json.field("ID", server.id);
    json.field("Name", server.name);
    json.field("Address", server.address);
    json.field("SerfStatus", serf_status(server));
    json.field("Version", server.version);
    json.field("Leader", server.is_leader);
    write_replication_fields(json, server);
    json.field("Voter", server.is_voter);
    json.field("StableSince", format_stable_since(server, now));
    json.end_object();
  }
  json.end_array();
}

void write_autopilot_state(json_writer& json, const cluster_health& cluster,
                           system_time now) {
  json.field("OptimisticFailureTolerance", cluster.failure_tolerance);
  json.key("Servers");
  json.begin_object();
  for (auto& server : cluster.servers) {
    json.key_text(server.id);
    json.begin_object();
    json.field("ID", server.id);
    json.field("Name", server.name);
    json.field("Address", server.address);
    json.field("NodeStatus", serf_status(server));
    json.field("Version", server.version);
    write_replication_fields(json, server);
    json.field("StableSince", format_stable_since(server, now));
    json.field("ReadReplica", false);
    json.field("Status", raft_role(server));
    json.key("Meta");
    debug::write(json, server.meta);
    json.field("NodeType", server.is_voter ? "voter" : "non-voter");
    json.end_object();
  }
  json.end_object();
  for (auto& server : cluster.servers)
    if (server.is_leader)
      json.field("Leader", server.id);
  json.key("Voters");
  json.begin_array();
  for (auto& server : cluster.servers)
    if (server.is_voter)
      json.string(server.id);
  json.end_array();
}

} // namespace

rendered_ptr
render_raft_configuration(const std::vector<server_status>& servers,
                          bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.key("Servers");
  json.begin_array();
  for (auto& server : servers) {
    json.begin_object();
    json.field("ID", server.id);
    json.field("Node", server.name);
    json.field("Address", server.address);
    json.field("Leader", server.is_leader);
    json.field("ProtocolVersion", "3");
    json.field("Voter", server.is_voter);
    json.field("LastIndex", server.last_index);
    json.end_object();
  }
  json.end_array();
  json.field("Index", std::uint64_t{0}); // always 0 in Consul too
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_cluster_health(const cluster_health& cluster,
                                   agent::health_form form, system_time now,
                                   bool pretty) {
  bool is_health_endpoint = form == agent::health_form::health;
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Healthy", cluster.is_healthy);
  json.field("FailureTolerance", cluster.failure_tolerance);
  if (is_health_endpoint)
    write_autopilot_health(json, cluster, now);
  else
    write_autopilot_state(json, cluster, now);
  json.end_object();
  auto response = json_reply(std::move(body), pretty);
  if (cluster.is_healthy || !is_health_endpoint)
    return response;
  // Monitoring systems detect an unhealthy cluster by the status code.
  auto unhealthy = std::make_shared<rendered>(*response);
  unhealthy->status = 429;
  unhealthy->content_type = "text/plain; charset=utf-8";
  return unhealthy;
}

rendered_ptr render_backup_status(const backup_status& backups, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Enabled", backups.is_enabled);
  json.key("Last");
  if (backups.last) {
    json.begin_object();
    json.field("File", backups.last->path);
    json.field("Time", format_rfc3339(backups.last->created_at));
    json.field("AgeSeconds", backups.last->age_seconds);
    json.field("Size", backups.last->bytes);
    json.end_object();
  } else {
    json.null();
  }
  json.key("Failure");
  if (!backups.failure.empty()) {
    json.begin_object();
    json.field("Time", format_rfc3339(backups.failed_at));
    json.field("Reason", backups.failure);
    json.end_object();
  } else {
    json.null();
  }
  if (backups.is_enabled) {
    json.field("Location", backups.location);
    json.field("IntervalSeconds", backups.interval_seconds);
    json.field("Retain", backups.retain);
    json.field("Thinned", backups.is_thinned);
    json.field("Key", backups.key);
    json.field("Warning", backups.warning);
  }
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
