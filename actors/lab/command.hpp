#pragma once

#include "actors/lab/agent_process.hpp"
#include "http/cli/cli.hpp"

namespace praetor::actors::lab {

/// `praetor lab`, without these two words. A lab that has begun ends the
/// process itself.
int command(const std::vector<std::string>& arguments,
            const http::cli::streams& to, const agent_main& run_agent);

// -- remote.cpp: commands for a lab that runs ---------------------------------

/// `praetor lab do`, `nodes` and `watch`, with that word first.
int remote_command(const std::vector<std::string>& arguments,
                   const http::cli::streams& to);

/// The answer of /v1/lab/nodes as a table.
std::string table_of_nodes(const std::string& json);

} // namespace praetor::actors::lab
