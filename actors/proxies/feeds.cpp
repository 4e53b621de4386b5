#include "actors/proxies/feeds.hpp"

#include "actors/base/log_line.hpp"

namespace praetor::actors {
namespace {

using feed = proxy_feeds_state::feed;

feed* feed_of(proxy_feeds_ptr self, std::uint64_t number) {
  auto found = self->state.by_number.find(number);
  return found == self->state.by_number.end() ? nullptr : found->second;
}

void ask_api(feed* one) {
  if (one && !std::exchange(one->is_asking, true))
    one->api.get(one->follows.target(), one->token, true);
}

void hang_up(proxy_feeds_ptr self, feed& one) {
  self->state.parts->time->cancel(one.timer);
  self->state.by_number.erase(one.number);
  one.api.drop();
  one.is_asking = false;
}

// Under a new number, so that nothing of the old connection is taken for it.
void reconnect(proxy_feeds_ptr self, feed& one) {
  auto& state = self->state;
  hang_up(self, one);
  one.number = state.next_number++;
  state.by_number[one.number] = &one;
  one.api = own_api(state.parts->open_api,
                    caf::actor_cast<caf::weak_actor_ptr>(self), one.number);
}

void begin_check(proxy_feeds_ptr self, const feed_wishes& wishes) {
  auto [found, is_new] = self->state.checks.try_emplace(
      {wishes.token, wishes.checked},
      feed{wishes.token, http::xds::follower(wishes.checked)});
  auto& check = found->second;
  check.readers.insert({wishes.who, wishes.call});
  if (!is_new)
    return;
  check.is_check = true;
  reconnect(self, check);
  ask_api(&check);
}

void end_check(proxy_feeds_ptr self, feed& check, const own_api::answer& got) {
  auto question = check.follows.question();
  auto verdict = std::make_shared<const http::xds::answer>(
      got.status, got.status == 200 ? std::string() : got.body);
  for (auto& [who, call] : check.readers)
    self->send(who, at::report::value,
               feed_news{call, question, verdict, true});
  hang_up(self, check);
  self->state.checks.erase({check.token, question});
}

void on_wishes(proxy_feeds_ptr self, const feed_wishes& given) {
  if (!given.checked.empty())
    begin_check(self, given);
  auto& feeds = self->state.feeds;
  proxy_feeds_state::reader who{given.who, given.call};
  for (auto& question : given.begun) {
    auto& one =
        feeds
            .try_emplace({given.token, question},
                         feed{given.token, http::xds::follower(question)})
            .first->second;
    one.readers.insert(who);
    one.newcomers.insert(who);
    if (one.is_asking && !one.follows.waits())
      continue;
    // The token may have lost its rights since the last answer.
    one.follows.begin_anew();
    reconnect(self, one);
    ask_api(&one);
  }
  for (auto& question : given.ended) {
    auto found = feeds.find({given.token, question});
    PRAETOR_ASSERT(found != feeds.end());
    found->second.readers.erase(who);
    found->second.newcomers.erase(who);
    if (found->second.readers.empty()) {
      hang_up(self, found->second);
      feeds.erase(found);
    }
  }
}

void on_answer(proxy_feeds_ptr self, feed& one, const own_api::answer& got) {
  if (one.is_check)
    return end_check(self, one, got);
  one.is_asking = false;
  auto& question = one.follows.question();
  auto next = one.follows.take(got.status, got.index, got.hash, got.body,
                               got.denies_by_default);
  // A denial is logged once, though the token may be given the right later.
  if (next.has_failed && (got.status != 403 || next.news) &&
      self->state.warnings.take(self->state.parts->time->now()))
    log::warn("agent.envoy: failed to query data for proxy configuration, will "
              "retry: path={} error=\"{}\"",
              question, got.body);
  if (auto& newest = one.follows.newest()) {
    for (auto& [who, call] : next.news ? one.readers : one.newcomers)
      self->send(who, at::report::value, feed_news{call, question, newest});
    one.newcomers.clear();
  }
  if (next.pause == span{})
    return ask_api(&one);
  one.timer = self->state.parts->time->remind(self, next.pause, at::tick::value,
                                              one.number);
}

void on_lost(proxy_feeds_ptr self, feed* one, const char* why) {
  if (!one)
    return;
  reconnect(self, *one);
  on_answer(self, *one, {.body = why});
}

void on_part(proxy_feeds_ptr self, feed* one, const received_bytes& given) {
  if (!one)
    return;
  if (one->api.arrived() + given.bytes->size() > proxy_answer_bytes_max)
    on_lost(self, one, "the response is too large");
  else if (auto got = one->api.take(given))
    on_answer(self, *one, *got);
}

} // namespace

proxy_feeds_actor::behavior_type
proxy_feeds(proxy_feeds_ptr self,
            std::shared_ptr<const proxy_feeds_parts> parts) {
  self->state.parts = std::move(parts);
  return {
      [=](at::watch, const feed_wishes& given) { on_wishes(self, given); },
      [=](at::received, std::uint64_t number, const received_bytes& given) {
        on_part(self, feed_of(self, number), given);
      },
      [=](at::closed, std::uint64_t number) {
        on_lost(self, feed_of(self, number), "EOF");
      },
      [=](at::tick, std::uint64_t number) { ask_api(feed_of(self, number)); },
  };
}

} // namespace praetor::actors
