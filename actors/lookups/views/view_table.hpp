#pragma once

// All views of an agent, within its limits. It does no I/O: after each call
// except `find`, the owner executes `take_output` and resets its timer.

#include "actors/lookups/views/view.hpp"
#include "protocol/base/fair/fair_cache.hpp"

#include <set>
#include <unordered_map>

namespace praetor::actors {

/// Views of one path for one anonymous client. They differ in parameters such
/// as a filter, and one change makes a server render each of them.
inline constexpr std::size_t anonymous_views_per_path_max = 64;

class view_table {
public:
  view_table(view_settings settings, std::uint64_t seed)
      : context_{std::move(settings), prng(seed), {}} {}
  view_table(const view_table&) = delete; // views refer to the context
  view_table& operator=(const view_table&) = delete;

  /// Returns a cache hit, or nothing.
  std::optional<view_result> find(const view_query& query, instant now);
  /// The response will appear in the output under the query's ticket.
  void add_client(const view_query& query, instant now);
  void remove_client(const std::string& key, std::uint64_t ticket, instant now);
  /// Takes the reply to a fetch. That of a canceled fetch is ignored.
  void on_reply(const std::string& key, std::uint64_t ticket,
                const remote_reply& reply, instant now);
  void advance(instant now);

  view_output take_output() { return std::exchange(context_.output, {}); }
  /// When to call `advance`; `instant::max()` if there are no views.
  instant next_deadline() const {
    return deadlines_.empty() ? instant::max() : deadlines_.begin()->first;
  }
  std::size_t size() const { return views_.size(); }
  std::size_t bytes() const {
    return bytes_ + context_.settings.store->record_bytes();
  }

private:
  struct slot {
    agent_view view;
    instant deadline{};
    std::size_t bytes = 0;
    client_id client{}; // that has created the view
    std::optional<client_id> anonymous_path = {};
    model::record_set_ptr records = {}; // as the pool counts them
    bool holds_copy = false;
  };
  using slot_map = std::unordered_map<std::string, slot>;

  void mark_used(const std::string& key);
  void set_held(slot& entry, bool is_held, instant now) const;
  void account(slot_map::iterator entry, instant now);
  void enforce_limits(instant now);

  view_context context_;
  slot_map views_;
  fair_cache<const std::string*> stored_; // the keys of views with a snapshot
  fair_cache<const std::string*> anonymous_; // those with an `anonymous_path`
  std::set<std::pair<instant, std::string_view>> deadlines_;
  std::size_t bytes_ = 0;
};

} // namespace praetor::actors
