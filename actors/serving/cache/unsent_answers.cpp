#include "actors/serving/cache/unsent_answers.hpp"

#include "http/replies.hpp"

namespace praetor::actors {

http::rendered_ptr unsent_answers::count(const http::rendered_ptr& answer,
                                         client_id client) {
  if (!is_large(*answer))
    return answer;
  const auto bytes = answer->body->capacity();
  if (!ledger_->admits(memory_use::response, client, bytes))
    return http::error_reply(503,
                             "too many large responses are waiting to be "
                             "sent (limits.client_memory_mb); retry later");
  memory_charge charge(*ledger_, memory_use::response);
  charge.update({client, bytes});
  auto counted = std::make_shared<http::rendered>(*answer);
  counted->body = with_body_charge(answer->body, std::move(charge));
  return counted;
}

} // namespace praetor::actors
