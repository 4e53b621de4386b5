#include "actors/serving/api_caller.hpp"

#include "actors/base/sender.hpp"

#include <charconv>

namespace praetor::actors {
namespace {

api_caller_state::open_call* find_same_call(api_caller_state& state,
                                            const http::api_call& call) {
  if (call.cache != http::cache_mode::prefer &&
      call.cache != http::cache_mode::refetch)
    return nullptr;
  for (auto& [number, open] : state.open)
    if (open.call.cache == call.cache && open.call.url == call.url &&
        open.call.authority == call.authority)
      return &open;
  return nullptr;
}

caf::result<http::api_answer> begin_call(api_caller_ptr self,
                                         const http::api_call& asked) {
  auto& state = self->state;
  auto* same = find_same_call(state, asked);
  // A refetch that is under way may bring the missing key.
  if (!same || asked.cache != http::cache_mode::refetch)
    if (auto cached = state.keys.find(asked, io::steady_now()))
      return *std::move(cached);
  // Any client can cause a code exchange, with a TLS handshake on this loop.
  constexpr std::size_t code_exchange_cost = 8;
  const std::size_t cost = asked.is_form ? code_exchange_cost : 1;
  auto lease = state.waiting.acquire(asked.client, cost);
  if (!lease)
    return http::api_answer{0, "",
                            "the limit of " +
                                std::to_string(api_calls_max / cost) +
                                " pending requests to auth method providers is "
                                "reached; retry later"};
  auto reply = self->make_response_promise<http::api_answer>();
  if (same) {
    same->replies.push_back(reply);
    same->leases.push_back(lease);
    return reply;
  }
  auto number = ++state.last;
  auto& made = state.open[number];
  made.call = asked;
  made.replies.push_back(reply);
  made.leases.push_back(lease);
  made.running = state.parts->start_call(
      asked, [send = sender_to(self), number](health::probe_result found) {
        send(at::report::value, number, std::move(found.status),
             std::move(found.output));
      });
  return reply;
}

void on_call_end(api_caller_ptr self, std::uint64_t number,
                 const std::string& status, const std::string& output) {
  auto found = self->state.open.extract(number);
  PRAETOR_ASSERT(!found.empty());
  http::api_answer answer;
  std::from_chars(status.data(), status.data() + status.size(), answer.status);
  (answer.status == 0 ? answer.failure : answer.body) = output;
  auto& ended = found.mapped();
  answer = self->state.keys.on_response(ended.call, std::move(answer),
                                        io::steady_now());
  for (auto& reply : ended.replies)
    reply.deliver(answer);
}

} // namespace

api_caller_actor::behavior_type
api_caller(api_caller_ptr self, std::shared_ptr<api_caller_parts> parts) {
  PRAETOR_ASSERT(parts && parts->start_call);
  self->state.parts = std::move(parts);
  return {
      [=](at::call, const http::api_call& asked) {
        return begin_call(self, asked);
      },
      [=](at::report, std::uint64_t number, const std::string& status,
          const std::string& output) {
        on_call_end(self, number, status, output);
      },
  };
}

} // namespace praetor::actors
