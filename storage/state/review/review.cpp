#include "storage/state/review/review.hpp"

#include "protocol/base/public_text.hpp"

namespace praetor::storage {

void add_listing(health::finding finding, const std::set<std::string>& names,
                 review_findings& out) {
  constexpr std::size_t name_bytes_max = 300;
  if (names.empty())
    return;
  std::vector<std::string> shortened;
  shortened.reserve(names.size());
  for (const auto& name : names)
    shortened.push_back(name.substr(0, name_bytes_max));
  finding.what += ": " + printable(health::listed(shortened)) + ".";
  out.push_back(std::move(finding));
}

} // namespace praetor::storage
