#pragma once

// A server's side of the notices. A change costs one lookup, and one step for
// each agent that follows its topic. Each poll gets exactly one report.

#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/lookups/notices.hpp"

#include <map>
#include <set>

namespace praetor::notices {

class notifier {
public:
  /// Identifies a poll to the owner. Never 0.
  using ticket = std::uint64_t;

  explicit notifier(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// The report will cover at least `min_position`.
  void on_poll(ticket id, const poll& request, modify_index min_position,
               client_id node, instant now);
  /// Call this for each topic of a new state, and then `advance`.
  void on_change(topic changed, modify_index index);
  void advance(modify_index position);
  /// Anything may have changed up to this index. All sessions end.
  void reset(modify_index position);
  /// Ends the polls that have waited long enough, and abandoned sessions.
  void expire(instant now);

  std::vector<std::pair<ticket, report>> take_reports() {
    return std::exchange(reports_, {});
  }
  std::size_t sessions() const { return sessions_.size(); }
  std::size_t bytes() const;

private:
  struct session {
    std::vector<topic> topics; // sorted
    std::map<topic, modify_index> unsent;
    dated_topics unacknowledged;
    std::uint64_t number = 0; // of its latest poll
    ticket waiting = 0;
    modify_index min_position = 0;
    instant polled_at{};
  };

  modify_index& slot_of(topic id);
  void follow(std::uint64_t id, session& agent, const poll& request);
  void unfollow(std::uint64_t id, topic followed);
  void respond(session& agent);
  void end(std::uint64_t id);

  std::size_t bytes_max_;
  modify_index position_ = 0;
  /// Dates the changes from before a topic was followed. Topics share slots,
  /// which can only make an index too high.
  std::vector<modify_index> slots_ = std::vector<modify_index>(1U << 16U);
  std::map<std::uint64_t, session> sessions_;
  fair_cache<std::uint64_t> charges_; // by session
  std::unordered_map<topic, std::vector<std::uint64_t>> followers_; // sorted
  std::set<std::uint64_t> due_; // sessions that do not wait for a change
  std::vector<std::pair<ticket, report>> reports_;
};

} // namespace praetor::notices
