#pragma once

// The real agents of a lab, and the folder with their data and logs.

#include "actors/lab/agent_process.hpp"
#include "actors/lab/layout.hpp"

namespace praetor::actors::lab {

class agents {
public:
  /// Starts each agent as a copy of this process, which has neither threads nor
  /// event loops yet.
  status start(const layout& plan, const agent_main& run);
  /// Kills them, and removes the folder.
  void end();

  std::vector<agent_process>& all() { return all_; }
  agent_process& operator[](std::size_t node) { return all_[node]; }
  std::string data_of(std::size_t node) const;
  std::string log_of(std::size_t node) const;

private:
  std::vector<std::string> flags_of(const layout& plan, std::size_t node) const;

  std::string folder_;
  std::vector<agent_process> all_;
};

} // namespace praetor::actors::lab
