#include "actors/serving/cache/unsent_answers.hpp"

#include "http/replies.hpp"

namespace praetor::actors {

http::rendered_ptr unsent_answers::count(const http::rendered_ptr& answer,
                                         client_id client) {
  if (!is_large(*answer))
    return answer;
  auto lease = bytes_.acquire(client, answer->body->capacity());
  if (!lease) {
    return http::error_reply(
        503,
        "more than " + std::to_string(unsent_answers_bytes_max >> 20) +
            " MiB of responses are buffered for slow clients; retry later");
  }
  auto counted = std::make_shared<http::rendered>(*answer);
  counted->body = std::shared_ptr<const std::string>(
      answer->body.get(), [kept = answer->body, lease](auto*) mutable {
        kept.reset();
        lease.reset();
      });
  return counted;
}

} // namespace praetor::actors
