#pragma once

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/cache/response_cache.hpp"
#include "actors/serving/cache/result_hasher.hpp"
#include "protocol/base/prng.hpp"

#include <deque>
#include <set>

namespace praetor::actors {

/// Watchers that are remembered after they were answered, so that one who does
/// not come back is seen to fall behind; and the most that one loop lists.
inline constexpr std::size_t watchers_listed_max = 1024;

/// The watchers of one loop: an index of what they wait for. All who asked
/// the same share one entry, and its answer is encoded once for all.
struct blocking_queries_state {
  blocking_queries_state() = default;
  static inline const char* name = "blocking_queries";

  struct watcher {
    watcher_actor who;
    std::uint64_t number = 0;
    modify_index seen = 0; // waits for a newer one
    timer_id timer;
    waiting_client_ptr client;
    equal_result on_equal = equal_result::returns;
    std::size_t result_hash = 0; // 0: unknown
    /// When it may return an unchanged result; none once its timer is for that.
    std::optional<instant> trigger_at = {};
  };
  struct group {
    std::uint64_t serial = 0;
    std::shared_ptr<const http::read_action> asked;
    client_id client{}; // of the first watcher
    model::interest interest;
    std::map<std::uint64_t, watcher> watchers; // by ticket
    /// Of a change that its watchers are being told, one after the other.
    state_ptr at;              // null: there is none
    modify_index index = 0;    // since which the result is unchanged
    modify_index reported = 0; // of the list of services; may be higher
    modify_index searched = 0; // the journal was looked through up to here
    std::uint64_t next = 0;    // the ticket from which to go on
    http::rendered_ptr answer; // made when the first is told
    bool has_renewed = false;  // the token's rules, for this change
    state_ptr newer;           // what to look at next; null: nothing
    result_hasher hasher;
  };
  // In the order of their making: an address must not decide who hears first.
  struct older {
    using is_transparent = void;
    static std::uint64_t serial(const group* one) { return one->serial; }
    static std::uint64_t serial(std::uint64_t number) { return number; }
    bool operator()(const auto& a, const auto& b) const {
      return serial(a) < serial(b);
    }
  };
  using group_set = std::set<group*, older>;
  using group_index = std::unordered_map<std::string, group_set>;

  /// A published change, while the groups that it touches are looked up.
  struct change {
    state_ptr state;
    /// Indexes and keys of these groups; a null index means all groups.
    std::vector<std::pair<const group_index*, std::string>> places;
    std::uint64_t next = 0; // the serial of the next group, or less
    /// If set, it touches only the tokens that were edited after this index.
    std::optional<modify_index> edited_after = {};
  };

  response_cache* readers = nullptr;
  clock* time = nullptr;
  prng chance{1};
  state_applier_actor source; // none: updates come unasked
  bool is_subscribed = false;
  int idle_updates = 0; // in a row, for which nobody waited
  std::uint64_t next_ticket = 1;
  std::size_t watchers = 0;
  std::deque<change> changes;    // the oldest first
  std::deque<seen_watcher> gone; // the oldest first
  std::deque<group*> to_tell;    // those with a change, unless they wait
  bool is_telling = false;       // a message to go on is under way
  std::unordered_map<std::string, std::unique_ptr<group>> groups;
  std::unordered_map<std::uint64_t, group*> tickets;
  std::map<std::pair<caf::actor_id, std::uint64_t>, std::uint64_t> numbers;
  group_set everybody;
  group_index by_key;
  group_index by_prefix;
  std::map<std::size_t, std::size_t> prefix_lengths; // length -> how many
  group_index by_topic;
  storage::acl_table checked_acl; // by `note_edited_permissions`

  void link(group* waiting);
  void unlink(group* waiting);
  void note_edited_permissions(const state_ptr& published);
};

using blocking_queries_ptr =
    io::pinned_ptr<blocking_queries_actor, blocking_queries_state>;

watcher_list list_watchers(const blocking_queries_state& state,
                           const http::agent::list_watchers& of);

blocking_queries_actor::behavior_type
blocking_queries(blocking_queries_ptr self, response_cache* readers,
                 clock* time, std::uint64_t seed);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::response_cache*)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::clock*)
