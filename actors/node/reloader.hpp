#pragma once

// Reloads the configuration of a running node. Any thread may call it.

#include "actors/config/file_watch.hpp"
#include "actors/config/reloadable.hpp"
#include "actors/node/node.hpp"

#include <mutex>

namespace praetor::actors {

class config_reloader {
public:
  /// `args` are the agent's flags. Construct it before loading the files.
  explicit config_reloader(std::vector<std::string> args);

  void watch_certificates(const agent_config& config);

  /// Returns the keys of the changed settings that need a restart. After an
  /// error, the node's configuration is unchanged.
  result<std::vector<std::string>> reload(node& running,
                                          reload_trigger trigger);

  /// See `file_watch::poll`.
  bool poll_files();

private:
  result<std::vector<std::string>> apply_files(node& running,
                                               reload_trigger trigger);

  std::vector<std::string> args_;
  std::mutex mutex_; // serializes reloads and guards `files_`
  file_watch files_;
};

} // namespace praetor::actors
