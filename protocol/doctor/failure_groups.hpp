#pragma once

// Groups failing nodes and instances by what separates them from healthy ones.

#include "protocol/doctor/severity.hpp"
#include "protocol/model/health_summary.hpp"

#include <compare>

namespace praetor::health {

struct attribute {
  /// Of equally good explanations, the earlier kind is named first.
  enum class kind : std::uint8_t {
    service,
    tag,
    service_meta,
    node,
    locality,
    node_meta,
  };

  kind type = kind::service;
  std::string key; // of metadata and localities
  std::string value;
  friend auto operator<=>(const attribute&, const attribute&) = default;
};

struct affected_service {
  std::string name;
  // Of all its instances outside maintenance, not only those of one group.
  std::size_t healthy = 0;
  std::size_t total = 0;
};

struct failure_group {
  /// Each selects all members. Empty if nothing separates them.
  std::vector<attribute> common;
  std::vector<const model::health_subject*> members; // nodes, or instances
  /// The members, and the healthy nodes or instances with the same attribute.
  std::size_t holders = 0;
  std::size_t lost_instances = 0;
  std::vector<affected_service> services; // the least healthy first

  bool is_of_nodes() const { return members.front()->instance == nullptr; }
  /// That of the least healthy service, from 0 to 1.
  double healthy_share() const;
  severity level() const;
};

/// Returns the worst group first. Every failure is in exactly one group, and
/// an instance on a failing node is in the group of that node.
std::vector<failure_group>
group_failures(const std::vector<model::health_subject>& subjects);

/// The first `count` groups, except that the largest ones displace the last:
/// many small outages must not hide a large failure.
std::vector<const failure_group*>
most_harmful(const std::vector<failure_group>& groups, std::size_t count);

} // namespace praetor::health
