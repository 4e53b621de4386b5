#pragma once

#include <string>

namespace praetor::actors {

/// The registration of the Docker engine's containers.
struct docker_settings {
  bool registers = false; // access to the engine amounts to root
  bool use_container_address = false;
  std::string token; // empty: the default token, as in an API request
  bool operator==(const docker_settings&) const = default;
};

} // namespace praetor::actors
