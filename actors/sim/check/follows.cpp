#include "actors/sim/check/follows.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor::actors::sim {
namespace {

std::string text_of(const applied_change& one) {
  return one.key + (one.value ? "=\"" + *one.value + "\"" : " removed") +
         " (index " + std::to_string(one.index) + ")";
}

// The changes of one index in the order of their keys. What came out of order
// otherwise stays so, and is noticed.
std::vector<applied_change> sorted(std::vector<applied_change> told) {
  for (auto first = told.begin(); first != told.end();) {
    auto last = std::find_if(first, told.end(), [&](auto& one) {
      return one.index != first->index;
    });
    std::sort(first, last, [](auto& a, auto& b) { return a.key < b.key; });
    first = last;
  }
  return told;
}

} // namespace

std::string check_follow(const std::vector<applied_change>& changes,
                         const follow& what) {
  auto trouble = [&](const std::string& why) {
    return "client " + std::to_string(what.client) + ", following changes of " +
           what.prefix + ": " + why;
  };
  auto heard = sorted(what.told);
  std::size_t next = 0;
  for (auto& real : changes) {
    PRAETOR_ASSERT(real.index > 0);
    auto covers = [&](auto& gap) {
      return real.index > gap.first && real.index <= gap.second;
    };
    if (!real.key.starts_with(what.prefix) || real.index > what.reached ||
        std::ranges::any_of(what.forgotten, covers))
      continue;
    if (next == heard.size())
      return trouble("did not receive " + text_of(real));
    auto& told = heard[next++];
    if (told.index != real.index || told.key != real.key ||
        told.value != real.value)
      return trouble("received " + text_of(told) + ", but " + text_of(real) +
                     " was next");
  }
  return next == heard.size()
             ? std::string()
             : trouble("received " + text_of(heard[next]) +
                       ", which never happened or is a duplicate");
}

} // namespace praetor::actors::sim
