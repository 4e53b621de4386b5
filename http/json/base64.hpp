#pragma once

// Base64 in its standard and its URL alphabet (RFC 4648, sections 4 and 5).

#include "protocol/base/result.hpp"

#include <string>
#include <string_view>

namespace praetor::http {

void append_base64(std::string& out, std::string_view bytes);
std::string encode_base64(std::string_view bytes);
/// Uses the URL alphabet, without padding.
std::string encode_base64url(std::string_view bytes);

/// The bytes behind standard base64; line breaks are skipped. The error reads
/// as Go's: "illegal base64 data at input byte 3".
result<std::string> decode_base64(std::string_view text);
/// The same for the URL alphabet without padding (RFC 7515, section 2).
result<std::string> decode_base64url(std::string_view text);

} // namespace praetor::http
