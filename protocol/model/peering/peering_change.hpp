#pragma once

// The commands that change peerings and imported services. They travel as bytes
// in a `peering_command`, which only the leader itself may propose.

#include "protocol/model/peering/peering.hpp"

#include <variant>

namespace praetor::model {

// These quotas are enforced while the log is applied, so changing them needs a
// feature gate.
inline constexpr std::size_t peerings_max = 1024;
inline constexpr std::size_t imported_instances_max = 100'000; // per peer
inline constexpr std::size_t imported_bytes_max = std::size_t{128} << 20;

/// Creates or replaces the peering with that name, if it last changed at
/// `record.modified` (0: there is none). Otherwise the outcome is not accepted.
/// A new ID discards everything that was imported.
struct peering_put {
  peering record;
};

/// Removes a peering, if it exists, and everything that was imported.
struct peering_remove {
  std::string id;
};

/// Indexes, and the fields by which the service and the check refer to the
/// node and the service, are ignored.
struct imported_instance {
  model::node node;
  model::service service;
  std::optional<model::check> check; // its ID must be unique on the node
  bool operator==(const imported_instance&) const = default;
};

struct imported_instance_key {
  std::string node;
  std::string service_id;
  bool operator==(const imported_instance_key&) const = default;
};

/// Applies the removals and then the upserts, or nothing if it fails. A node is
/// removed with its last instance. Unchanged records keep their indexes.
struct peering_import {
  std::string peering_id;
  std::vector<imported_instance> upserts;
  std::vector<imported_instance_key> removals;
  std::optional<trust_bundle> bundle;
  /// The services that the peer exports, including those without instances.
  std::optional<std::vector<std::string>> service_names;
};

using peering_change =
    std::variant<peering_put, peering_remove, peering_import>;

std::string encode_peering_change(const peering_change& change);
result<peering_change> decode_peering_change(std::string_view bytes);

/// Checks a peer's input against the limits, before it is proposed.
status check_import(const peering_import& batch);
status check_imported_instance(const imported_instance& instance);

/// The records as they are stored: linked to each other, and with `PeerName`.
imported_instance as_imported(imported_instance instance,
                              const std::string& peer);

} // namespace praetor::model
