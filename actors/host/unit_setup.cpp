#include "actors/host/unit_setup.hpp"

#include "actors/config/flags.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/local_api.hpp"
#include "actors/host/failed_join.hpp"
#include "actors/host/own_address.hpp"
#include "actors/host/steps.hpp"
#include "actors/host/unit.hpp"
#include "http/cli/systemd.hpp"
#include "http/json/members.hpp"
#include "protocol/health/wording.hpp"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>

namespace praetor::actors {
namespace {

struct unit_plan {
  agent_unit unit;
  agent_config config;
  host_data data = host_data::none;
  boost::json::object previous; // the settings file before and after
  boost::json::object settings;
};

status control_agent_unit(const char* verb) {
  auto done = http::cli::systemctl({verb, agent_unit_name});
  return done ? status() : done.failure();
}

result<agent_config> load_unit_config(const agent_unit& unit,
                                      const std::vector<std::string>& more) {
  auto flags = unit.flags;
  flags.insert(flags.end(), more.begin(), more.end());
  return load_setup_config(flags);
}

result<boost::json::object>
flags_to_settings(const std::vector<std::string>& words,
                  const agent_unit& unit) {
  auto flags = parse_agent_flags(words);
  if (!flags)
    return flags.failure();
  if (!flags->config_paths.empty() || !flags->hcl.empty() ||
      !flags->config_format.empty())
    return bad_input("-config-dir, -config-file, -config-format and -hcl need "
                     "-foreground; put the settings into " +
                     unit.config_dir);
  merge_unit_settings(flags->values, flags->lists);
  if (auto* backups = flags->values.if_contains("snapshot");
      backups != nullptr &&
      http::text_of(*backups, "path") == packaged_backup_dir)
    backups->get_object()["path"].get_string() += '/';
  return flags->values;
}

/// Overrides the package's single server on loopback.
status plan_new_host(const http::cli::host_setup& setup, bool has_bind_flag,
                     unit_plan& plan) {
  const bool is_server = sets_up_server(setup);
  std::vector<std::string> flags{is_server ? "-server" : "-server=false",
                                 "-bootstrap-expect=0"};
  if (!has_bind_flag && plan.config.addresses.bind == "127.0.0.1") {
    auto bind = choose_bind_address(setup);
    if (!bind)
      return bind.failure();
    flags.push_back("-bind=" + *bind);
  }
  flags.insert(flags.end(), setup.agent_flags.begin(), setup.agent_flags.end());
  auto config = load_unit_config(plan.unit, flags);
  auto settings = flags_to_settings(flags, plan.unit);
  if (!config || !settings)
    return config ? settings.failure() : config.failure();
  plan.config = *std::move(config);
  merge_unit_settings(plan.settings, *settings);
  // After an interruption, the unit must not start as an insecure agent.
  merge_unit_settings(plan.settings,
                      {{"enrollment", boost::json::object{{"enabled", true}}}});
  struct stat backups {};
  if (!is_server)
    plan.settings.erase("snapshot");
  else if (plan.config.backups.path.empty() &&
           ::stat(packaged_backup_dir, &backups) == 0 &&
           backups.st_uid == plan.unit.account.user)
    merge_unit_settings(
        plan.settings,
        {{"snapshot", boost::json::object{{"path", packaged_backup_dir}}}});
  return {};
}

/// Checks everything that can be checked while the agent still runs.
result<unit_plan> plan_unit(const http::cli::host_setup& setup,
                            const result<agent_unit>& unit) {
  if (has_damaged_token(setup))
    return setup.token.failure();
  if (!unit)
    return unit.failure();
  auto previous = read_unit_settings(*unit);
  auto changes = flags_to_settings(setup.agent_flags, *unit);
  if (!previous || !changes)
    return (previous ? changes : previous).failure();
  auto config = load_unit_config(*unit, setup.agent_flags);
  if (!config)
    return config.failure();
  if (auto present = load_unit_config(*unit, {});
      present && std::filesystem::path(present->data_dir) / "" !=
                     std::filesystem::path(config->data_dir) / "")
    return bad_input("-data-dir differs from that of praetor.service, " +
                     present->data_dir +
                     "; add -foreground, or change "
                     "data_dir and the unit's ReadWritePaths first");
  auto data = inspect_host_data(setup, *config);
  if (!data)
    return data.failure();
  unit_plan plan{*unit, *std::move(config), *data, *previous, *previous};
  merge_unit_settings(plan.settings, *changes);
  if (*data == host_data::none || *data == host_data::unused)
    if (auto ok = plan_new_host(setup, changes->contains("bind_addr"), plan);
        !ok)
      return ok.failure();
  if (auto ok = check_setup_config(setup, plan.config, *data); !ok)
    return ok.failure();
  return plan;
}

// The shell's AWS settings and file permissions are not those of the agent.
// Prints a failure after `context`, and returns the exit code.
int check_unit_backups(const http::cli::host_setup& setup,
                       const agent_unit& unit, const agent_config& config,
                       const char* context = "backups") {
  if (!config.server)
    return 0;
  const auto variables = unit_environment(unit);
  auto code = run_as_unit_user(unit, [&] {
    ::clearenv();
    for (const auto& [name, value] : variables)
      ::setenv(name.c_str(), value.c_str(), 1);
    auto ok = check_backup_setup(setup, config);
    return ok ? 0 : report_setup(setup, named(context, ok.failure()));
  });
  return code ? *code : report_setup(setup, code.failure());
}

// Backups must not prevent the restart or the repair of an enrolled server.
int check_planned_backups(const http::cli::host_setup& setup,
                          const unit_plan& plan) {
  const bool is_unchanged = plan.data == host_data::enrolled &&
                            http::member_of(plan.settings, "snapshot") ==
                                http::member_of(plan.previous, "snapshot");
  return is_unchanged ? 0 : check_unit_backups(setup, plan.unit, plan.config);
}

// The settings come first: with the package's, a reboot after the enrollment
// would make a joining server bootstrap a cluster of its own.
result<int> enroll_unit(const http::cli::host_setup& setup,
                        const unit_plan& plan) {
  if (auto ok = write_unit_settings(plan.unit, plan.settings); !ok)
    return ok.failure();
  auto effective = load_unit_config(plan.unit, {});
  if (!effective)
    return effective.failure();
  const auto& config = plan.config;
  if (effective->server != config.server ||
      effective->bootstrap != config.bootstrap ||
      effective->node_name != config.node_name ||
      effective->addresses != config.addresses)
    return fail(errc::conflict, "the unit's flags or a later file override " +
                                    plan.unit.settings_path() +
                                    "; remove the role, the node "
                                    "name and the addresses there");
  const auto* directory = config.data_dir.c_str();
  if (::mkdir(directory, S_IRWXU) == 0 &&
      ::lchown(directory, plan.unit.account.user, plan.unit.account.group) != 0)
    return fail(errc::io, "failed to set the owner of " + config.data_dir +
                              ": " + health::system_error_text(errno));
  return run_as_unit_user(plan.unit, [&] {
    return report_setup(setup, enroll_data_dir(setup, config));
  });
}

void restore_unit(const unit_plan& plan, bool was_active) {
  auto undone = write_unit_settings(plan.unit, plan.previous);
  static_cast<void>(control_agent_unit("reset-failed"));
  if (undone && was_active)
    undone = control_agent_unit("restart");
  if (undone)
    std::cerr << "The agent has its previous settings.\n";
  else
    std::cerr << "Failed to restore the previous agent: "
              << undone.failure().text << '\n';
}

int reconfigure_unit(const http::cli::host_setup& setup,
                     const unit_plan& plan) {
  const bool was_active = control_agent_unit("is-active").has_value();
  if (auto ok = control_agent_unit("stop"); !ok)
    return report_setup(setup, ok);
  auto enrolled = enroll_unit(setup, plan);
  const int code =
      enrolled ? *enrolled : report_setup(setup, enrolled.failure());
  if (code == 0 || (plan.data != host_data::enrolled &&
                    load_host_identity(plan.config.data_dir)))
    return code;
  const auto& join = plan.config.join;
  const bool is_first =
      plan.data == host_data::none || plan.data == host_data::unused;
  if (is_first &&
      (!setup.is_init || !join.retry_join.empty() || !join.start_join.empty()))
    stop_until_enrolled(plan.unit, plan.previous);
  else
    restore_unit(plan, was_active);
  return code;
}

// The agent of an enrolled host is stopped only if the token changes its
// identity.
int repeat_unit_setup(const http::cli::host_setup& setup,
                      const unit_plan& plan) {
  constexpr int must_stop = 3;
  auto code = run_as_unit_user(plan.unit, [&] {
    auto ok = enroll_data_dir(setup, plan.config);
    return !ok && ok.failure().cause == error_cause::data_dir_in_use
               ? must_stop
               : report_setup(setup, ok);
  });
  if (!code)
    return report_setup(setup, code.failure());
  return *code == must_stop ? reconfigure_unit(setup, plan) : *code;
}

status wait_until_joined(const agent_config& config, span timeout) {
  if (config.server) {
    auto api = http::cli::wait_for_cluster(config.data_dir, timeout);
    return api ? status() : api.failure();
  }
  auto local = find_local_api(config);
  if (local.scheme != "http")
    return {}; // HTTPS may require a client certificate
  http::client::settings how;
  how.host = local.host_and_port;
  how.socket_path = local.socket_path;
  how.uses_proxy = false;
  const http::client::client api(how);
  auto request = api.read("/v1/status/leader");
  request.timeout = 10s;
  auto deadline = std::chrono::steady_clock::now() + timeout;
  while (std::chrono::steady_clock::now() < deadline) {
    auto leader = http::cli::fetch(api, request);
    if (leader && leader->is_string() && !leader->get_string().empty())
      return {};
    std::this_thread::sleep_for(200ms);
  }
  return fail(errc::timed_out,
              "the agent reaches no leader; check that the ports 8300/tcp, "
              "8301/tcp and 8301/udp are open between the hosts");
}

// Only the enrollment reveals the cluster's bucket, which the directory from
// `plan_new_host` would override.
status prefer_inherited_bucket(const unit_plan& plan) {
  auto identity = load_host_identity(plan.config.data_dir);
  if (!plan.config.backups.path.empty() || !identity ||
      inherited_bucket(*identity).empty())
    return {};
  auto settings = plan.settings;
  if (auto* backups = settings.if_contains("snapshot");
      backups != nullptr && backups->is_object())
    backups->get_object().erase("path");
  return write_unit_settings(plan.unit, settings);
}

int inherit_backup_settings(const http::cli::host_setup& setup,
                            const unit_plan& plan) {
  if (auto ok = prefer_inherited_bucket(plan); !ok)
    return report_setup(setup, ok);
  auto config = reload_config(plan.unit.flags);
  return plan.data == host_data::enrolled || !config
             ? 0
             : check_unit_backups(setup, plan.unit, *config,
                                  inherited_backups_note);
}

bool reaches_leader(const agent_unit& unit) {
  auto config = reload_config(unit.flags);
  return config && wait_until_joined(*config, 1s);
}

status start_enrolled_unit(const http::cli::host_setup& setup,
                           const unit_plan& plan) {
  auto config = reload_config(plan.unit.flags);
  if (!config)
    return config.failure();
  warn_of_weak_settings(*config);
  // Starts after an interruption may have reached the unit's limit.
  static_cast<void>(control_agent_unit("reset-failed"));
  for (const auto* verb : {"enable", "start"})
    if (auto ok = control_agent_unit(verb); !ok)
      return ok;
  if (auto ok = wait_until_joined(*config, 1min); !ok)
    return ok;
  std::cout << config->node_name << " is "
            << (plan.data == host_data::enrolled ? "already" : "now") << " a "
            << (config->server ? "server" : "client") << " of datacenter "
            << config->datacenter << ", at " << config->addresses.advertise
            << ".\n";
  return setup.is_init ? print_welcome(*config) : status();
}

} // namespace

int set_up_unit(const http::cli::host_setup& setup) {
  // The configuration must be read as the unit reads it.
  for (const std::string prefix : {"PRAETOR_", "CONSUL_"})
    for (const auto* name : {"DATA_DIR", "CONFIG_DIR", "LOCAL_CONFIG",
                             "BIND_INTERFACE", "CLIENT_INTERFACE"})
      ::unsetenv((prefix + name).c_str());
  std::error_code ignored;
  std::filesystem::current_path("/", ignored);
  const auto unit = open_agent_unit();
  auto plan = plan_unit(setup, unit);
  if ((plan ? check_planned_backups(setup, *plan)
            : report_setup(setup, plan.failure())) != 0) {
    if (unit && !setup.is_init)
      stop_unused_server(*unit);
    return 1;
  }
  const bool is_unchanged =
      plan->data == host_data::enrolled && plan->settings == plan->previous;
  const bool can_restore = plan->data == host_data::enrolled && !is_unchanged &&
                           control_agent_unit("is-active");
  const bool had_leader = can_restore && reaches_leader(plan->unit);
  int code = is_unchanged ? repeat_unit_setup(setup, *plan)
                          : reconfigure_unit(setup, *plan);
  if (code == 0)
    code = inherit_backup_settings(setup, *plan);
  if (code != 0)
    return code;
  auto started = start_enrolled_unit(setup, *plan);
  if (started)
    return 0;
  report_setup(setup, started);
  // Without a leader before, the new settings may be a part of the repair.
  if (had_leader || (can_restore && !control_agent_unit("is-active"))) {
    restore_unit(*plan, true);
    return 1;
  }
  std::cerr << "The host is enrolled. See 'journalctl -u praetor' for the "
               "cause, and then repeat this command.\nIf the host was revoked, "
               "stop the agent and move "
            << plan->config.data_dir << " away first.\n";
  return 1;
}

} // namespace praetor::actors
