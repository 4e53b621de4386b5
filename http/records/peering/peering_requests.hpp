#pragma once

// Decodes and validates the bodies of the requests that create peerings.

#include "http/peering_action.hpp"

namespace praetor::http {

result<peering_action> read_peering_token_request(std::string_view body);
result<peering_action> read_peering_establish_request(std::string_view body);

} // namespace praetor::http
