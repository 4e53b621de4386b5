#include "actors/host/steps.hpp"

#include "actors/backup/backup_location.hpp"
#include "actors/base/log.hpp"
#include "actors/base/log_queue.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/local_api.hpp"
#include "actors/net/sockets.hpp"
#include "actors/node/enroll.hpp"
#include "http/records/operator/backup_cipher.hpp"
#include "protocol/base/public_text.hpp"
#include "storage/disk/posix_disk.hpp"

#include <iostream>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

status obtain_identity(const http::cli::host_setup& setup,
                       const agent_config& config, agent_events& events) {
  if (setup.is_init)
    return init_cluster(config, setup.certificate_ttl);
  log_options options;
  options.level = setup.is_foreground ? config.log.level : "WARN";
  options.json = config.log.json;
  if (auto ok = start_log(options, std::make_shared<log_hub>()); !ok)
    return ok;
  auto joined = join_cluster(config, *setup.token, events, setup.timeout);
  flush_log();
  return joined;
}

// Other users could otherwise replace the private subdirectories.
void restrict_data_dir(const std::string& data_dir) {
  struct stat info {};
  if (::stat(data_dir.c_str(), &info) == 0 && (info.st_mode & S_ISVTX) == 0)
    ::chmod(data_dir.c_str(), info.st_mode & ~mode_t{S_IWGRP | S_IRWXO});
}

} // namespace

result<agent_config> load_setup_config(std::vector<std::string> flags) {
  flags.emplace_back("-hcl=enrollment { enabled = false }");
  std::ostringstream usage;
  return load_config(flags, usage);
}

bool sets_up_server(const http::cli::host_setup& setup) {
  return setup.is_init ||
         (setup.token && setup.token->role == model::host_role::server);
}

bool has_damaged_token(const http::cli::host_setup& setup) {
  return !setup.token && setup.token.failure().code != errc::not_found;
}

status check_setup_config(const http::cli::host_setup& setup,
                          const agent_config& config, host_data data) {
  if ((setup.is_init || setup.token) && config.server != sets_up_server(setup))
    return bad_input(config.server
                         ? "the agent is configured as a server (-server), but "
                           "the join token is for a client"
                         : "a server cannot have the setting server = false");
  // The agent would find this only after the join token has been used.
  auto probe = io::bind_udp(config.addresses.bind, 0);
  if (!probe)
    return named("bind_addr (-bind)", probe.failure());
  ::close(*probe);
  if (data == host_data::member || data == host_data::enrolled)
    return check_runnable(config);
  if (setup.is_init &&
      (config.bootstrap_expect > 1 || config.non_voting_server))
    return bad_input("the first server starts alone and votes; remove "
                     "bootstrap_expect (-bootstrap-expect) and read_replica");
  if (!setup.is_init && (config.bootstrap || config.bootstrap_expect > 0))
    return bad_input("this server could start a cluster of its own; remove "
                     "bootstrap and bootstrap_expect (-bootstrap-expect)");
  return check_runnable(config);
}

status check_backup_setup(const http::cli::host_setup& setup,
                          const agent_config& config) {
  if (!config.server)
    return {};
  const auto& backups = config.backups;
  auto keys = http::read_backup_keys(backups.encryption_key_file);
  if (!keys)
    return named("snapshot.encryption_key_file", keys.failure());
  if (auto ok = check_bucket_settings(backups.path); !ok)
    return named("snapshot.path", ok.failure());
  if (!backups.has_path || backups.has_key_file || !keys->empty())
    return {};
  // Neither a recovery from encrypted backups nor the replacement of a server
  // during an outage of the bucket may fail here. The agent checks again before
  // it uploads anything.
  auto ok = check_unencrypted_backups(backups.path, config.data_dir);
  if (ok || ok.failure().code == errc::denied ||
      (setup.is_init && ok.failure().code == errc::io))
    return ok;
  return {};
}

status enroll_data_dir(const http::cli::host_setup& setup,
                       const agent_config& config) {
  agent_events events;
  if (auto ok = events.open(); !ok)
    return ok;
  auto data = inspect_host_data(setup, config);
  if (!data)
    return data.failure();
  if (*data == host_data::enrolled)
    return !setup.is_init && setup.token
               ? obtain_identity(setup, config, events)
               : status();
  const auto& directory = config.data_dir;
  if (*data != host_data::member)
    restrict_data_dir(directory);
  if (config.server)
    if (auto ok =
            storage::posix_disk().create_directory(directory + "/backups");
        !ok)
      return ok;
  if (*data != host_data::unused)
    return obtain_identity(setup, config, events);
  // An identity must never be next to the Raft log of another cluster.
  auto aside = set_data_aside(directory);
  if (!aside)
    return aside.failure();
  auto ok = obtain_identity(setup, config, events);
  if (ok || load_host_identity(directory) || !put_data_back(directory, *aside))
    std::cerr << "The unused loopback cluster was set aside in " << *aside
              << ".\n";
  return ok;
}

status print_welcome(const agent_config& config) {
  auto api = http::cli::wait_for_cluster(config.data_dir, 1min);
  if (!api)
    return api.failure();
  auto local = find_local_api(config);
  auto ui =
      config.ui && local.socket_path.empty()
          ? local.scheme + "://" + local.host_and_port + config.ui_content_path
          : "";
  auto text = ::isatty(STDOUT_FILENO) == 1
                  ? http::cli::create_welcome(*api, ui)
                  : http::cli::welcome_without_secrets(config.data_dir);
  if (!text)
    return text.failure();
  std::cout << "\n" + *text + "\n" << std::flush;
  return {};
}

void warn_of_weak_settings(const agent_config& config) {
  auto expect = [](bool is_enabled, const char* protection) {
    if (!is_enabled)
      std::cerr << "Warning: the configuration turns off " << protection
                << ".\n";
  };
  expect(config.acl.default_policy == "deny",
         "default-deny ACLs (acl.default_policy)");
  expect(config.encryption.verify_incoming && config.encryption.verify_outgoing,
         "encrypt_verify_incoming or encrypt_verify_outgoing");
}

int report_setup(const http::cli::host_setup& setup, const status& outcome) {
  if (outcome)
    return 0;
  std::cerr << "Failed to " << (setup.is_init ? "create" : "join")
            << " the cluster: " << without_secrets(outcome.failure().text)
            << '\n';
  return 1;
}

} // namespace praetor::actors
