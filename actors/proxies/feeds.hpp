#pragma once

// Follows questions to our own HTTP API for the proxies of one loop. Proxies
// with the same token or scope share a question, its blocking query and its
// answers.

#include "actors/base/client_memory.hpp"
#include "actors/proxies/log_quota.hpp"
#include "actors/proxies/token_pool.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/http/own_api.hpp"
#include "http/xds/inquiry.hpp"

#include <mutex>
#include <set>

namespace praetor::actors {

/// One answer of our API; that is 10,000 instances.
inline constexpr std::size_t proxy_answer_bytes_max = 16 << 20;

/// Local.
struct feed_news {
  std::int32_t call = 0;
  std::string question;
  http::xds::answer_ptr answer;
  bool is_check = false; // it answers `feed_wishes::checked`
  /// Instead of an answer: the reader's client holds too much memory.
  bool is_evicted = false;
  /// Changes with the permissions of the token. Empty: they are not known.
  std::string rights = {};
};

using feed_reader_actor =
    caf::typed_actor<caf::reacts_to<at::report, feed_news>>;

/// The evictor for the charge of a reader's stream or group.
memory_charge::evictor evictor_for(caf::scheduled_actor* reader,
                                   std::int32_t call);

/// The questions of one stream that begin and end. Local.
struct feed_wishes {
  feed_reader_actor who;
  std::int32_t call = 0;
  std::string token;
  std::vector<std::string> begun;
  std::vector<std::string> ended;
  /// Is asked once, without waiting for a change, to see whether the token
  /// still permits it; empty: none.
  std::string checked = {};
  client_id client{};
};

/// The latest unread result of a pending query. Another thread replaces it, so
/// a busy loop skips versions instead of queuing them.
class feed_update {
public:
  using response = std::optional<http::api_response>;

  response exchange(response next) {
    const std::scoped_lock lock(mutex_);
    return std::exchange(unread_, std::move(next));
  }

private:
  std::mutex mutex_;
  response unread_;
};

using proxy_feeds_actor =
    caf::typed_actor<caf::reacts_to<at::watch, feed_wishes>,
                     /// The feed of that number has an unread update.
                     caf::reacts_to<at::update, std::uint64_t>,
                     /// Ask the question of that number again.
                     caf::reacts_to<at::tick, std::uint64_t>,
                     /// The charge of that question was evicted.
                     caf::reacts_to<at::expire, std::uint64_t>>;

struct proxy_feeds_parts {
  clock* time = nullptr;
  own_api::opener open_api;
  /// If set, wishes name a scope of this pool instead of a token, and their
  /// sender verifies the tokens of its streams.
  std::shared_ptr<token_pool> tokens = {};
  mutable log_quota warnings = {};
};

struct proxy_feeds_state {
  proxy_feeds_state() = default;
  static inline const char* name = "proxy_feeds";

  using reader = std::pair<feed_reader_actor, std::int32_t>;
  struct feed {
    std::string token;
    http::xds::follower follows;
    std::uint64_t number = 0; // for its timer
    std::shared_ptr<feed_update> update = {};
    own_api api{proxy_answer_bytes_max};
    timer_id timer = {};
    std::map<reader, client_id> readers = {};
    std::set<reader> newcomers = {}; // of these, who has no answer yet
    scoped_token_ptr borrowed = {};  // for the pending query
    bool is_starting = false;
    memory_charge charge = {};
    client_id client{}; // of one of the readers
  };

  std::shared_ptr<const proxy_feeds_parts> parts;
  std::map<std::pair<std::string, std::string>, feed> feeds;  // token, question
  std::map<std::pair<std::string, std::string>, feed> checks; // until answered
  std::map<std::uint64_t, feed*> by_number;
  /// The latest answer with records to each question, for feeds of any token.
  std::map<std::string, std::weak_ptr<const http::xds::answer>> listed;
  /// The feeds that wait for their first query, by number.
  std::map<client_id, std::deque<std::uint64_t>> starting;
  std::deque<feed_wishes> backlog;
  std::size_t backlog_position = 0; // in the queries of its first element
  std::uint64_t next_number = 1;
};

using proxy_feeds_ptr = io::pinned_ptr<proxy_feeds_actor, proxy_feeds_state>;

proxy_feeds_actor::behavior_type
proxy_feeds(proxy_feeds_ptr self,
            std::shared_ptr<const proxy_feeds_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::feed_news)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::feed_wishes)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<const praetor::actors::proxy_feeds_parts>)
