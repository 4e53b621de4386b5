#include "protocol/lookups/follower.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/stagger.hpp"

namespace praetor::notices {

void follower::follow(topic id, modify_index index) {
  if (topics_.size() < topics_max &&
      topics_.try_emplace(id, followed{index}).second)
    added_.insert(id);
}

void follower::unfollow(topic id) {
  if (topics_.erase(id) > 0 && added_.erase(id) == 0 && number_ > 0)
    removed_.insert(id);
}

void follower::end_session() {
  number_ = acknowledged_ = 0;
  pending_.reset();
  removed_.clear();
}

void follower::clear() {
  end_session();
  topics_.clear();
  added_.clear();
  position_ = 0;
}

bool follower::covers(topic id, modify_index index) const {
  auto found = topics_.find(id);
  return found != topics_.end() && found->second.is_confirmed &&
         found->second.changed_at <= index;
}

bool follower::outdates(topic id, modify_index index) const {
  auto found = topics_.find(id);
  return found != topics_.end() && found->second.changed_at > index;
}

instant follower::next_poll() const {
  if (!pending_)
    return topics_.empty() && number_ == 0 ? instant::max() : retry_at_;
  if (pending_ == poll_kind::waiting && (must_catch_up_ || !added_.empty()))
    return quick_at_ + (must_catch_up_ ? catch_up_spacing : add_spacing);
  return sent_at_ + (2 * poll_wait);
}

poll follower::take_poll(instant now) {
  if (pending_ && now >= sent_at_ + (2 * poll_wait))
    end_session();
  PRAETOR_ASSERT(pending_ != poll_kind::quick);
  // A waiting poll may be replaced before it arrives, so it adds no topics.
  const bool waits = number_ > 0 && !pending_;
  if (number_ == 0) {
    session_ = chance_.next();
    for (const auto& [id, state] : topics_)
      added_.insert(id);
  }
  poll request{session_, ++number_, acknowledged_, waits};
  request.removed.assign(removed_.begin(), removed_.end());
  removed_.clear();
  pending_ = waits ? poll_kind::waiting : poll_kind::quick;
  sent_at_ = now;
  if (waits)
    return request;
  quick_at_ = now;
  must_catch_up_ = false;
  for (auto id : std::exchange(added_, {})) {
    const auto [changed_at, is_confirmed] = topics_.at(id);
    request.added.emplace_back(
        id, std::max(changed_at, is_confirmed ? position_ : 0));
  }
  return request;
}

void follower::on_report(const poll& sent, const report& response) {
  PRAETOR_ASSERT(awaits(sent) && response.position > 0);
  pending_.reset();
  acknowledged_ = sent.number;
  position_ = std::max(position_, response.position);
  is_supported_ = true;
  if (sent.number > 1)
    failures_ = 0;
  for (auto [id, since] : sent.added)
    if (auto found = topics_.find(id);
        found != topics_.end() && !added_.contains(id))
      found->second.is_confirmed = true;
  for (auto [id, index] : response.changed)
    if (auto found = topics_.find(id); found != topics_.end())
      found->second.changed_at = std::max(found->second.changed_at, index);
    else
      removed_.insert(id);
}

void follower::on_failure(bool is_supported, instant now) {
  constexpr span retry_min = std::chrono::milliseconds(50);
  constexpr int doublings_max = 7;
  end_session();
  is_supported_ = is_supported_ && is_supported;
  const auto pause =
      is_supported ? retry_min * (1 << failures_) : unsupported_pause;
  retry_at_ = now + random_between(chance_, pause / 2, pause);
  failures_ = std::min(failures_ + 1, doublings_max);
}

} // namespace praetor::notices
