#include "http/cli/text.hpp"

#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::http::cli {

std::vector<std::string> split_list(std::string_view list, char separator) {
  std::vector<std::string> items;
  for (std::size_t start = 0; start < list.size();) {
    auto end = std::min(list.find(separator, start), list.size());
    if (auto item = trimmed(list.substr(start, end - start)); !item.empty())
      items.emplace_back(item);
    start = end + 1;
  }
  return items;
}

} // namespace praetor::http::cli
