#pragma once

// Which forwarded requests may rightly take long.

#include "actors/messages/remote.hpp"

namespace praetor::actors {

bool is_subscription(const std::vector<http::header>& headers);
bool follows_changes(const remote_request& request);
bool may_take_long(const remote_request& request);
/// A blocking query that moves to another server must end when its client
/// expects it to.
void shorten_wait(remote_request& request, span elapsed);

} // namespace praetor::actors
