#pragma once

// The health of services and nodes, counted in instances. A sidecar counts as
// part of its instance. Consul's own summaries count checks instead.

#include "protocol/model/records.hpp"

namespace praetor::model {

/// Later levels take precedence: checks are expected to fail in maintenance.
enum class health_level : std::uint8_t {
  passing,
  warning,
  critical,
  maintenance
};

health_level health_level_of(const check& record);
std::string_view name_of(health_level level);

struct health_summary {
  std::string name;
  std::uint64_t passing = 0;
  std::uint64_t warning = 0;
  std::uint64_t critical = 0;
  std::uint64_t maintenance = 0;
  /// A check that explains the failure, or null.
  std::shared_ptr<const check> cause;

  /// Moves one instance from `passing` to that level.
  void demote(health_level level);
  /// DNS and proxies send traffic to these by default.
  std::uint64_t healthy() const { return passing + warning; }
  std::uint64_t total() const { return healthy() + critical + maintenance; }
};

/// A node or an instance. The records belong to the catalog.
struct health_subject {
  const model::node* node = nullptr;
  const service* instance = nullptr; // null: the node itself
  const check* cause = nullptr;      // a critical check; null: healthy
  bool has_checks = true;
};

struct service_summary : health_summary {
  std::string kind;
  std::vector<std::string> tags; // sorted, as are the next two
  std::vector<std::string> check_types;
  std::vector<std::string> sidecars;
  std::vector<health_subject> instances; // only filled for a search
};

struct node_summary : health_summary {
  std::shared_ptr<const model::node> node;
  health_level level = health_level::passing; // of the node's own checks
  std::optional<double> round_trip;           // in seconds
  /// Only filled for a search. The records belong to the catalog.
  std::vector<const service*> instances;
  /// During a live migration: "consul", "praetor" or "external".
  std::string_view side;
};

/// The number of nodes, and of instances and checks by name.
struct catalog_totals {
  std::uint64_t nodes = 0;
  std::vector<std::pair<std::string, std::uint64_t>> services;
  std::vector<std::pair<std::string, std::uint64_t>> checks;
};

} // namespace praetor::model
