#pragma once

// The feature gates. protocol/gossip/features.hpp decides when each one opens.

#include <cstdint>

namespace praetor::model {

/// A position in `gossip::features`.
enum class feature_id : std::uint8_t {
  release_0_7, // everything new that release 0.7.0 stores
};

/// The features that all servers have. By default, none is blocked.
struct feature_set {
  unsigned blocked = 0;

  static constexpr unsigned bit(feature_id feature) {
    return 1U << static_cast<unsigned>(feature);
  }
  bool allows(feature_id feature) const {
    return (blocked & bit(feature)) == 0;
  }
};

} // namespace praetor::model
