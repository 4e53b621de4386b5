#pragma once

// Which releases of praetor can share a cluster with this one.

#include <cstring>
#include <string>

namespace praetor {

/// A cluster upgrades host by host only from this release.
inline constexpr const char* oldest_supported_release = "0.6.0";

/// Whether a member with this value of the tag `praetor` is older than that.
inline bool is_unsupported_release(const std::string& version) {
  return version.empty() ||
         ::strverscmp(version.c_str(), oldest_supported_release) < 0;
}

} // namespace praetor
