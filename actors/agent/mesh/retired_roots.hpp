#pragma once

#include "protocol/model/mesh/mesh_authority.hpp"

#include <algorithm>

namespace praetor::actors {

/// Decides when the roots that a rotation has replaced stop being trusted.
///
/// The replicated state lacks the time of a rotation, so each server counts
/// from when it first saw the active root. A restart delays the removal.
class retired_roots {
public:
  /// Returns the IDs of the inactive roots once two leaf lifetimes have passed.
  std::vector<std::string> expired(const model::mesh_authority& ca,
                                   span leaf_ttl, instant now) {
    // Certificates from before a change of the TTL keep their longer lifetime.
    longest_leaf_ttl_ = std::max(longest_leaf_ttl_, leaf_ttl);
    if (auto* active = ca.active(); active && active->id != active_id_) {
      active_id_ = active->id;
      active_since_ = now;
    }
    std::vector<std::string> ids;
    for (auto& root : ca.roots)
      if (!root.active && now - active_since_ >= 2 * longest_leaf_ttl_)
        ids.push_back(root.id);
    return ids;
  }

private:
  std::string active_id_;
  instant active_since_;
  span longest_leaf_ttl_{};
};

} // namespace praetor::actors
