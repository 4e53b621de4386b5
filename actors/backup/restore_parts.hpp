#pragma once

#include "actors/backup/snapshot_archiver.hpp"

namespace praetor::actors {

/// Restores parts of an archive's state by commands, one after the other, and
/// answers what changed. Those that fail are tried again after the others, as
/// long as that helps.
caf::typed_response_promise<http::rendered_ptr>
restore_parts(snapshot_archiver_ptr self, const part_request& asked,
              const opened_archive& archive);

} // namespace praetor::actors
