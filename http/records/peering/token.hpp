#pragma once

// The text of a peering token: Consul's JSON object in base64.

#include "protocol/peering/token.hpp"

namespace praetor::http {

std::string encode_peering_token(const praetor::peering::token& token);

/// Also validates the token. Errors never contain its secret.
result<praetor::peering::token> decode_peering_token(std::string_view text);

} // namespace praetor::http
