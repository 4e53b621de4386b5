#pragma once

#include "http/cli/snapshot/snapshot_input.hpp"
#include "http/file.hpp"

#include <string>
#include <string_view>

namespace praetor::http::cli {

/// Parses the words of a command whose only argument is a snapshot file.
/// Returns an exit code if the command is over.
std::optional<int> parse_file_name(call& c);

/// Reads and verifies an archive, and passes its state to `visit`. Progress
/// goes to `errors`, if that is a terminal.
result<archive_facts> read_snapshot(snapshot_input& file, std::ostream& errors,
                                    const state_visitor& visit = {});

/// Downloads a snapshot into the file `unverified`, reads it again and renames
/// it, so that an incomplete one never has the final name. Nothing is left of
/// one that fails. The response has no body.
result<client::response> save_snapshot(const client::client& api,
                                       client::request request,
                                       const std::string& name,
                                       const std::string& unverified,
                                       std::ostream& errors);

/// Sends the request with the file as its body.
result<client::response> upload_snapshot(const client::client& api,
                                         client::request request,
                                         snapshot_input& file,
                                         std::ostream& errors);

} // namespace praetor::http::cli
