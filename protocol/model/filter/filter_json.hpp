#pragma once

// Values inside the JSON text that proxies' definitions keep. The text is not
// validated: reading stops at whatever is not JSON.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

/// The text of a scalar, strings without quotes and escapes.
using json_judge = std::function<bool(const std::string&)>;

/// Follows the names from the value on; an array on the way stands for each
/// of its items. True when the judge is content with any value that is
/// reached. A name that an object lacks is judged as `absent`.
bool json_any(std::string_view json, const std::vector<std::string_view>& path,
              const std::string& absent, const json_judge& judge);

/// The items of the array that the names lead to; 0 when there is none.
std::size_t json_count(std::string_view json,
                       const std::vector<std::string_view>& path);

/// The names and the JSON values of an object's members, in order.
using json_member_list = std::vector<std::pair<std::string, std::string_view>>;
json_member_list json_members(std::string_view object);
/// The JSON values in an array.
std::vector<std::string_view> json_items(std::string_view array);
/// A string without quotes and escapes; any other value as it is.
std::string json_scalar(std::string_view value);

/// The text in quotes, with only the escapes that JSON requires.
std::string json_string(std::string_view text);

} // namespace praetor::model
