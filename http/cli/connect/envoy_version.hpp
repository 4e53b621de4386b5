#pragma once

// Compares an Envoy program with the versions that praetor supports.

#include <string>

namespace praetor::http::cli {

/// Such as "1.40.0"; empty if the program does not run or prints no version.
std::string installed_envoy_version(std::string binary);

struct envoy_support {
  std::string problem; // empty if the version is supported
  bool is_too_old = false;
};

envoy_support envoy_support_of(const std::string& version);

} // namespace praetor::http::cli
