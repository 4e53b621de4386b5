#pragma once

// A real agent as a child of the lab, through crashes and restarts. It never
// outlives the lab.

#include "protocol/base/result.hpp"

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace praetor::actors::lab {

class agent_process {
public:
  /// The agent's output is added to the file `log`.
  agent_process(std::vector<std::string> arguments, std::string log)
      : arguments_(std::move(arguments)), log_(std::move(log)) {}

  status start();
  /// As `kill -9`.
  void kill();
  void set_paused(bool on);

  /// Notices if the agent has ended by itself.
  bool is_up();
  bool is_paused() const { return is_paused_; }
  /// Whether it has the socket with that inode open.
  bool has_socket(const std::string& inode) const;

private:
  std::vector<std::string> arguments_;
  std::string log_;
  pid_t pid_ = 0; // 0: it is down
  bool is_paused_ = false;
};

/// The inode of the socket at the other end of a connection on this machine.
std::optional<std::string> inode_of_peer(int socket);

} // namespace praetor::actors::lab
