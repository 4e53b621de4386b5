#pragma once

// How the catalogue differs from what an agent knows of its own node.

#include "protocol/model/records.hpp"

#include <map>
#include <string>
#include <vector>

namespace praetor::agent {

/// Whether the result of a check of one says something about the other.
inline bool is_same_endpoint(const model::service& first,
                             const model::service& second) {
  return first.name == second.name && first.address == second.address &&
         first.port == second.port;
}

struct repairs {
  bool node = false;                 // the node's own record differs
  std::vector<std::string> services; // ids of those to register
  std::vector<std::string> checks;
  std::vector<std::string> outputs; // checks whose output alone differs
  std::vector<std::string> unknown_services; // the agent has none of these ids
  std::vector<std::string> unknown_checks;
  /// By service id: tags that others set, of services that let them
  /// (`enable_tag_override`). The agent takes them over.
  std::map<std::string, std::vector<std::string>> tags;
  /// The checks of the node itself that do not pass in the catalog.
  std::vector<std::string> failing_node_checks = {};
  /// The services that the catalog has with another name, address or port.
  std::vector<std::string> moved_services = {};
  /// The checks that the catalog has for another service, or for the node.
  std::vector<std::string> moved_checks = {};
  /// The catalog is a replica that is behind, so `tags` may be former ones.
  bool is_behind = false;

  friend bool operator==(const repairs&, const repairs&) = default;
};

} // namespace praetor::agent
