#include "actors/migration/host/preflight.hpp"

#include "actors/config/node_settings.hpp"
#include "actors/offline/new_server.hpp"
#include "http/cli/connect/envoy_version.hpp"
#include "http/doctor/migration.hpp"
#include "http/json/members.hpp"
#include "protocol/base/strings.hpp"

#include <filesystem>

namespace praetor::actors::host_move {
namespace {

std::string first_items(std::vector<std::string> items) {
  constexpr std::size_t items_max = 5;
  if (auto size = items.size(); size > items_max) {
    items.resize(items_max);
    items.push_back("and " + std::to_string(size - items_max) + " more");
  }
  return join_with(items, ", ");
}

status discover_servers(move_context& host) {
  auto seeds = host.options.servers;
  std::vector<std::string> failures;
  if (seeds.empty()) {
    seeds = host.units.record.servers;
    auto mirrored = host.agent.mirrored_addresses();
    if (!mirrored)
      failures.push_back(mirrored.failure().text);
    else
      for (int port :
           std::set{default_lan_port, host.files.config.ports.serf_lan})
        for (const auto& address : *mirrored)
          seeds.push_back(host_and_port(address, port));
  }
  for (const auto& seed : seeds) {
    auto servers = list_servers(host.files, seed);
    if (servers) {
      host.servers = *std::move(servers);
      return {};
    }
    failures.push_back(servers.failure().text);
  }
  return fail(
      errc::unavailable,
      (failures.empty()
           ? "Consul's catalog shows no praetor server; run `praetor migrate "
             "start` first, and use a token with node:read for all nodes"
           : failures.back()) +
          ". To name a server, use -join=HOST:PORT");
}

bool check_servers(move_context& host) {
  auto& report = host.report;
  if (auto ok = discover_servers(host); !ok) {
    report.reject("gossip", ok.failure().text);
    return false;
  }
  report.pass("gossip", host.files.gossip_keys.empty()
                            ? "not encrypted"
                            : "praetor accepts this host's key");
  host.units.record.servers.clear();
  std::vector<std::string> reached;
  for (const auto& server : host.servers) {
    host.units.record.servers.push_back(server.gossip_address);
    auto pinged = ping_server(host.files, server);
    auto called = pinged
                      ? call_server(host.files, server, "/v1/status/leader", "")
                      : pinged.failure();
    if (called)
      reached.push_back(server.name);
    else
      report.reject("servers",
                    server.name + ": " + called.failure().text +
                        "; check the firewall and this host's certificates");
  }
  const auto& tls = host.files.config.tls;
  if (!reached.empty())
    report.pass("servers",
                "connected to " + first_items(reached) +
                    (tls.verify_outgoing || tls.requests_certificate()
                         ? " with TLS"
                         : ""));
  return !reached.empty() || report.skips("servers");
}

void check_migration(move_context& host) {
  auto migration = read_migration(host);
  if (!migration)
    return host.report.reject(
        "migration",
        "failed to read the phase: " + migration.failure().text +
            (migration.failure().code == errc::denied
                 ? "; pass a Consul token with operator:read in -token-file"
                 : ""));
  // Unlike the end of a migration, its current phase cannot be skipped.
  const auto* name = host.phase == "none" ? "migration" : "phase";
  if (auto ok = check_phase(host.phase, host.target); !ok)
    return host.report.reject(name, ok.failure().text);
  host.report.pass("migration", "the phase is " + host.phase);
  // A broken bridge must not keep a host from the side that has the state.
  if (host.options.back || host.phase != "coexisting")
    return;
  // An error alone may concern a single record of another host.
  constexpr std::chrono::seconds lag_max{10};
  for (auto origin : {host_agent::consul, host_agent::praetor})
    if (mirror_lag(*migration, origin) > lag_max)
      return host.report.reject(
          "bridge",
          "the catalog is not being mirrored; see `praetor migrate status`");
}

bool runs_replaced_envoy() {
  std::error_code failed;
  for (std::filesystem::directory_iterator process("/proc", failed), end;
       process != end; process.increment(failed))
    if (std::filesystem::read_symlink(process->path() / "exe", failed)
            .filename() == "envoy (deleted)")
      return true;
  return false;
}

void check_envoy(move_context& host) {
  const auto& ports = host.files.config.ports;
  if ((ports.grpc <= 0 && ports.grpc_tls <= 0) || !host.agent.has_proxies())
    return host.report.pass("envoy", "not used");
  auto version = http::cli::installed_envoy_version(host.options.envoy_binary);
  if (version.empty())
    return host.report.warn("envoy", "this host has proxies, but their version "
                                     "is unknown; use -envoy-binary");
  auto support = http::cli::envoy_support_of(version);
  if (support.is_too_old)
    host.report.reject("envoy", support.problem + "; upgrade it first");
  else if (!support.problem.empty())
    host.report.warn("envoy", support.problem);
  else if (runs_replaced_envoy())
    host.report.warn("envoy", "a proxy still runs an earlier Envoy program; "
                              "restart it after the move");
  else
    host.report.pass("envoy", "version " + version);
}

void check_local_setup(move_context& host) {
  const auto& files = host.files;
  if (files.problems.empty())
    host.report.pass("files",
                     "the agent's user can use " + files.config.data_dir);
  else
    host.report.reject("files", first_items(files.problems));
  if (host.options.back && !files.extended_checks.empty())
    host.report.reject("configuration",
                       "Consul does not support ExpectStatus, ExpectBody and "
                       "TagsWhenPassing; remove them from " +
                           first_items(files.extended_checks));
  if (host.options.back)
    return;
  for (const auto& warning : files.config.warnings)
    host.report.warn("configuration", warning);
  if (files.config.acl.enabled && files.agent_token.empty() &&
      !files.config.tls.auto_config.enabled)
    host.report.warn("configuration",
                     "no agent token is saved; one that was set through the "
                     "API is lost when the agent stops");
  for (std::string hook : {"ExecStartPre", "ExecStartPost"})
    if (!host.units.properties(host_agent::consul)[hook].empty())
      host.report.warn("units", hook + " of Consul's unit is not copied; add "
                                       "it with: systemctl edit praetor");
  check_envoy(host);
}

status record_health(move_context& host) {
  auto health = host.agent.health();
  if (!health)
    return health.failure();
  for (const auto& id : host.files.service_ids)
    if (!health->contains(id))
      return fail(errc::denied,
                  "the agent does not show the service " + id +
                      "; reload it, or use a token with service:read");
  host.units.record.health = *health;
  // What the catalog lacks now would also fail the move and the return.
  return host.agent.verify(*health);
}

void check_health(move_context& host) {
  const auto& health = host.units.record.health;
  auto recorded = host.units.record.is_pending ? status() : record_health(host);
  if (recorded)
    return host.report.pass("health", counted(health.size() - health.count(""),
                                              "service", "services") +
                                          " to compare after the move");
  // A broken or fenced agent is a reason to move.
  if (recorded.failure().code != errc::denied &&
      (host.options.back || host.phase == "cut-over" ||
       !host.units.properties(host_agent::consul).has_process()))
    host.report.warn("health", recorded.failure().text);
  else
    host.report.reject("health", recorded.failure().text);
}

void warn_of_impact(move_report& report, const char* check,
                    const result<std::vector<std::string>>& affected,
                    const char* impact, const char* no_impact) {
  if (!affected)
    report.warn(check, "unknown: " + affected.failure().text);
  else if (affected->empty())
    report.pass(check, no_impact);
  else
    report.warn(check, impact + first_items(*affected));
}

} // namespace

result<boost::json::value> read_migration(move_context& host) {
  const std::string path = http::doctor::migration_path;
  auto migration = host.agent.get(path);
  if (!migration && host.servers.empty())
    if (auto ok = discover_servers(host); !ok)
      return ok.failure();
  for (const auto& server : host.servers)
    if (!migration)
      migration = call_server(host.files, server, path, host.agent.token());
  if (migration)
    host.phase = http::text_of(*migration, "Phase");
  return migration;
}

std::chrono::duration<double> mirror_lag(const boost::json::value& migration,
                                         host_agent origin) {
  const auto& copy = http::member_of(
      migration, origin == host_agent::praetor ? "ToConsul" : "FromConsul");
  boost::json::error_code ignored;
  return std::chrono::duration<double>(
      http::member_of(copy, "LagSeconds").to_number<double>(ignored));
}

status check_phase(const std::string& phase, host_agent agent) {
  if (phase == "coexisting" ||
      (phase == "cut-over" && agent == host_agent::praetor))
    return {};
  if (phase == "cut-over")
    return fail(
        errc::conflict,
        "praetor has the keys and locks; run `praetor migrate rollback` first");
  if (phase == "none")
    return fail(errc::conflict,
                "no migration is in progress; run `praetor migrate start`, or "
                "use -skip-check=migration if it has ended with the data in " +
                    agent_title(agent));
  return fail(errc::conflict, "the phase is " +
                                  (phase.empty() ? "unknown" : phase) +
                                  "; see `praetor migrate status`");
}

void run_preflight(move_context& host) {
  if (host_units::selected() == host.target) {
    // A cut-over may have followed the interruption.
    if (host.options.back)
      check_migration(host);
    return;
  }
  check_local_setup(host);
  if (host.options.back || check_servers(host))
    check_migration(host);
  check_health(host);
  if (host.phase == "cut-over") // Consul's locks no longer count
    return;
  warn_of_impact(host.report, "locks", host.agent.sessions(),
                 "these sessions will end and release their locks: ",
                 "this host has no sessions");
  warn_of_impact(host.report, "instances", host.agent.sole_instances(),
                 "this host has the last healthy instance of: ",
                 "no service depends on this host alone");
}

} // namespace praetor::actors::host_move
