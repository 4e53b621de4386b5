#include "protocol/lookups/notifier.hpp"

#include <algorithm>

namespace praetor::notices {

// Keys have the odd slots, so that frequent writes do not outdate services.
modify_index& notifier::slot_of(topic id) {
  return slots_[static_cast<std::uint32_t>(id) % slots_.size()];
}

std::size_t notifier::bytes() const {
  constexpr std::size_t topic_bytes = 80;
  return charges_.cost() + (followers_.size() * topic_bytes);
}

void notifier::on_poll(ticket id, const poll& request,
                       modify_index min_position, client_id node, instant now) {
  PRAETOR_ASSERT(id != 0);
  if (request.number == 1)
    sessions_.try_emplace(request.session);
  auto found = sessions_.find(request.session);
  // A first poll that fails over opens its session at several servers. One that
  // has missed a later poll lacks its topics.
  if (found == sessions_.end() || request.number <= found->second.number ||
      request.acknowledged > found->second.number) {
    reports_.emplace_back(id, report());
    return;
  }
  auto& agent = found->second;
  if (auto replaced = std::exchange(agent.waiting, id))
    reports_.emplace_back(replaced, report());
  // An agent ignores the report for a poll that it has replaced.
  if (request.acknowledged < agent.number)
    agent.unsent.insert(agent.unacknowledged.begin(),
                        agent.unacknowledged.end());
  agent.unacknowledged = dated_topics();
  agent.number = request.number;
  agent.min_position = min_position;
  agent.polled_at = now;
  follow(request.session, agent, request);
  if (!request.waits || !agent.unsent.empty())
    due_.insert(request.session);

  constexpr std::size_t session_bytes = 1024;
  constexpr std::size_t interest_bytes = 24;
  charges_.put(request.session, node,
               session_bytes + (agent.topics.size() * interest_bytes));
  if (agent.topics.size() > topics_max)
    end(request.session);
  while (bytes() > bytes_max_)
    end(charges_.victim());
  advance(position_);
}

void notifier::follow(std::uint64_t id, session& agent, const poll& request) {
  auto& topics = agent.topics;
  if (auto removed = request.removed; !removed.empty()) {
    std::ranges::sort(removed);
    std::erase_if(topics, [&](topic followed) {
      if (!std::ranges::binary_search(removed, followed))
        return false;
      agent.unsent.erase(followed);
      unfollow(id, followed);
      return true;
    });
  }
  const auto known = std::ssize(topics);
  for (auto [added, since] : request.added) {
    if (const auto index = slot_of(added); index > since)
      agent.unsent[added] = index;
    auto& ids = followers_[added];
    if (auto at = std::ranges::lower_bound(ids, id);
        at == ids.end() || *at != id) {
      ids.insert(at, id);
      topics.push_back(added);
    }
  }
  std::sort(topics.begin() + known, topics.end());
  std::inplace_merge(topics.begin(), topics.begin() + known, topics.end());
}

void notifier::unfollow(std::uint64_t id, topic followed) {
  auto& ids = followers_.at(followed);
  auto at = std::ranges::lower_bound(ids, id);
  PRAETOR_ASSERT(at != ids.end() && *at == id);
  ids.erase(at);
  if (ids.empty())
    followers_.erase(followed);
}

void notifier::on_change(topic changed, modify_index index) {
  slot_of(changed) = index;
  if (auto found = followers_.find(changed); found != followers_.end())
    for (auto id : found->second) {
      sessions_.at(id).unsent[changed] = index;
      due_.insert(id);
    }
}

void notifier::advance(modify_index position) {
  position_ = position;
  std::erase_if(due_, [&](std::uint64_t id) {
    auto& agent = sessions_.at(id);
    if (position_ < agent.min_position)
      return false;
    respond(agent);
    return true;
  });
}

void notifier::respond(session& agent) {
  if (agent.waiting == 0)
    return;
  agent.unacknowledged.assign(agent.unsent.begin(), agent.unsent.end());
  agent.unsent.clear();
  reports_.emplace_back(std::exchange(agent.waiting, 0),
                        report{position_, agent.unacknowledged});
}

void notifier::end(std::uint64_t id) {
  const auto ended = sessions_.extract(id);
  for (auto followed : ended.mapped().topics)
    unfollow(id, followed);
  if (ended.mapped().waiting != 0)
    reports_.emplace_back(ended.mapped().waiting, report());
  charges_.erase(id);
  due_.erase(id);
}

void notifier::reset(modify_index position) {
  while (!sessions_.empty())
    end(sessions_.rbegin()->first);
  PRAETOR_ASSERT(followers_.empty());
  std::ranges::fill(slots_, position);
  position_ = position;
}

void notifier::expire(instant now) {
  for (auto next = sessions_.begin(); next != sessions_.end();) {
    auto& [id, agent] = *next++;
    if (now - agent.polled_at >= 2 * poll_wait)
      end(id);
    else if (now - agent.polled_at >= poll_wait)
      due_.insert(id);
  }
  advance(position_);
}

} // namespace praetor::notices
