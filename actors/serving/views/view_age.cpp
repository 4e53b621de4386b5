// How old the snapshot of a view is, and who may still read it.

#include "actors/serving/views/view.hpp"
#include "actors/serving/views/view_protocol.hpp"

namespace praetor::actors {

bool agent_view::is_subscribed() const {
  return fetch_ && fetch_->index > 0 &&
         !snapshot_.stamp.ends_with(view_protocol::leaderless);
}

span agent_view::age(instant now) const {
  if (!fetch_ || !is_subscribed())
    return std::max(now - confirmed_at_, span{});
  if (!context_.settings.last_contact)
    return {};
  // A subscription that began with an old snapshot may yet bring changes.
  const auto contact = context_.settings.last_contact();
  auto silence = now - confirmed_at_;
  if (fetch_->sent_at - confirmed_at_ < view_silence_max / 2 ||
      contact - fetch_->sent_at > view_silence_max)
    silence = std::min(silence, now - contact);
  return silence > view_silence_max ? silence : span{};
}

span agent_view::poll_interval() const {
  return std::clamp<span>(context_.settings.token_ttl, std::chrono::seconds(1),
                          std::chrono::seconds(30));
}

// Whether the token may still see the snapshot.
bool agent_view::is_readable(instant now) const {
  if (!snapshot_.content || now >= snapshot_.valid_until)
    return false;
  if (age(now) <= context_.settings.token_ttl ||
      view_protocol::rights_in(snapshot_.stamp) == view_protocol::no_acls)
    return true;
  // A server of an earlier release does not say when a token expires.
  bool may_have_expired =
      snapshot_.stamp.empty() &&
      std::ranges::count(query_.request.headers, "X-Consul-Token",
                         &http::header::name) > 0;
  return !context_.settings.denies_when_down && !may_have_expired;
}

bool agent_view::is_fresh_for(const http::cache_limits& limits,
                              instant now) const {
  return is_readable(now) && limits.accepts(age(now));
}

bool agent_view::is_fallback_for(const http::cache_limits& limits,
                                 instant now) const {
  return is_readable(now) && limits.accepts_after_error(age(now));
}

} // namespace praetor::actors
