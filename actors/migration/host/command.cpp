#include "actors/migration/host/command.hpp"

#include "actors/migration/host/preflight.hpp"
#include "protocol/base/duration.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>
#include <csignal>
#include <ostream>
#include <spdlog/spdlog.h>
#include <thread>
#include <unistd.h>

namespace praetor::actors::host_move {
namespace {

using model::move_result;
using move_clock = std::chrono::steady_clock;

constexpr span health_poll_interval = std::chrono::milliseconds(500);
// A new agent inherits the status of TTL checks and the mirror's copies.
constexpr span stable_health_min = std::chrono::seconds(2);
constexpr span mirror_wait_max = std::chrono::seconds(15);
// Consul can take a minute to register a member that it has just pruned.
constexpr span return_timeout_min = std::chrono::seconds(90);

// Unlike Consul's addresses, these remain valid after `migrate finish`.
std::vector<std::string> join_flags(const move_context& host) {
  const auto& config = host.files.config;
  std::vector<std::string> flags;
  for (const auto& server : host.servers) {
    flags.push_back("-retry-join=" + server.gossip_address);
    if (config.tls.auto_config.enabled)
      flags.push_back(
          "-hcl=auto_config { server_addresses = [" +
          boost::json::serialize(boost::json::value(server.rpc_address)) +
          "] }");
  }
  return flags;
}

void allow_interruption(bool is_allowed) {
  for (int number : {SIGINT, SIGTERM})
    std::signal(number, is_allowed ? SIG_DFL : SIG_IGN);
}

class systemd_steps final : public model::host_steps {
public:
  explicit systemd_steps(move_context& host)
      : host_(host), units_(host.units) {}

  status prepare() override {
    units_.record.is_pending = true;
    auto ok = units_.save_record();
    if (ok && host_.target == host_agent::praetor)
      ok = units_.adopt(join_flags(host_));
    return ok ? units_.enable_both() : ok;
  }

  status select(host_agent agent) override {
    allow_interruption(false); // until the host has an agent again
    // An interrupted commit may have disabled the unit.
    if (agent != host_.target)
      if (auto ok = units_.enable_both(); !ok)
        return ok;
    return host_units::select(agent);
  }

  status stop(host_agent agent) override {
    host_.report.progress("Stopping " + units_.name(agent));
    return units_.stop(agent);
  }

  status start(host_agent agent) override {
    host_.report.progress("Starting " + units_.name(agent));
    return units_.start(agent);
  }

  status await_health(host_agent agent) override {
    allow_interruption(true);
    auto timeout = host_.options.timeout;
    if (agent != host_.target)
      timeout = std::max(timeout, return_timeout_min);
    host_.report.progress("Waiting up to " + format_duration(timeout) +
                          " for the services");
    auto deadline = move_clock::now() + timeout;
    for (auto since = move_clock::now();;
         std::this_thread::sleep_for(health_poll_interval)) {
      auto healthy = host_.agent.verify(units_.record.health);
      if (healthy && move_clock::now() - since >= stable_health_min)
        return await_mirror(agent, since + health_poll_interval);
      if (healthy)
        continue;
      since = move_clock::now();
      if (units_.has_failed(agent))
        return fail(errc::unavailable, "the agent exits; run: journalctl -u " +
                                           units_.name(agent));
      if (since >= deadline)
        return healthy;
    }
  }

  status may_return_to(host_agent agent) override {
    // If the servers have become unreachable, the last known phase decides.
    std::ignore = read_migration(host_);
    return check_phase(host_.phase, agent);
  }

