#pragma once

// Translates the SERVICE_* labels and variables that Registrator documents into
// service definitions. They are untrusted and may hold secrets, so a check can
// only reach the instance itself, and an error never repeats a value.

#include "protocol/base/result.hpp"
#include "protocol/docker/container.hpp"
#include "protocol/model/definition.hpp"

namespace praetor::docker {

/// The metadata that marks a service as a container's, also after a restart.
inline constexpr const char* container_key = "praetor-container";
inline constexpr const char* started_key = "praetor-container-started";
/// Precedes the service ID in the ID of the check that mirrors HEALTHCHECK.
inline constexpr const char* healthcheck_prefix = "docker:";

/// Each port of a published range would copy all labels.
inline constexpr std::size_t container_services_max = 128;
inline constexpr std::size_t label_bytes_max = 32U << 10;

struct host_settings {
  std::string node;
  std::string address; // as advertised
  bool use_container_address = false;
  std::string token = {};
};

struct container_service {
  model::service_definition definition;
  bool has_default_id = true;
  std::string warning; // about labels without effect
};

/// Empty if the container names no service.
result<std::vector<container_service>> services_of(const std::string& id,
                                                   const container& source,
                                                   const host_settings& host);

} // namespace praetor::docker
