#include "actors/serving/cache/unsent_answers.hpp"

#include "http/replies.hpp"

namespace praetor::actors {

http::rendered_ptr unsent_answers::count(const http::rendered_ptr& answer) {
  auto size = answer->body ? answer->body->capacity() : 0;
  if (size < large_answer_bytes)
    return answer;
  auto before = bytes_->fetch_add(size);
  // One alone may be as large as it is.
  if (before > 0 && before + size > unsent_answers_bytes_max) {
    *bytes_ -= size;
    return http::error_reply(
        503,
        "more than " + std::to_string(unsent_answers_bytes_max >> 20) +
            " MiB of responses are buffered for slow clients; retry later");
  }
  auto counted = std::make_shared<http::rendered>(*answer);
  counted->body = std::shared_ptr<const std::string>(
      answer->body.get(),
      [kept = answer->body, bytes = bytes_, size](auto*) mutable {
        kept.reset();
        *bytes -= size;
      });
  return counted;
}

} // namespace praetor::actors
