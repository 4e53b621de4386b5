#include "actors/serving/http/event_stream.hpp"

#include "http/routes/follow.hpp"

namespace praetor::actors {
namespace {

// A generous estimate, because several loops may share a processor.
constexpr span delivery_time_per_subscriber = std::chrono::microseconds(50);
constexpr span query_delay_min = std::chrono::milliseconds(5);
constexpr span query_delay_max = std::chrono::milliseconds(250);

// The sessions of one loop that have an open event stream.
struct event_subscribers {
  std::int64_t count = 0;
  instant last_delivery{};
  instant delay_queries_until{};
};
thread_local event_subscribers loop_subscribers;

// Repeating the request authorizes its token again for each summary.
void schedule_next_summary(http_session_ptr self, const http::request& query) {
  auto& time = *self->state.services->time;
  // The margin covers the resolution of the timer.
  auto not_before = time.now() + metrics_interval - query_delay_max;
  self->state.activity =
      between_events{std::make_shared<http::request>(query), not_before};
  time.remind(self, metrics_interval, at::written::value);
}

void begin_event_stream(http_session_state& state,
                        const http::rendered& first) {
  ++loop_subscribers.count;
  state.is_stream_periodic = first.is_periodic;
  http::response head;
  head.headers = {{"Content-Type", first.content_type},
                  {"Cache-Control", "no-cache"},
                  // Otherwise nginx buffers the events.
                  {"X-Accel-Buffering", "no"}};
  for (const auto& [name, value] : state.services->node_context->extra_headers)
    head.headers.add(name, value);
  head.chunked_stream = true;
  state.connection->respond(std::move(head));
}

} // namespace

bool delay_next_event_query(http_session_ptr self) {
  if (!self->state.is<between_events>())
    return false;
  auto& subscribers = loop_subscribers;
  auto& time = *self->state.services->time;
  auto now = time.now();
  // A delay starts only after a quiet period. It gains nothing while changes
  // arrive continuously.
  if (now - std::exchange(subscribers.last_delivery, now) > query_delay_max)
    subscribers.delay_queries_until =
        now + std::min(delivery_time_per_subscriber * subscribers.count,
                       query_delay_max);
  auto delay = std::min(subscribers.delay_queries_until - now, query_delay_max);
  if (delay < query_delay_min)
    return false;
  time.remind(self, delay, at::written::value);
  return true;
}

void end_event_stream(http_session_state& state) {
  PRAETOR_ASSERT(is_streaming_events(state.activity));
  --loop_subscribers.count;
  state.activity.emplace<awaiting_request>();
}

bool is_stream_part(const http::rendered& response) {
  return response.content_type == http::event_stream || response.is_periodic;
}

void send_events(http_session_ptr self, const http::request& query,
                 const http::rendered& response,
                 const http::read_source* source) {
  auto& state = self->state;
  if (response.status != 200) {
    end_event_stream(state);
    if (!state.is_stream_periodic)
      state.connection->stream(
          http::error_event(response.body ? std::string_view(*response.body)
                                          : std::string_view()));
    return state.connection->end_stream();
  }
  if (!is_streaming_events(state.activity))
    begin_event_stream(state, response);
  state.connection->stream_shared(response.body);
  if (response.is_periodic) {
    state.connection->stream("\n");
    return schedule_next_summary(self, query);
  }
  auto index = source ? source->index : response.index;
  state.activity = between_events{
      std::make_shared<http::request>(http::routes::next_round(query, index))};
}

} // namespace praetor::actors
