#pragma once

// Helpers with which commands read JSON and print their results.

#include "http/client/json.hpp"
#include "http/json/base64.hpp"
#include "http/json/format.hpp"
#include "http/json/members.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/public_text.hpp"

#include <boost/json/value.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

/// Splits a list such as "a, b" and trims its items. Empty items are dropped.
std::vector<std::string> split_list(std::string_view list, char separator);

} // namespace praetor::http::cli
