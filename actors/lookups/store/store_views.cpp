// A view keeps its copy current with blocking fetches, instead of notices.

#include "actors/lookups/store/answer_store.hpp"

namespace praetor::actors {

request_plan answer_store::begin_fetch(stored_read& read, std::uint64_t ticket,
                                       instant now) {
  const std::scoped_lock lock(mutex_);
  start(read, now);
  auto* copy = copies_.find(*read.token, read.request.key);
  if (copy && ticket != 0 && copy->index == read.request.index &&
      !outage_start_) {
    settle(*copy);
    copy->watch = ticket;
    copy->watch_needs_leader = read.request.max_age < span{};
    copy->watched_at = now;
  }
  return plan_for(read, now);
}

void answer_store::end_fetch(const stored_read& read, std::uint64_t ticket,
                             instant now) {
  const std::scoped_lock lock(mutex_);
  auto* copy = copies_.find(*read.token, read.request.key);
  if (copy == nullptr || copy->watch != ticket)
    return;
  settle(*copy);
  copy->watched_through = watched_through(*copy);
  copy->watch = 0;
  copy->watched_at = now;
  review(*copy, now);
}

std::optional<view_snapshot>
answer_store::complete_fetch(const stored_read* read, const remote_reply& reply,
                             const view_snapshot& base,
                             const response_budget& budget, instant now) {
  const std::scoped_lock lock(mutex_);
  auto fetched = read_view_reply(reply, base, budget, copies_.records(), now);
  auto* copy =
      fetched && read ? put(*read, *fetched, reply.facts, now) : nullptr;
  if (copy == nullptr)
    return fetched;
  if (copy->watch == 0)
    copy->watched_at = now;
  review(*copy, now);
  const auto& request = read->request;
  if (request.about.is_service && !request.is_internal &&
      reply.facts.read_from > 0 && request.key != health_key(request.service))
    want_spare(*read, now);
  copies_.trim();
  return fetched;
}

bool answer_store::allows(const stored_read& read, const view_snapshot& version,
                          span age, bool has_failed, instant now) {
  const std::scoped_lock lock(mutex_);
  if (is_revoked_ || !grants_.may_serve(*read.token, version.rights, age, now))
    return false;
  const auto& request = read.request;
  const auto* topic = copies_.find(request.about.topic);
  if (request.is_internal || !topic ||
      (version.era == era_ ? version.through : 0) >= topic->seen)
    return true;
  const auto* copy = copies_.find(*read.token, request.key);
  return copy && copy->content && copy->content->equals(*version.content) &&
         !(has_failed && outage_start_ ? would_go_back(*copy)
                                       : is_behind(*copy));
}

bool answer_store::set_revoked(bool is_revoked) {
  const std::scoped_lock lock(mutex_);
  return std::exchange(is_revoked_, is_revoked);
}

void answer_store::hold(const stored_read& read) {
  const std::scoped_lock lock(mutex_);
  copies_.add_view(copies_.find_or_add(read.token, read.request));
}

void answer_store::release(const stored_read& read, instant now) {
  const std::scoped_lock lock(mutex_);
  auto* copy = copies_.find(*read.token, read.request.key);
  PRAETOR_ASSERT(copy != nullptr);
  copies_.remove_view(*copy);
  if (!copy->content)
    copies_.erase(*copy);
  else if (copy->records())
    wake_by(now + steady_pause_max);
  copies_.trim();
}

void answer_store::replace_records(const model::record_set_ptr& previous,
                                   const model::record_set_ptr& next) {
  if (previous == next)
    return;
  const std::scoped_lock lock(mutex_);
  copies_.records().replace(previous, next);
  copies_.trim();
}

std::size_t answer_store::record_bytes() const {
  const std::scoped_lock lock(mutex_);
  return copies_.records().weight();
}

} // namespace praetor::actors
