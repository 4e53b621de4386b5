#pragma once

// Keeps the cluster's backups in the directory of every server, so that they
// outlive the one that saved them. A copy is the same file with the same label,
// and is marked with the writer ID of its directory.

#include "actors/backup/backup_writer.hpp"

namespace praetor::actors {

/// Expires old copies, and makes at most one new one. Blocks.
copy_outcome copy_backups(backup_writer_state& state,
                          const copy_request& request);

} // namespace praetor::actors
