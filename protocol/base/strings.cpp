#include "protocol/base/strings.hpp"

#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor {

std::string join_with(const std::vector<std::string>& items,
                      std::string_view separator) {
  std::string text;
  for (const auto& item : items)
    text.append(text.empty() ? "" : separator).append(item);
  return text;
}

std::vector<std::string> split_on(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (;;) {
    auto end = std::min(text.find(separator), text.size());
    parts.emplace_back(text.substr(0, end));
    if (end == text.size())
      return parts;
    text.remove_prefix(end + 1);
  }
}

std::string upper_case(std::string_view text) {
  std::string upper(text);
  for (auto& c : upper)
    if (is_lower(c))
      c = static_cast<char>(c - 'a' + 'A');
  return upper;
}

std::string lower_case(std::string_view text) {
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(), to_lower);
  return lower;
}

} // namespace praetor
