#include "http/warning_header.hpp"

#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::http {

rendered_ptr with_warnings(const rendered_ptr& response,
                           const std::vector<std::string>& warnings) {
  // By default, nginx has 4 KiB for all headers.
  constexpr std::size_t line_bytes_max = 1100;
  constexpr std::size_t header_bytes_max = 3000;
  if (warnings.empty())
    return response;
  std::vector<std::string> lines;
  std::size_t bytes = 0;
  for (const auto& warning : warnings) {
    auto line = warning.substr(0, line_bytes_max);
    std::ranges::replace_if(
        line, [](char c) { return c < ' ' || c > '~'; }, '?');
    bytes += line.size() + 1;
    if (bytes > header_bytes_max) {
      lines.push_back("the agent's log has " +
                      std::to_string(warnings.size() - lines.size()) + " more");
      break;
    }
    lines.push_back(std::move(line));
  }
  auto copy = std::make_shared<rendered>(*response);
  copy->headers.push_back({"X-Praetor-Warning", join_with(lines, "\t")});
  return copy;
}

std::vector<std::string> split_warnings(const std::string& value) {
  return value.empty() ? std::vector<std::string>() : split_on(value, '\t');
}

} // namespace praetor::http
