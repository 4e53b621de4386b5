#pragma once

// The command line of `praetor sim`.

#include "actors/sim/diagram/picture.hpp"
#include "actors/sim/faults/faults.hpp"
#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::actors::sim {

struct command_options {
  std::uint64_t seed = 1;
  std::uint64_t nodes = 5;
  std::uint64_t seconds = 60;      // of fault injection, in virtual time
  std::uint64_t hunt = 0;          // number of seeds to run; 0: a single run
  std::uint64_t jobs = 0;          // 0: one per core
  const profile* faults = nullptr; // null: the default profile
  std::string trace_file;
  std::string script;
  std::string picture;
  std::string coverage_file;
  picture_options timeline; // the part of the run that `picture` shows
  bool shrinks = false;
  bool help = false;
};

/// Parses the arguments after `sim`. Errors after -h are ignored.
result<command_options>
parse_command_options(const std::vector<std::string>& args);

/// The output of `praetor sim -h`.
std::string command_help();

} // namespace praetor::actors::sim
