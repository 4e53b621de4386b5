#pragma once

// The steps of setting up a host, both in the foreground and under systemd.

#include "actors/host/existing_data.hpp"

namespace praetor::actors {

/// Loads the agent's configuration, also if the host is not enrolled yet.
result<agent_config> load_setup_config(std::vector<std::string> flags);

bool sets_up_server(const http::cli::host_setup& setup);
bool has_damaged_token(const http::cli::host_setup& setup);

/// Rejects settings that contradict the command.
status check_setup_config(const http::cli::host_setup& setup,
                          const agent_config& config, host_data data);

/// Rejects a server's backup settings that cannot take effect. It must run with
/// the agent's user and environment, and may list a bucket.
status check_backup_setup(const http::cli::host_setup& setup,
                          const agent_config& config);

/// For a failure of that check with the settings from the enrollment.
inline constexpr const char* inherited_backups_note =
    "this host is enrolled; repeat the command once it can use the cluster's "
    "backup settings";

/// Gives the data directory an identity, unless it has one. The agent must be
/// stopped. Blocks the signals that stop an agent, and a join leaves threads.
status enroll_data_dir(const http::cli::host_setup& setup,
                       const agent_config& config);

/// Waits for the new cluster, and prints the next steps: with secrets only on a
/// terminal.
status print_welcome(const agent_config& config);

/// Names the protections that local settings turn off.
void warn_of_weak_settings(const agent_config& config);

/// Prints a failure, and returns the exit code.
int report_setup(const http::cli::host_setup& setup, const status& outcome);

} // namespace praetor::actors
