#pragma once

// What a server says about the token of a fetch; see view_protocol.hpp.

#include "actors/serving/serving.hpp"

namespace praetor::actors {

/// False if the endpoint may succeed with a token that does not exist, so that
/// its views must be charged to an address.
bool verifies_token(const http::request& request);

std::string view_stamp(const serving_parts& with, const std::string& token);

/// While this stays the same, a stamp changes only with its own token.
std::string stamp_inputs(const serving_parts& with);

std::optional<span> time_to_expiry(const serving_parts& with,
                                   const std::string& secret);

/// Tokens with equal scopes get equal responses to the query. Returns nothing
/// if the token is not valid for it, or needs its own subscription.
std::optional<std::string> shareable_scope(const serving_parts& with,
                                           const model::read_query& query,
                                           const std::string& secret);

} // namespace praetor::actors
