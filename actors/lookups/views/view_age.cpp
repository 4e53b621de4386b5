// How old the snapshot of a view is, and what the store allows it.

#include "actors/lookups/views/view.hpp"
#include "actors/serving/views/view_protocol.hpp"

namespace praetor::actors {

agent_view::agent_view(view_context& context, view_query query, instant now)
    : context_(context), query_(std::move(query)), last_used_(now) {
  auto request = query_.request;
  request.copy = is_cached() ? copy_use::accepted : copy_use::if_lookup;
  if (auto kept =
          store_request_of(request, store().settings().dns.datacenter)) {
    kept->is_internal = kept->is_internal || query_.is_for_proxy;
    stored_ = stored_read{*std::move(kept)};
  }
}

request_plan agent_view::plan_fetch(std::uint64_t ticket, modify_index index,
                                    span wait, instant now) {
  if (!stored_)
    return {};
  stored_->request.index = index;
  stored_->request.wait = wait;
  auto plan = store().begin_fetch(*stored_, index > 0 ? ticket : 0, now);
  plan.fails_early = plan.fails_early || is_cached();
  // Its clients have their own limits for the age of the snapshot.
  if (is_cached() && (index > 0 || is_readable(now)))
    plan.copy = request_plan::copy_state::none;
  return plan;
}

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
  return std::clamp<span>(store().settings().token_ttl, std::chrono::seconds(1),
                          std::chrono::seconds(30));
}

bool agent_view::is_readable(instant now) const {
  return snapshot_.content && stored_ &&
         store().allows(*stored_, snapshot_, age(now), is_failing_, now);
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
