#pragma once

// Encoded answers of one thread: reads take the newest published state, and
// what was encoded once is handed out again while the state has not moved
// under it. Shared by the sessions and the watch keeper of a loop, and touched
// on no other thread.

#include "actors/acl/access.hpp"
#include "actors/acl/ask_rights.hpp"
#include "actors/messages/read_interfaces.hpp"
#include "actors/serving/cache/hot_keys.hpp"
#include "actors/serving/cache/unsent_answers.hpp"
#include "http/read_action.hpp"
#include "protocol/base/fair/fair_cache.hpp"

#include <caf/scheduled_actor.hpp>

#include <array>
#include <functional>
#include <mutex>

namespace praetor::actors {

/// Encoded bytes kept per loop. Large enough for the hot answers of a big
/// catalogue, small beside the state itself.
inline constexpr std::size_t answer_cache_bytes_max = 16u << 20;

/// A larger answer is not kept.
inline constexpr std::size_t answer_cache_item_bytes_max = 4u << 20;

/// Questions asked with `?cached`, of all loops together: who asks again is
/// told that the answer was at hand.
class asked_before {
public:
  /// Whether the question was asked before; from now on it was.
  bool note(const std::string& key, client_id client);

private:
  std::mutex mutex_;
  fair_cache<std::size_t> keys_; // hashes: a key can be long
};

/// Limits the queries that `asked_before` remembers.
inline constexpr std::size_t asked_before_max = 16'384;

/// Identifies the client of a read. It is called only if there is something to
/// charge, which keeps it off the path of cache hits.
using client_lookup = std::function<client_id()>;

inline client_id no_client() {
  return {};
}

/// Empty if the read is allowed without a check of its token.
inline std::string_view verified_token(const http::read_action& read) {
  return read.is_allowed ? std::string_view() : read.options.token;
}

class record_reader;
struct open_request;

/// What a blocking query does when a change that it watches leaves its result
/// as it is.
enum class equal_result : std::uint8_t {
  returns,  // at once, without comparing the results
  triggers, // returns after `http::trigger_interval`
  waits,
};

class response_cache {
public:
  explicit response_cache(const std::shared_ptr<shared_state>& shared,
                          access_control* access = nullptr,
                          unsent_answers* unsent = nullptr)
      : shared_(shared), reader_(published_state_of(shared)), access_(access),
        unsent_(unsent) {}

  held_state newest() { return reader_.newest(); }
  const shared_state& source() const { return *shared_; }
  std::shared_ptr<const published_state> snapshots() const {
    return reader_.source();
  }

  /// The answer at this state, or the error that the query meets. Null: it
  /// takes long and is for `answer_later`. That of one record never does.
  http::rendered_ptr answer(const http::read_action& asked,
                            const storage::state& state,
                            const client_lookup& client = no_client);
  /// Why whoever asks may not; null: may.
  http::rendered_ptr refused(const http::read_action& asked,
                             const storage::state& state);
  equal_result on_equal_result(const http::read_action& read,
                               const storage::state& state);
  /// The lowest index of a result that ACLs filter. Clients drop a response
  /// that repeats their index, so new permissions must raise it.
  modify_index permission_index(const http::read_action& read,
                                const storage::state& state);
  /// An index since which the result is unchanged for the read's token.
  modify_index last_change(const http::read_action& read,
                           const storage::state& state);

  /// Names the servers that `renew_rights` asks.
  void ask_rights_of(rights_source servers) { servers_ = std::move(servers); }
  /// Whether the token's rules come from another datacenter and their time to
  /// live has passed, as it may while a blocking query waits.
  bool has_outdated_rights(const http::read_action& asked) const {
    return servers_.access && servers_.access->must_ask(asked.options.token);
  }
  /// Calls `then` once the token's rules are current: at once, if they are.
  void renew_rights(caf::scheduled_actor* self, const http::read_action& asked,
                    std::function<void()> then) {
    ask_rights(self, servers_, asked.options.token, std::move(then));
  }

  /// Has that actor make the answers that take long; without one, `answer`
  /// does.
  void leave_long_to(long_reader_actor slow) { slow_ = std::move(slow); }
  /// Calls `done` with the answer in a later turn of that actor, which has to
  /// be one of this thread; with a refusal at once. The job reads the state
  /// that is newest when it starts, so a queue retains no overwritten data.
  void answer_later(caf::scheduled_actor* self,
                    std::shared_ptr<const http::read_action> asked,
                    state_ptr state,
                    std::function<void(const http::rendered_ptr&)> done,
                    client_id client = {},
                    std::optional<presence_ref> presence = {});
  /// Runs the job on CAF's pool. Calls `done` in a later turn of the actor,
  /// with the job's response or with an error of status 500 or 503.
  void run_job(caf::scheduled_actor* self, long_read job,
               const std::function<void(const http::rendered_ptr&)>& done);

  /// Without this, no read responds with records.
  void use_records(std::shared_ptr<record_reader> records) {
    records_ = std::move(records);
  }
  record_reader* records() const { return records_.get(); }

  /// A response that is built from records instead of the state.
  struct derivation {
    std::string key; // empty: it is not cached
    std::uint64_t version = 0;
    bool is_quick = false; // the job runs on this thread
  };
  /// Calls `done` with the cached response or the job's, unless the request is
  /// no longer awaited.
  void derive(const open_request& call, const derivation& wanted, long_read job,
              const std::function<void(const http::rendered_ptr&)>& done);
  http::rendered_ptr find(const std::string& key, modify_index version);

  /// The same answer, counted among those that clients have yet to read, or a
  /// refusal.
  http::rendered_ptr count(const http::rendered_ptr& answer,
                           const client_lookup& client = no_client) const {
    return unsent_ && is_large(*answer) ? unsent_->count(answer, client())
                                        : answer;
  }

  std::size_t cached_bytes() const { return items_.cost(); }

private:
  struct item {
    modify_index version = 0;
    http::rendered_ptr answer;
  };

  std::optional<reader_rights> rights_of(const http::read_action& asked,
                                         const storage::state& state);
  modify_index version_of(const http::read_action& asked,
                          const storage::state& state) const;
  /// The result is valid until the next call.
  const std::string& key_of(const http::read_action& read,
                            const std::optional<reader_rights>& from,
                            modify_index raised);
  /// `permission_index` if it exceeds the result's own index, or else 0.
  modify_index raised_index(const http::read_action& read,
                            const storage::state& state);
  std::optional<http::rendered_ptr> list(const http::read_action& read,
                                         client_id client);
  bool is_worth_keeping(const std::string& key, modify_index version);
  void note(const std::string& key, item response, const client_lookup& client);

  std::shared_ptr<const shared_state> shared_;
  state_reader reader_;
  access_control* access_; // null: everybody may see everything
  unsent_answers* unsent_; // null: nobody counts them
  fair_cache<std::string, item> items_;
  hot_keys keys_;
  std::string key_buffer_; // saves an allocation per read
  long_reader_actor slow_;
  std::shared_ptr<record_reader> records_;
  rights_source servers_;
  /// Hashes of questions that were asked once of late.
  std::array<std::size_t, 1024> asked_once_{};
};

} // namespace praetor::actors