  status commit(host_agent agent) override {
    if (auto ok = units_.disable(other_agent(agent)); !ok)
      return ok;
    units_.record.is_pending = false;
    units_.record.health.clear();
    return units_.save_record();
  }

private:
  // The next instance must not move before the other side sees this one again.
  status await_mirror(host_agent agent, move_clock::time_point healthy_since) {
    if (host_.report.skips("migration"))
      return {};
    for (; move_clock::now() - healthy_since < mirror_wait_max;
         std::this_thread::sleep_for(health_poll_interval)) {
      const std::chrono::duration<double> age =
          move_clock::now() - healthy_since;
      auto migration = read_migration(host_);
      if (!migration)
        continue;
      if (host_.phase == "cut-over" || host_.phase == "none")
        return check_phase(host_.phase, agent);
      if (host_.phase == "coexisting" && mirror_lag(*migration, agent) <= age)
        return {};
    }
    if (agent == host_agent::consul && host_.phase != "coexisting")
      return check_phase(host_.phase, agent);
    host_.report.warn("bridge", "the other side may not see this host yet; see "
                                "`praetor migrate status`");
    return {};
  }

  move_context& host_;
  host_units& units_;
};

// Success must not hide a host that runs Consul after the cut-over.
model::move_outcome confirm_consul(const http::cli::host_move_options& options,
                                   move_report& report, host_units units) {
  auto files =
      read_agent_files(units.properties(host_agent::consul), units.record);
  if (!files)
    return {move_result::unchanged};
  move_context host{options, report, std::move(units), *std::move(files)};
  if (read_migration(host) && host.phase == "cut-over")
    return {move_result::refused,
            check_phase(host.phase, host.target).failure().text};
  return {move_result::unchanged};
}

model::move_outcome check_and_move(const http::cli::host_move_options& options,
                                   move_report& report, host_units units) {
  auto target = options.back ? host_agent::consul : host_agent::praetor;
  const model::host_position from{host_units::selected(),
                                  units.record.is_pending};
  bool is_settled = from.selected == target && !from.is_pending &&
                    units.properties(target).has_process();
  if (is_settled && options.back)
    return confirm_consul(options, report, std::move(units));
  if (is_settled && !units.properties(host_agent::consul).has_process())
    return {move_result::unchanged};
  auto refuse = [&](const char* check, const error& cause) {
    report.reject(check, cause.text);
    return model::move_outcome{move_result::refused, "a check has failed"};
  };
  if (from.selected != target) {
    if (auto ok = units.check(target); !ok)
      return refuse("units", ok.failure());
    report.pass("units", units.name(target) + " can replace " +
                             units.name(from.selected));
  }
  if (!options.agent_flags.empty())
    units.record.agent_flags = options.agent_flags;
  auto files = read_agent_files(units.properties(from.selected), units.record);
  if (!files)
    return refuse("configuration", files.failure());
  report.pass("configuration", "valid for the node " + files->config.node_name);
  move_context host{options, report, std::move(units), *std::move(files)};
  run_preflight(host);
  if (report.has_failure())
    return {move_result::refused, "a check has failed"};
  if (options.dry_run)
    return {move_result::ready};
  if (report.skips("health"))
    host.units.record.health.clear();
  systemd_steps steps(host);
  return model::run_host_move(steps, from, target);
}

} // namespace

int execute(const http::cli::host_move_options& options,
            http::cli::call& command) {
  const std::string context = "Failed to move the host";
  if (::geteuid() != 0)
    return command.refuse(context + ": the command must run as root");
  if (::access("/run/systemd/system", F_OK) != 0)
    return command.refuse(context +
                          ": it does not run systemd; stop one agent, and "
                          "start the other with the same user and flags");
  auto lock = storage::directory_lock::take("/run/praetor-migrate");
  if (!lock && lock.failure().code == errc::conflict)
    return command.refuse(context + ": another `migrate host` is running");
  auto units = lock ? host_units::read(options.consul_unit) : lock.failure();
  if (!units)
    return command.refuse(context, units);
  // The move continues if the SSH connection breaks.
  std::signal(SIGHUP, SIG_IGN);
  std::signal(SIGPIPE, SIG_IGN);
  spdlog::set_level(spdlog::level::off); // the checks report the same failures
  move_report report(options, command);
  auto outcome = check_and_move(options, report, *std::move(units));
  auto code = report.conclude(outcome, host_units::selected());
  command.to.out.flush();
  command.to.err.flush();
  ::_exit(code); // the threads of the server probe are still running
}

} // namespace praetor::actors::host_move
