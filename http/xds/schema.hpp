#pragma once

// The fields of Envoy's listeners, clusters and tracing settings, for those
// that users write as JSON.

#include <map>
#include <string>
#include <vector>

namespace praetor::http::xds {

struct schema_field {
  std::string name;
  int number = 0;
  /// "text", "whole", "real", "boxed" (a wrapped number or truth), "duration",
  /// "any", "struct", or the name of a type; after a "*", a map of these. Empty
  /// in an enumeration.
  std::string type;
};
using schema_type = std::vector<schema_field>;

/// "Listener", "Cluster", "Tracing", or the type of one of their fields.
const schema_type& schema_of(const std::string& type);

} // namespace praetor::http::xds
