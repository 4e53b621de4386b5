#include "actors/serving/cache/long_reader.hpp"

#include "actors/serving/cache/encode_read.hpp"

namespace praetor::actors {
namespace {

http::rendered_ptr find(const long_reader_state& state, const long_read& what) {
  auto found = state.shared.find(what.asked->cache_key);
  if (found == state.shared.end() || found->second.version != what.version)
    return nullptr;
  auto body = found->second.body.lock();
  if (!body)
    return nullptr;
  auto answer = std::make_shared<http::rendered>(found->second.head);
  answer->body = std::move(body);
  return answer;
}

void share(long_reader_state& state, const long_read& what,
           const http::rendered& answer) {
  std::erase_if(state.shared,
                [](auto& one) { return one.second.body.expired(); });
  auto& kept = state.shared[what.asked->cache_key];
  kept = {what.version, answer, answer.body};
  kept.head.body = nullptr;
}

http::rendered_ptr read(long_reader_state& state, const long_read& what) {
  bool has_name = !what.asked->cache_key.empty();
  if (has_name)
    if (auto same = find(state, what))
      return same;
  auto answer = encode_read(*what.asked, *what.state, what.from);
  if (state.unsent)
    answer = state.unsent->count(answer);
  if (has_name && answer->body && answer->status == 200)
    share(state, what, *answer);
  return answer;
}

} // namespace

long_reader_actor::behavior_type long_reader(long_reader_ptr self,
                                             unsent_answers* unsent) {
  self->state.unsent = unsent;
  return {[=](at::read, const long_read& what) {
    PRAETOR_ASSERT(what.asked && what.state);
    return read(self->state, what);
  }};
}

} // namespace praetor::actors
