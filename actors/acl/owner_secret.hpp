#pragma once

#include <string>

namespace praetor::actors {

/// The token with which the owner of an enrolled client agent administers it.
/// It is valid only for this process, so it needs no server and no revocation.
/// Empty if the system has no random bytes.
const std::string& owner_secret();

} // namespace praetor::actors
