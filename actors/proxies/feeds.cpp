#include "actors/proxies/feeds.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/client_turns.hpp"
#include "actors/serving/views/view_protocol.hpp"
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

bool charge_feed(feed& source) {
  constexpr std::size_t session_bytes = 8U << 10; // with its blocking query
  constexpr std::size_t request_copies = 12;
  // Rounded up, so that replacing an instance rarely updates the ledger.
  const auto& answer = source.follows.newest();
  return source.charge.update(
      {source.client, session_bytes +
                          (request_copies * (source.follows.question().size() +
                                             source.token.size())) +
                          (answer ? answer->held_bytes() | 1023U : 0)});
}

void open_feed_charge(proxy_feeds_ptr self, feed& source, client_id client) {
  source.client = client;
  source.charge = {
      client_memory(), memory_use::stream,
      std::bind_front(sender_to(self), at::expire::value, source.number)};
  charge_feed(source);
}

void query_feed_later(proxy_feeds_ptr self, feed& source, span delay) {
  source.timer = self->state.parts->time->remind(self, delay, at::tick::value,
                                                 source.number);
}

// Saves a request for each change, which a deploy would repeat for each token.
update_listener listen_for_updates(proxy_feeds_ptr self, feed& source) {
  source.update = std::make_shared<feed_update>();
  auto store = [send = sender_to(self), number = source.number,
                update = source.update](http::api_response response) {
    if (!update->exchange(std::move(response)))
      send(at::update::value, number);
  };
  return std::make_shared<update_listener::element_type>(std::move(store));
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
  } else {
    query.on_update = listen_for_updates(self, source);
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
  for (auto& [reader, client] : check.readers)
    self->send(reader.first, at::report::value,
               feed_news{reader.second, question, verdict, true, false,
                         response.header_value(view_protocol::rights_header)});
  self->state.checks.erase({check.token, question});
}

