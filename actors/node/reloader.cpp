#include "actors/node/reloader.hpp"

#include "actors/base/environment.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/container.hpp"
#include "actors/config/flags.hpp"
#include "actors/config/runnable.hpp"
#include "actors/config/tls_files.hpp"
#include "actors/gossip/keyring_file.hpp"
#include "actors/messages/job_board.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind reload_job{
    .name = "reload",
    .problem = "Failed to reload the configuration",
    .advice = "Correct the files before the agent restarts, then send it "
              "SIGHUP: systemctl reload praetor",
    .grace = {}};

constexpr job_kind restart_required_job{
    .name = "restart-required",
    .problem = "Changed settings are not in effect",
    .advice =
        "Restart the agent (servers one at a time): systemctl restart praetor",
    .level = health::severity::note,
    .grace = {}};

// A restart would then ignore `encrypt` too.
bool has_saved_gossip_keys(const agent_config& config) {
  if (config.tls.enrollment.is_applied)
    return true;
  auto ring = load_saved_lan_keyring(config);
  return ring && !ring->empty();
}

void log_unapplied_settings(const agent_config& previous,
                            const reload_plan& plan) {
  for (const auto& warning : plan.config.warnings)
    if (std::ranges::count(previous.warnings, warning) == 0)
      log::warn("agent: {}", warning);
  for (const auto& key : plan.needs_restart)
    log::warn("agent: a changed setting needs a restart: setting={}", key);
  for (const auto& key : plan.needs_operator)
    log::warn("agent: auto_reload_config keeps the previous TLS settings, "
              "because a change needs 'praetor reload': setting={}",
              key);
}

} // namespace

config_reloader::config_reloader(std::vector<std::string> args)
    : args_(std::move(args)) {
  auto flags = parse_agent_flags(args_);
  if (!flags)
    return; // loading the configuration reports the error
  add_container_settings(*flags, [](const std::string& name) {
    return environment_variable(name.c_str());
  });
  files_.watch_config(flags->config_paths, flags->config_format);
}

void config_reloader::watch_certificates(const agent_config& config) {
  const std::lock_guard guard(mutex_);
  files_.watch_certificates(certificate_paths(config));
}

bool config_reloader::poll_files() {
  const std::lock_guard guard(mutex_);
  return files_.poll();
}

result<std::vector<std::string>>
config_reloader::reload(node& running, reload_trigger trigger) {
  const std::lock_guard guard(mutex_);
  auto unapplied = apply_files(running, trigger);
  process_jobs().report(reload_job, unapplied);
  if (unapplied && unapplied->empty())
    process_jobs().forget(restart_required_job);
  else if (unapplied)
    process_jobs().fail(restart_required_job, join_with(*unapplied, ", "));
  return unapplied;
}

result<std::vector<std::string>>
config_reloader::apply_files(node& running, reload_trigger trigger) {
  log::info("agent: Reloading configuration...");
  auto fresh = reload_config(args_);
  if (!fresh)
    return fresh.failure();
  auto previous = running.current_config();
  // Continuing would drop mutual TLS and the host's tokens.
  if (previous->tls.enrollment.is_applied &&
      (!fresh->tls.enrollment.is_applied ||
       fresh->data_dir != previous->data_dir))
    return bad_input("this host is enrolled: data_dir must remain " +
                     previous->data_dir + ", with a readable cluster/identity");
  auto plan = plan_reload(*previous, *std::move(fresh), trigger);
  // If a new certificate is still missing, its arrival repeats the reload.
  files_.watch_certificates(certificate_paths(plan.config));
  if (auto ok = check_definitions(plan.config); !ok)
    return ok.failure();
  pin_tls_files(plan.config.tls);
  if (auto ok = check_host(plan.config); !ok)
    return bad_input("Failed reloading tls configuration: " +
                     ok.failure().text);
  if (auto ok = running.check_new_certificates(plan.config); !ok)
    return bad_input("Failed reloading tls configuration: " +
                     ok.failure().text + "; the previous files stay in use");
  if (has_saved_gossip_keys(*previous))
    std::erase(plan.needs_restart, "encrypt");
  set_log_level(plan.config.log.level);
  log_unapplied_settings(*previous, plan);
  running.redefine(std::move(plan.config));
  return std::move(plan.needs_restart);
}

} // namespace praetor::actors
