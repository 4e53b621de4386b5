#pragma once

// Compares the engine's containers with the agent's services. Services from
// files or from the API are never changed, except for one that Registrator has
// registered for the same container and port.

#include "protocol/docker/labels.hpp"
#include "protocol/docker/saved_state.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::docker {

struct registration {
  std::string container_name;
  model::service_definition definition;
  std::optional<std::string> maintenance_reason;
};

/// The agent applies these in order.
struct service_changes {
  std::set<std::string> removals;               // service IDs
  model::string_map statuses;                   // by check ID
  std::map<std::string, span> health_intervals; // of the same checks
  std::vector<registration> registrations;
  model::string_map problems; // by container name
  model::string_map warnings; // likewise, of containers that are registered
  model::string_map stops;    // likewise, of those that are being stopped
};

class reconciler {
public:
  explicit reconciler(saved_state saved = {}) : saved_(std::move(saved)) {}
  const saved_state& saved() const { return saved_; }

  /// A change that the agent does not apply is returned again by the next call.
  service_changes compare(const snapshot& engine, const host_settings& host,
                          const model::local_state& local);

private:
  void record_stops(const snapshot& engine, const host_settings& host,
                    service_changes& changes);
  void record_maintenance(const model::local_state& local,
                          service_changes& changes);

  saved_state saved_;
  /// The run of the container, by the ID of each service that was registered
  /// with DeregisterCriticalServiceAfter. Restoring it would undo that setting.
  model::string_map expiring_;
};

} // namespace praetor::docker
