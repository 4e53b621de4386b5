#include "protocol/base/fair/fair_rate.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor {
namespace {

// One client in this many shares the counter of a given heavy client.
constexpr std::size_t share_counters = 4093;

// Shares cover a few seconds of a rate, but enough requests to differ.
constexpr double share_period_seconds = 4;
constexpr double share_period_min = 32;

std::size_t share_counter_of(client_id client) {
  return static_cast<std::uint64_t>(client) % share_counters;
}

// A quarter, as in `fair_quota`. It has room for a whole request unless that
// would take long to repay.
double overdraft_of(double rate, double burst) {
  if (rate == 0 || burst == 0)
    return 0;
  return std::max(burst / 4, rate >= 1 ? 2.0 : 0.0);
}

} // namespace

void recent_shares::add(client_id client) {
  counts_.resize(share_counters);
  highest_ = std::max(highest_, ++counts_[share_counter_of(client)]);
  if (++events_ < period_)
    return;
  events_ = 0;
  highest_ /= 2;
  for (auto& count : counts_)
    count /= 2;
}

double recent_shares::share_of(client_id client) const {
  return counts_.empty() ? 0 : counts_[share_counter_of(client)] / highest_;
}

fair_rate::fair_rate(double rate, int burst)
    : rate_(rate), burst_(burst), tokens_(burst),
      admitted_(std::max(share_period_min, rate * share_period_seconds)) {
  PRAETOR_ASSERT(rate >= 0);
  PRAETOR_ASSERT(burst >= 0);
}

bool fair_rate::take(client_id client, instant now) {
  if (refilled_at_ != instant{})
    tokens_ =
        std::min(burst_, tokens_ + rate_ * in_seconds(now - refilled_at_));
  refilled_at_ = now;
  if (tokens_ + overdraft_of(rate_, burst_) * (1 - admitted_.share_of(client)) <
      1)
    return false;
  tokens_ -= 1;
  admitted_.add(client);
  return true;
}

// Each rejection earns the credit for one exception. A heavier client needs
// more credit to be left over, and one with half of the top count gets none.
bool fair_shedding::spares(client_id client) {
  constexpr double credit_max = 256;
  excess_.add(client);
  const bool is_spared =
      credit_ >= 1 + 2 * credit_max * excess_.share_of(client);
  credit_ = is_spared ? credit_ - 1 : std::min(credit_ + 1, credit_max);
  return is_spared;
}

} // namespace praetor
