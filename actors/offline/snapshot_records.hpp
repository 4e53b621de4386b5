#pragma once

// Reads the records of a snapshot for `snapshot inspect` and `snapshot decode`.

#include "http/cli/cli.hpp"

namespace praetor::actors {

/// Visits the type and size of every record, in either snapshot format.
status measure_snapshot(const http::cli::snapshot_source& source,
                        const http::cli::record_size_visitor& visit);

/// Prints every record as a line of JSON with Consul's fields. A snapshot in
/// praetor's format is converted first, with a warning about what that loses.
status decode_snapshot(const http::cli::snapshot_source& source,
                       const http::cli::streams& console);

} // namespace praetor::actors
