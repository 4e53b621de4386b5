#include "protocol/doctor/observer.hpp"

namespace praetor::health {

void observer::add_link(link_sample sample, instant now) {
  // The thresholds assume the default rate of one probe per second.
  if (!links_.empty() && links_.back().first == now)
    return;
  if (links_.size() == observations_max)
    links_.erase(links_.begin());
  links_.emplace_back(now, std::move(sample));
}

void observer::add_expired_instance(std::string id, instant now) {
  if (expired_.size() == observations_max)
    expired_.erase(expired_.begin());
  expired_.emplace_back(now, std::move(id));
}

void observer::on_terms(std::uint64_t current, std::uint64_t transfer) {
  const auto previous = term_;
  term_ = current;
  add_transfer_term(transfer);
  // Only transfers are fast enough to follow each other between two calls.
  if (previous > 0 && transfer - previous < observations_max)
    for (auto term = previous + 1; term < transfer; ++term)
      add_transfer_term(term);
}

void observer::add_transfer_term(std::uint64_t term) {
  if (term > 0 && term <= term_)
    transfers_.insert(term);
  if (transfers_.size() > observations_max)
    transfers_.erase(transfers_.begin());
}

void observer::add_first_term(std::uint64_t term) {
  if (term > 0 && (first_term_ == 0 || term < first_term_))
    first_term_ = term;
}

observations observer::current(instant now) const {
  observations seen;
  for (auto link = links_.rbegin(); link != links_.rend(); ++link)
    if (const auto age = now - link->first; age < std::chrono::minutes(1))
      seen.links.push_back(
          {link->second.peer, link->second.fault,
           static_cast<std::uint8_t>(age / std::chrono::seconds(1))});
  for (const auto& [at, id] : expired_)
    if (now - at < std::chrono::hours(1))
      seen.expired_instances.push_back(id);
  seen.transfer_terms.assign(transfers_.begin(), transfers_.end());
  seen.first_term = first_term_;
  return seen;
}

} // namespace praetor::health
