#include "protocol/health/listeners.hpp"

#include <algorithm>
#include <utility>

namespace praetor::health {
namespace {

// A socket on "::" usually accepts IPv4 as well.
bool accepts_address(const ip_address& bound, const ip_address& target) {
  const bool is_wildcard = bound.bytes == ip_address().bytes;
  return bound == target || (is_wildcard && (!bound.is_v4() || target.is_v4()));
}

} // namespace

bool listener_table::has_listener(const tcp_addresses& addresses) const {
  for (const auto& [host, port] : addresses)
    for (auto next =
             std::ranges::lower_bound(by_port_, port, {}, &tcp_address::port);
         next != by_port_.end() && next->port == port; ++next)
      if (accepts_address(next->host.unmapped(), host.unmapped()))
        return true;
  return false;
}

bool listener_table::watch(watcher id, tcp_addresses addresses) {
  const bool is_listening = has_listener(addresses);
  watches_[id] = {std::move(addresses), is_listening};
  return is_listening;
}

std::vector<listener_table::event>
listener_table::update(tcp_addresses listeners, span cost) {
  // One expensive poll, as on a busy hypervisor, must not delay the next ones.
  constexpr int smoothing = 16;
  const auto outlier =
      2 * std::max(usual_cost_, listener_poll_min / listener_poll_cost_factor);
  usual_cost_ += (std::min(cost, outlier) - usual_cost_) / smoothing;
  if (!std::exchange(has_missing_, false) && listeners == last_list_)
    return {};
  by_port_ = last_list_ = std::move(listeners);
  std::ranges::sort(by_port_, {}, &tcp_address::port);
  std::vector<event> events;
  for (auto& [id, watched] : watches_) {
    const bool is_listed = has_listener(watched.addresses);
    watched.is_missing =
        watched.is_listening && !is_listed && !watched.is_missing;
    if (watched.is_missing)
      has_missing_ = true;
    else if (std::exchange(watched.is_listening, is_listed) != is_listed)
      events.push_back({id, is_listed});
  }
  return events;
}

span listener_table::next_poll() const {
  return has_missing_ ? listener_gap_max
                      : std::max(listener_poll_min,
                                 usual_cost_ * listener_poll_cost_factor);
}

} // namespace praetor::health
