#include "actors/host/setup.hpp"

#include "actors/base/spare_blocks.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/template.hpp"
#include "actors/host/background_join.hpp"
#include "actors/host/own_address.hpp"
#include "actors/host/saved_flags.hpp"
#include "actors/host/steps.hpp"
#include "actors/host/unit_setup.hpp"
#include "actors/messages/job_board.hpp"
#include "protocol/health/wording.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>

namespace praetor::actors {
namespace {

// Returns nothing if an address is configured, or the agent finds the right one
// by itself. An enrolled host keeps the address that it has.
result<std::vector<std::string>>
choose_address_flags(const http::cli::host_setup& setup,
                     const std::vector<std::string>& flags) {
  const std::vector<std::string> none;
  const auto given = read_given_settings(flags);
  const auto config = load_setup_config(flags);
  if (!given ||
      (!config && config.failure().cause != error_cause::no_private_address))
    return none;
  const bool is_enrolled =
      load_host_identity(given->config.data_dir).has_value();
  if (config && (is_enrolled || !is_any_address(given->addresses.bind) ||
                 !given->addresses.advertise.empty()))
    return none;
  auto chooser = setup;
  if (is_enrolled) // it must start without its servers
    chooser.timeout = span(1);
  auto bind = choose_bind_address(chooser);
  if (!bind && is_enrolled)
    bind = choose_bind_address({});
  if (!bind)
    return bind.failure();
  if (auto address = expand_template(*bind, read_interfaces());
      config && address && *address == config->addresses.advertise)
    return none;
  return std::vector{"-bind=" + *bind};
}

/// Returns the configuration of the enrolled agent.
result<agent_config>
enroll_in_foreground(const http::cli::host_setup& setup,
                     const std::vector<std::string>& flags) {
  auto config = load_setup_config(flags);
  if (!config)
    return config;
  auto data = inspect_host_data(setup, *config);
  if (!data)
    return data.failure();
  if (auto ok = check_setup_config(setup, *config, *data); !ok)
    return ok.failure();
  // This command also restarts a server, which backups must not prevent.
  const bool is_restart = *data == host_data::enrolled;
  auto ok = is_restart ? status() : check_backup_setup(setup, *config);
  if (ok)
    ok = enroll_data_dir(setup, *config);
  auto enrolled = ok ? reload_config(flags) : ok.failure();
  if (enrolled && !is_restart && enrolled->backups != config->backups)
    if (ok = check_backup_setup(setup, *enrolled); !ok)
      return named(inherited_backups_note, ok.failure());
  return enrolled;
}

// A new program image has no join token in its arguments, where every local
// user could read it. Signals stay blocked, so none is lost.
error replace_with_agent(std::vector<std::string> words,
                         const std::vector<std::string>& flags) {
  words.insert(words.begin(), program_invocation_name);
  words.insert(words.end(), flags.begin(), flags.end());
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (auto& word : words)
    pointers.push_back(word.data());
  pointers.push_back(nullptr);
  std::error_code ignored;
  auto program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  static_cast<void>(std::fflush(stdout));
  ::execv(program.c_str(), pointers.data());
  return fail(errc::io,
              "failed to run the agent: " + health::system_error_text(errno));
}

void welcome_in_foreground(const agent_config& config) {
  // The output is the log here, and `docker run -t` stores it.
  if (!config.log.json)
    std::cout << http::cli::welcome_without_secrets(config.data_dir);
}

void publish_tokens_forever(const std::function<status()>& publish) {
  static constexpr job_kind job{
      .name = "kubernetes-tokens",
      .problem = "Failed to publish the join tokens and the CA in Kubernetes",
      .advice = "New pods need them. Check that the API server is reachable, "
                "and restore the chart's objects with: helm upgrade",
      .is_leader_only = true};
  for (span pause = 1s;; pause = std::min<span>(pause + 1s, 5s)) {
    std::this_thread::sleep_for(pause);
    process_jobs().report(job, publish());
  }
}

int run_in_foreground(const http::cli::host_setup& setup,
                      const agent_runner& run_agent) {
  auto remembered = with_saved_flags(setup.agent_flags);
  if (!remembered)
    return report_setup(setup, remembered.failure());
  auto flags = *std::move(remembered);
  if (sets_up_server(setup))
    flags.insert(flags.begin(), "-server");
  auto chosen = choose_address_flags(setup, flags);
  if (!chosen)
    return report_setup(setup, chosen.failure());
  flags.insert(flags.begin(), chosen->begin(), chosen->end());
  auto config = enroll_in_foreground(setup, flags);
  if (!config && config.failure().code == errc::timed_out &&
      !setup.retry_command.empty())
    config = replace_with_agent(setup.retry_command, {});
  if (!config)
    return report_setup(setup, config.failure());
  // A full disk must not prevent the start.
  chosen->insert(chosen->end(), setup.agent_flags.begin(),
                 setup.agent_flags.end());
  if (auto ok = save_flags(config->data_dir, *chosen); !ok)
    std::cerr << "Warning: failed to save the flags: " << ok.failure().text
              << '\n';
  warn_of_weak_settings(*config);
  if (setup.publish_tokens && !setup.token)
    std::thread(publish_tokens_forever, setup.publish_tokens).detach();
  else if (setup.is_init)
    welcome_in_foreground(*config);
  else
    return report_setup(setup,
                        replace_with_agent(setup.restart_command, flags));
  return run_agent(flags);
}

} // namespace

int set_up_host(const http::cli::host_setup& setup,
                const agent_runner& run_agent) {
  if (setup.is_foreground && has_damaged_token(setup))
    return report_setup(setup, setup.token.failure());
  own_spare_blocks.end_keeping();
  // Secret files have private modes, but their owner must keep its access.
  ::umask(::umask(0) & (S_IRWXG | S_IRWXO));
  ::unsetenv("PRAETOR_JOIN_TOKEN"); // script checks would inherit it
  if (setup.may_join_in_background)
    if (auto code = join_in_background(setup))
      return *code;
  if (!setup.is_foreground)
    return set_up_unit(setup);
  const int code = run_in_foreground(setup, run_agent);
  static_cast<void>(std::fflush(stdout));
  ::_exit(code); // threads may still run
}

} // namespace praetor::actors
