#pragma once

// Service names with a slash, in places where "a/b" can also mean the service
// "b" of the namespace "a".

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"

namespace praetor::model {

/// The text that `parse_end` reads as this service.
inline std::string qualified_service(const std::string& name) {
  return name.find('/') == std::string::npos ? name : "default/" + name;
}

inline bool has_known_namespace(std::string_view name) {
  return name.starts_with("default/") || name.starts_with("*/");
}

/// The destination of the service-intentions entry with this name.
inline intention_end entry_destination(std::string_view name) {
  return has_known_namespace(name)
             ? parse_end(name)
             : intention_end{default_namespace, std::string(name)};
}

/// The name of the service-intentions entry for this destination.
inline std::string entry_name(const intention_end& destination) {
  return has_known_namespace(destination.name)
             ? qualified_service(destination.name)
             : destination.name;
}

} // namespace praetor::model
