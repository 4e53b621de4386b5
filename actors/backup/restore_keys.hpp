#pragma once

#include "actors/backup/snapshot_archiver.hpp"

namespace praetor::actors {

/// Makes keys what they were at an earlier index, by one command. Answers what
/// that has changed.
caf::typed_response_promise<http::rendered_ptr>
restore_keys(snapshot_archiver_ptr self, const keys_request& asked);

} // namespace praetor::actors
