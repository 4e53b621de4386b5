#pragma once

// MutualTLSMode = "permissive" admits clients without a certificate, so the
// operator has to allow it in the `mesh` entry first.

#include "protocol/model/mesh/discovery_chain.hpp"

namespace praetor::model {

bool is_permissive(const config_entry& entry);

/// Rejects an entry that switches to permissive mode without that permission.
/// An entry that is already permissive may stay so.
status check_permissive_tls(const config_entry& entry,
                            const entry_source& stored);

} // namespace praetor::model
