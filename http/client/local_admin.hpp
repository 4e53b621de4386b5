#pragma once

// Local administration of an enrolled host. A private directory contains a
// socket of the HTTP API and a token, which is sent only to that socket. A
// server has a management token, and a client agent one for itself only.

#include "http/client/settings.hpp"

namespace praetor::http::client {

inline constexpr const char* packaged_data_dir = "/var/lib/praetor";
inline constexpr const char* admin_directory_name = "cluster";
inline constexpr const char* admin_socket_name = "admin.sock";
inline constexpr const char* owner_token_name = "owner-token";
/// The addresses of the server's HTTP API, one on each line.
inline constexpr const char* admin_addresses_name = "http-addresses";

/// Returns a short path that refers to this directory until the process exits,
/// even if the directory is renamed. The path of a socket has only 107 bytes.
result<std::string> pin_admin_directory(const std::string& data_dir);

std::string local_data_dir(const overrides& flags, const environment& env);

/// Directs `resolved` to the server of -data-dir, or fails. Without that flag,
/// does so for this host's server if it is accessible, and if neither a token
/// nor another agent was selected. A client agent qualifies only for a command
/// that `is_for_agent`. Waits briefly for an agent that may be starting.
status select_local_admin(const overrides& flags, const environment& env,
                          settings& resolved, bool is_for_agent = false);

/// The token with which the owner of the selected host can read the catalog.
/// Empty if it is unreadable.
std::string read_host_dns_token(const settings& selected);

} // namespace praetor::http::client
