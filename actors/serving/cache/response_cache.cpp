#include "actors/serving/cache/response_cache.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "http/replies.hpp"
#include "storage/state/read_cost.hpp"

namespace praetor::actors {
namespace {

constexpr std::size_t item_overhead = 512; // the item without its bytes

std::size_t size_of(const std::string& key, const http::rendered_ptr& answer) {
  return item_overhead + key.size() +
         (answer->body ? answer->body->capacity() : 0);
}

} // namespace

bool asked_before::note(const std::string& key, client_id client) {
  auto hash = std::hash<std::string>()(key);
  std::lock_guard guard(mutex_);
  if (keys_.find(hash))
    return true;
  keys_.put(hash, client, 1);
  keys_.trim(asked_before_max);
  return false;
}

std::optional<reader_rights>
response_cache::rights_of(const http::read_action& asked,
                          const storage::state& state) {
  if (!access_ || asked.is_allowed)
    return std::nullopt;
  return reader_rights{access_->rights_of(asked.options.token, state),
                       access_->rules().lists_need_rights};
}

http::rendered_ptr response_cache::refused(const http::read_action& asked,
                                           const storage::state& state) {
  auto from = rights_of(asked, state);
  return from ? actors::refused(asked, *from) : nullptr;
}

// Both grow only, and so does their sum when one of them does.
modify_index response_cache::version_of(const http::read_action& asked,
                                        const storage::state& state) const {
  return storage::version_of(state, asked.query) +
         (access_ ? access_->version(state) : 0);
}

http::rendered_ptr response_cache::find(const std::string& key,
                                        modify_index version) {
  auto* found = items_.find(key);
  return found && found->version == version ? found->answer : nullptr;
}

http::rendered_ptr response_cache::answer(const http::read_action& asked,
                                          const storage::state& state,
                                          const client_lookup& client) {
  auto from = rights_of(asked, state);
  if (auto no = from ? actors::refused(asked, *from) : nullptr)
    return no;
  auto version = version_of(asked, state);
  if (asked.query.kind == model::query_kind::kv_get) {
    auto encode = [&] { return encode_read(asked, state, from); };
    return asked.cache_key.empty()
               ? encode()
               : keys_.answer(asked.cache_key, version, encode);
  }
  if (auto known = find(asked.cache_key, version))
    return known;
  if (slow_ && storage::takes_long(state, asked.query))
    return nullptr;
  auto answer = encode_read(asked, state, from);
  if (asked.cache_key.empty())
    return answer;
  note(asked.cache_key, {version, answer}, client);
  return count(answer, client);
}

void response_cache::answer_later(
    caf::scheduled_actor* self, std::shared_ptr<const http::read_action> asked,
    state_ptr state, std::function<void(const http::rendered_ptr&)> done,
    client_id client, std::optional<presence_ref> presence) {
  PRAETOR_ASSERT(slow_);
  auto from = rights_of(*asked, *state);
  if (auto no = from ? actors::refused(*asked, *from) : nullptr)
    return done(no);
  auto version = version_of(*asked, *state);
  request(self, slow_, at::read::value,
          long_read{asked, std::move(state), version, std::move(from), client,
                    std::move(presence)})
      .then(
          [=, this](const http::rendered_ptr& made) {
            // A refusal for want of room holds for this moment alone.
            if (!asked->cache_key.empty() && made->status < 500)
              note(asked->cache_key, {version, made}, [=] { return client; });
            done(made);
          },
          [=](caf::error&) {
            done(http::error_reply(500, "the agent is shutting down"));
          });
}

// Most questions of a busy cluster are asked once: of a key or service that is
// new. An answer is kept when somebody else asks for it, or did so before the
// state changed.
bool response_cache::is_worth_keeping(const std::string& key,
                                      modify_index version) {
  if (items_.contains(key))
    return true;
  auto hash = std::hash<std::string_view>()(key) ^ version;
  auto& before = asked_once_[hash % asked_once_.size()];
  return std::exchange(before, hash) == hash;
}

void response_cache::note(const std::string& key, item response,
                          const client_lookup& client) {
  if (!is_worth_keeping(key, response.version))
    return;
  auto size = size_of(key, response.answer);
  if (size > answer_cache_item_bytes_max)
    return items_.erase(key);
  items_.put(key, client(), size, std::move(response));
  items_.trim(answer_cache_bytes_max);
}

} // namespace praetor::actors
