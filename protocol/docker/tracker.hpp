#pragma once

// Decides what to request from the engine, and which containers can serve.
// Events remove a container at once, but only an inspection adds one. A failed
// request changes nothing, because containers can outlive their engine.
//
// A stop lasts until the container exits. The engine reveals neither the limit
// of `docker stop -t` nor which command has sent the signal.

#include "protocol/base/result.hpp"
#include "protocol/docker/container.hpp"

#include <set>

namespace praetor::docker {

inline constexpr span retry_interval = std::chrono::seconds(1);
/// The engine drops events for a slow reader, and a hung engine sends none.
inline constexpr span listing_interval = std::chrono::seconds(30);
/// A subscription begins with the events of this period that the engine still
/// has, since no inspection shows a stop that began while the agent was away.
inline constexpr span event_replay_period = std::chrono::hours(1);
/// Each inspection takes a connection.
inline constexpr std::size_t inspections_max = 8;

struct engine_requests {
  bool connects = false; // negotiate the version, then subscribe to events
  bool lists = false;
  std::vector<std::string> inspections = {}; // container IDs
  bool operator==(const engine_requests&) const = default;
};

class tracker {
public:
  tracker() = default;
  /// Continues the stops in `saved_state::stopping`.
  explicit tracker(const model::string_map& stopping);

  /// Call this after each other call, and every `retry_interval`.
  engine_requests take_requests(instant now);

  void on_subscribed();
  /// Also ends all pending requests, whose responses must not be passed on.
  void on_disconnected(const error& cause, instant now);
  void on_event(const event& change);
  void on_listing(const result<std::vector<std::string>>& ids, instant now);
  void on_inspection(const std::string& id, result<container> found,
                     instant now);

  snapshot serving() const;
  /// Whether `serving` has changed since this was last true. Additions wait
  /// while inspections are queued, so a listing does not cost a snapshot each.
  bool take_change();
  /// Why `serving` may be outdated; empty if it is current.
  std::string problem() const;

private:
  struct entry {
    std::shared_ptr<const container> details;
    std::map<int, wall_ns> signals; // when each was last sent
    bool has_new_event = true;      // since its last inspection began

    bool is_of_earlier_run(wall_ns time) const;
    bool is_stopping() const;
  };

  void remove(const std::string& id);

  std::map<std::string, entry> entries_;
  std::set<std::string> queued_; // for an inspection
  model::string_map inspection_errors_;
  instant next_retry_ = instant::max(); // of those inspections
  bool has_removal_ = false;
  bool has_update_ = false;
  std::set<std::string> inspecting_;
  instant next_connection_ = instant::min();
  instant next_listing_ = instant::max();
  bool is_subscribed_ = false;
  bool has_listed_ = false;
  std::string last_error_;
};

} // namespace praetor::docker
