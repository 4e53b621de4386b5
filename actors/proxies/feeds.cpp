#include "actors/proxies/feeds.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind proxy_query_job{
    .name = "proxy-queries",
    .problem = "Proxies run on outdated data",
    .advice =
        "Check the servers, and the datacenter or CA that the error names.",
    .expiry = std::chrono::seconds(45),
    .must_recur = true};

// Any client can cause a denial or a bad request, so those do not count.
void report_feed(const std::string& query, const http::api_response& response) {
  if (response.status == 0 || response.status == 429 || response.status >= 500)
    process_jobs().fail(proxy_query_job, response.body, query);
  else
    process_jobs().succeed(proxy_query_job, query);
}

using feed = proxy_feeds_state::feed;

feed make_feed(proxy_feeds_ptr self, const std::string& token,
               const std::string& question) {
  auto log_failure = [self](const job_status& job) {
    // A denial is logged once, though the token may be given the right later.
    if (job.failures > 0 &&
        (job.last_error.code != errc::denied || job.is_new_error) &&
        self->state.parts->warnings.take(self->state.parts->time->now()))
      log::warn("agent.envoy: failed to query data for proxy configuration, "
                "will retry: path={} error=\"{}\"",
                job.name, job.last_error.text);
  };
  return {token, {question, log_failure}, self->state.next_number++};
}

void query_feed_later(proxy_feeds_ptr self, feed& source, span delay) {
  source.timer = self->state.parts->time->remind(self, delay, at::tick::value,
                                                 source.number);
}

void query_feed(proxy_feeds_ptr self, feed& source,
                void (*done)(proxy_feeds_ptr, feed&,
                             const http::api_response&)) {
  self->state.parts->time->cancel(source.timer);
  api_request query{.target = source.follows.target(), .token = source.token};
  if (auto& tokens = self->state.parts->tokens) {
    source.borrowed = tokens->borrow(source.token);
    if (!source.borrowed) // its streams are about to be closed
      return query_feed_later(self, source, http::xds::retry_step);
    query.token = source.borrowed->secret;
  }
  // The agent's views serve the query, even while no server is reachable.
  query.headers = {
      {"Cache-Control", "must-revalidate, stale-if-error=2147483647"}};
  source.api.call(self, self->state.parts->open_api, std::move(query),
                  std::bind_front(done, self, std::ref(source)));
}

void end_check(proxy_feeds_ptr self, feed& check,
               const http::api_response& response) {
  auto question = check.follows.question();
  auto verdict = std::make_shared<const http::xds::answer>(
      response.status, response.is_ok() ? std::string() : response.body);
  for (auto& [who, call] : check.readers)
    self->send(who, at::report::value,
               feed_news{call, question, verdict, true});
  self->state.checks.erase({check.token, question});
}

void begin_check(proxy_feeds_ptr self, const feed_wishes& wishes) {
  auto [found, is_new] = self->state.checks.try_emplace(
      {wishes.token, wishes.checked},
      make_feed(self, wishes.token, wishes.checked));
  found->second.readers.insert({wishes.who, wishes.call});
  if (is_new)
    query_feed(self, found->second, end_check);
}

// Whether a failure of a pooled query must not count as its result, which
// would remove an upstream from many proxies.
bool is_transient(const feed& source, const http::api_response& response) {
  auto& known = source.follows.newest();
  if (response.status == 403) // another datacenter has seen a logout first
    return known && known->status() == 200 && is_token_not_found(response.body);
  return response.status == 429 ||
         (response.status == 503 && is_rate_limited(response.body));
}

void on_feed_response(proxy_feeds_ptr self, feed& source,
                      const http::api_response& response) {
  // The response may reflect permissions that the scope does not have.
  if (source.borrowed &&
      !self->state.parts->tokens->is_current(*source.borrowed)) {
    source.follows.begin_anew();
    return query_feed(self, source, on_feed_response);
  }
  report_feed(source.follows.question(), response);
  if (source.borrowed && is_transient(source, response)) {
    source.follows.begin_anew();
    return query_feed_later(self, source, http::xds::retry_step);
  }
  auto next = source.follows.take(response);
  if (auto& newest = source.follows.newest()) {
    for (auto& [who, call] : next.news ? source.readers : source.newcomers)
      self->send(who, at::report::value,
                 feed_news{call, source.follows.question(), newest});
    source.newcomers.clear();
  }
  if (next.pause == span{})
    return query_feed(self, source, on_feed_response);
  query_feed_later(self, source, next.pause);
}

void on_wishes(proxy_feeds_ptr self, const feed_wishes& given) {
  if (!given.checked.empty())
    begin_check(self, given);
  auto& feeds = self->state.feeds;
  proxy_feeds_state::reader who{given.who, given.call};
  for (auto& question : given.begun) {
    auto& one = feeds
                    .try_emplace({given.token, question},
                                 make_feed(self, given.token, question))
                    .first->second;
    self->state.by_number[one.number] = &one;
    one.readers.insert(who);
    if (auto& known = one.follows.newest();
        known && self->state.parts->tokens) {
      self->send(given.who, at::report::value,
                 feed_news{given.call, question, known});
      continue;
    }
    one.newcomers.insert(who);
    // More attempts would use up `failures_borne` within moments.
    if (self->state.parts->tokens && one.readers.size() > 1)
      continue;
    if (one.api.is_pending() && !one.follows.waits())
      continue;
    // The token may have lost its rights since the last answer.
    one.follows.begin_anew();
    query_feed(self, one, on_feed_response);
  }
  for (auto& question : given.ended) {
    auto found = feeds.find({given.token, question});
    PRAETOR_ASSERT(found != feeds.end());
    found->second.readers.erase(who);
    found->second.newcomers.erase(who);
    if (found->second.readers.empty()) {
      self->state.parts->time->cancel(found->second.timer);
      self->state.by_number.erase(found->second.number);
      feeds.erase(found);
    }
  }
}

} // namespace

proxy_feeds_actor::behavior_type
proxy_feeds(proxy_feeds_ptr self,
            std::shared_ptr<const proxy_feeds_parts> parts) {
  self->state.parts = std::move(parts);
  return {
      [=](at::watch, const feed_wishes& given) { on_wishes(self, given); },
      [=](at::tick, std::uint64_t number) {
        auto found = self->state.by_number.find(number);
        if (found != self->state.by_number.end() &&
            !found->second->api.is_pending())
          query_feed(self, *found->second, on_feed_response);
      },
  };
}

} // namespace praetor::actors
