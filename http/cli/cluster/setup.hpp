#pragma once

// What `cluster init` and `cluster join` pass to actors/host/, and print.

#include "http/cli/call.hpp"
#include "protocol/model/enrollment/join_token.hpp"

namespace praetor::http::cli {

struct host_setup {
  bool is_init = false;
  bool is_foreground = false;
  std::vector<std::string> agent_flags; // each "-name=value"
  span certificate_ttl = model::host_certificate_ttl_default;
  span timeout{}; // of joining; 0: none
  /// A script, as of cloud-init, must not wait without a limit.
  bool may_join_in_background = false;
  /// `errc::not_found` without a token, which an enrolled host does not need.
  result<model::join_token> token = fail(errc::not_found, "no join token");
  /// Runs with the agent's flags after a join in the foreground.
  std::vector<std::string> restart_command{"agent"};
  /// If set, it replaces this process when an election has timed out.
  std::vector<std::string> retry_command;
  /// If set, a thread calls it periodically while the agent runs.
  std::function<status()> publish_tokens;
};

int cluster_init(call& c);
int cluster_join(call& c);

/// Waits until the server of the directory answers for its cluster.
result<client::client> wait_for_cluster(const std::string& data_dir,
                                        span timeout);

/// The join commands and the login for the UI, with new tokens. `ui_url` is
/// empty if the UI is disabled.
result<std::string> create_welcome(const client::client& api,
                                   const std::string& ui_url);
/// The commands that create those tokens, for output that may be logged.
std::string welcome_without_secrets(const std::string& data_dir);

} // namespace praetor::http::cli