void begin_check(proxy_feeds_ptr self, const feed_wishes& wishes) {
  auto [found, is_new] = self->state.checks.try_emplace(
      {wishes.token, wishes.checked},
      make_feed(self, wishes.token, wishes.checked));
  found->second.readers.insert({{wishes.who, wishes.call}, wishes.client});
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

// Returns the pause before the next query.
span take_feed_result(proxy_feeds_ptr self, feed& source,
                      const http::api_response& response) {
  auto* sibling = response.records
                      ? &self->state.listed[source.follows.question()]
                      : nullptr;
  auto next =
      source.follows.take(response, sibling ? sibling->lock() : nullptr);
  if (sibling)
    *sibling = source.follows.newest();
  if (next.news) {
    charge_feed(source);
    for (auto& [reader, client] : source.readers)
      source.newcomers.insert(source.newcomers.end(), reader);
  }
  if (auto& newest = source.follows.newest()) {
    auto rights = response.records
                      ? response.header_value(view_protocol::rights_header)
                      : "";
    for (auto& [who, call] : source.newcomers)
      self->send(who, at::report::value,
                 feed_news{call, source.follows.question(), newest, false,
                           false, rights});
    source.newcomers.clear();
  }
  return next.pause;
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
  const auto pause = take_feed_result(self, source, response);
  if (pause == span{})
    return query_feed(self, source, on_feed_response);
  query_feed_later(self, source, pause);
}

feed* find_feed(proxy_feeds_ptr self, std::uint64_t number) {
  auto found = self->state.by_number.find(number);
  return found == self->state.by_number.end() ? nullptr : found->second;
}

void on_feed_update(proxy_feeds_ptr self, std::uint64_t number) {
  auto* source = find_feed(self, number);
  auto response = source ? source->update->exchange({}) : std::nullopt;
  if (!response || !source->api.is_pending())
    return;
  report_feed(source->follows.question(), *response);
  take_feed_result(self, *source, *response);
}

void start_feed(proxy_feeds_ptr self, feed& source) {
  source.is_starting = false;
  if (source.charge.is_evicted() ||
      (source.api.is_pending() && !source.follows.waits()))
    return;
  // The token may have lost its rights since the last answer.
  source.follows.begin_anew();
  query_feed(self, source, on_feed_response);
}

// Thousands of queries at once would delay all other clients of the loop.
void start_feeds_in_turn(proxy_feeds_ptr self, client_id client) {
  io::await_turn(self, client, [=] {
    constexpr int feeds_per_turn = 8;
    auto& numbers = self->state.starting.at(client);
    for (int i = 0; i < feeds_per_turn && !numbers.empty(); numbers.pop_front())
      if (auto* source = find_feed(self, numbers.front())) {
        start_feed(self, *source);
        ++i;
      }
    if (numbers.empty())
      self->state.starting.erase(client);
    else
      start_feeds_in_turn(self, client);
  });
}

void start_feed_soon(proxy_feeds_ptr self, feed& source, client_id client) {
  if (std::exchange(source.is_starting, true))
    return;
  auto [queue, is_new] = self->state.starting.try_emplace(client);
  queue->second.push_back(source.number);
  if (is_new)
    start_feeds_in_turn(self, client);
}

// Another reader takes over the charge of a client that has left or lost.
void pass_feed_on(proxy_feeds_ptr self, feed& source, client_id client) {
  const bool was_evicted = source.charge.is_evicted();
  open_feed_charge(self, source, client);
  if (was_evicted)
    start_feed_soon(self, source, client);
}

void on_feed_evicted(proxy_feeds_ptr self, std::uint64_t number) {
  auto* source = find_feed(self, number);
  if (!source || !source->charge.is_evicted())
    return;
  for (auto& [reader, client] : source->readers)
    if (client == source->client)
      self->send(reader.first, at::report::value,
                 feed_news{.call = reader.second, .is_evicted = true});
}

void add_feed_reader(proxy_feeds_ptr self, const feed_wishes& wishes,
                     const std::string& question) {
  auto& state = self->state;
  auto [found, is_new] = state.feeds.try_emplace(
      {wishes.token, question}, make_feed(self, wishes.token, question));
  auto& source = found->second;
  source.readers[{wishes.who, wishes.call}] = wishes.client;
  if (is_new) {
    state.by_number[source.number] = &source;
    open_feed_charge(self, source, wishes.client);
  }
  if (auto& known = source.follows.newest(); known && state.parts->tokens)
    return self->send(wishes.who, at::report::value,
                      feed_news{wishes.call, question, known});
  source.newcomers.insert({wishes.who, wishes.call});
  // More attempts would use up `failures_borne` within moments.
  if (is_new || !state.parts->tokens)
    start_feed_soon(self, source, wishes.client);
}

void remove_feed_reader(proxy_feeds_ptr self, const feed_wishes& wishes,
                        const std::string& question) {
  auto& state = self->state;
  auto found = state.feeds.find({wishes.token, question});
  PRAETOR_ASSERT(found != state.feeds.end());
  auto& source = found->second;
  auto left = source.readers.extract({wishes.who, wishes.call});
  source.newcomers.erase({wishes.who, wishes.call});
  if (source.readers.empty()) {
    state.parts->time->cancel(source.timer);
    state.by_number.erase(source.number);
    state.listed.erase(question);
    state.feeds.erase(found);
  } else if (auto heir = source.readers.begin()->second;
             left && left.mapped() == source.client &&
             (heir != source.client || source.charge.is_evicted())) {
    pass_feed_on(self, source, heir);
  }
}

// A gateway has thousands of queries, and a loop may run one message after each
// of its sockets. A long backlog is worked off faster than plans can extend it,
// which bounds its memory, but not at once: many streams can end together.
void apply_wishes(proxy_feeds_ptr self) {
  constexpr std::size_t queries_per_message = 64;
  constexpr std::size_t urgent_queries_per_message = 16'384;
  constexpr std::size_t backlog_max = 256;
  auto& backlog = self->state.backlog;
  auto& position = self->state.backlog_position;
  for (std::size_t count = 0; !backlog.empty(); ++count) {
    if (count >= (backlog.size() > backlog_max ? urgent_queries_per_message
                                               : queries_per_message))
      return;
    const auto& wishes = backlog.front();
    const auto index = position++;
    if (index < wishes.begun.size()) {
      add_feed_reader(self, wishes, wishes.begun[index]);
    } else if (index < wishes.begun.size() + wishes.ended.size()) {
      remove_feed_reader(self, wishes,
                         wishes.ended[index - wishes.begun.size()]);
    } else {
      backlog.pop_front();
      position = 0;
    }
  }
}

void work_off_backlog(proxy_feeds_ptr self) {
  apply_wishes(self);
  if (!self->state.backlog.empty())
    io::make_continuation(self, [self] { work_off_backlog(self); })();
}

void on_wishes(proxy_feeds_ptr self, const feed_wishes& given) {
  if (!given.checked.empty())
    begin_check(self, given);
  self->state.backlog.push_back(given);
  if (self->state.backlog.size() == 1)
    work_off_backlog(self);
}

} // namespace

memory_charge::evictor evictor_for(caf::scheduled_actor* reader,
                                   std::int32_t call) {
  return [send = sender_to(reader->address()), call] {
    send(at::report::value, feed_news{.call = call, .is_evicted = true});
  };
}

proxy_feeds_actor::behavior_type
proxy_feeds(proxy_feeds_ptr self,
            std::shared_ptr<const proxy_feeds_parts> parts) {
  self->state.parts = std::move(parts);
  return {
      [=](at::watch, const feed_wishes& given) { on_wishes(self, given); },
      [=](at::update, std::uint64_t number) { on_feed_update(self, number); },
      [=](at::tick, std::uint64_t number) {
        auto* source = find_feed(self, number);
        if (source && !source->api.is_pending())
          query_feed(self, *source, on_feed_response);
      },
      [=](at::expire, std::uint64_t number) { on_feed_evicted(self, number); },
  };
}

} // namespace praetor::actors
