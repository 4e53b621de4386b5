#include "protocol/raft/patience.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor::raft {

patience::patience(span timeout) : timeout_(timeout) {
  PRAETOR_ASSERT(timeout_ > span{});
}

void patience::outlasted(span silence, instant now) {
  PRAETOR_ASSERT(silence >= span{});
  auto carried = silence <= most() ? silence : span{};
  for (auto& peak : silences_) {
    peak.note({}, now); // drops expired silences before the comparison
    auto displaced = std::min(carried, peak.longest());
    peak.note(carried, now);
    carried = displaced;
  }
}

span patience::limit(std::uint64_t elections_failed) const {
  auto usual = std::max(timeout_, 2 * silences_.back().longest());
  auto times = std::min<std::uint64_t>(elections_failed, patience_growth_max);
  auto limit = std::min(usual * static_cast<span::rep>(times + 1), most());
  PRAETOR_ASSERT(limit >= timeout_);
  return limit;
}

} // namespace praetor::raft
