#include "http/xds/stream_balance.hpp"

#include <algorithm>

namespace praetor::http::xds {

void stream_balance::update(const server_situation& current, instant now) {
  if (!current.is_isolated || !situation_.is_isolated)
    isolated_since_ = now;
  situation_ = current;
  is_evacuating_ =
      current.servers > 1 &&
      (current.is_leaving || now - isolated_since_ >= stream_isolation_max);
}

void stream_balance::forget_old_rejections(instant now) {
  std::erase_if(rejected_, [&](const auto& entry) {
    return now - entry.second.last >= stream_rejection_memory;
  });
}

// The margin of a tenth leaves room on some server for every proxy.
std::size_t stream_balance::share() const {
  auto divisor = 10 * std::max<std::size_t>(situation_.healthy_servers, 1);
  return std::max(stream_share_min,
                  ((11 * situation_.proxies) + divisor - 1) / divisor);
}

stream_balance::verdict stream_balance::admit(const std::string& proxy,
                                              std::size_t streams,
                                              instant now) {
  if (situation_.healthy_servers <= 1 || streams < share()) {
    rejected_.erase(proxy);
    return verdict::within_share;
  }
  auto& past = rejected_.try_emplace(proxy, rejections{now, now}).first->second;
  past.last = now;
  if (past.count >= stream_rejections_max &&
      now - past.first >= stream_rejection_time)
    return verdict::above_share;
  ++past.count;
  return verdict::rejected;
}

std::size_t stream_balance::to_drain(std::size_t streams) const {
  // These proxies get no updates here, so a whole share moves in 3 s.
  if (is_evacuating_)
    return std::min(streams, stream_share_min + (share() / 12));
  if (situation_.healthy_servers <= 1 || streams <= share())
    return 0;
  return std::min(streams - share(), 1 + (share() / 100));
}

} // namespace praetor::http::xds
