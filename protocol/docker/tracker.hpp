#pragma once

// Decides what to request from the engine, and which containers can serve.
// Events remove a container at once, but only an inspection adds one. A failed
// request changes nothing, because containers can outlive their engine.

#include "protocol/base/result.hpp"
#include "protocol/docker/container.hpp"

#include <set>

namespace praetor::docker {

inline constexpr span retry_interval = std::chrono::seconds(1);
/// The engine drops events for a slow reader, and a hung engine sends none.
inline constexpr span listing_interval = std::chrono::seconds(30);
/// A container that survives its stop signal returns after its stop timeout.
/// The engine does not reveal that of `docker stop -t`, so this is generous.
inline constexpr span assumed_stop_timeout = std::chrono::minutes(1);
/// The time for the SIGKILL that follows the stop timeout.
inline constexpr span stop_margin = std::chrono::seconds(5);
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
  /// Call this after each other call, and every `retry_interval`.
  engine_requests take_requests(instant now);

  void on_subscribed();
  /// Also ends all pending requests, whose responses must not be passed on.
  void on_disconnected(const error& cause, instant now);
  void on_event(const event& change, instant now);
  void on_listing(const result<std::vector<std::string>>& ids, instant now);
  void on_inspection(const std::string& id, result<container> found,
                     instant now);

  snapshot serving() const;
  /// Why `serving` may be outdated; empty if it is current.
  std::string problem() const;

private:
  struct entry {
    std::shared_ptr<const container> details;
    std::map<int, instant> signals; // when each was last sent
    instant next_inspection = instant::min();
    bool has_new_event = true; // since its last inspection began
    std::string last_error;

    /// Set while the container is being stopped.
    std::optional<instant> stop_deadline() const;
  };

  std::map<std::string, entry> entries_;
  std::set<std::string> inspecting_;
  instant next_connection_ = instant::min();
  instant next_listing_ = instant::max();
  bool is_subscribed_ = false;
  bool has_listed_ = false;
  std::string last_error_;
};

} // namespace praetor::docker
