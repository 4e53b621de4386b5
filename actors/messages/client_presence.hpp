#pragma once

#include <memory>

namespace praetor::actors {

/// Shows other threads whether a request's client still waits. The object
/// exists until the connection ends or the request is canceled.
struct client_presence {};

using presence_ref = std::weak_ptr<const client_presence>;

} // namespace praetor::actors
