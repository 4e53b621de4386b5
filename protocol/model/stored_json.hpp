#pragma once

// The parts of records that are stored as JSON.

#include <string>
#include <vector>

namespace praetor::model {

/// A `T` as the compact JSON that was written; empty if there is none. Applying
/// the log copies and compares the bytes and never encodes them again, so the
/// members that only another release knows survive.
template <class T>
struct stored_json {
  std::string text;

  bool empty() const { return text.empty(); }
  /// Parses the text on every call. Ignores unknown members, and does not
  /// validate. stored_json.cpp instantiates it for each type.
  T decode() const;

  bool operator==(const stored_json&) const = default;
};

// Defined in stored_types.hpp, which few users of a record need.
struct node_extras;
struct service_extras;
struct proxy_extras;
struct check_extras;
struct upstream;
struct exposure;
struct intention_permission;
struct jwt_requirement;

using stored_upstreams = stored_json<std::vector<upstream>>;
using stored_permissions = stored_json<std::vector<intention_permission>>;
using stored_requirement = stored_json<jwt_requirement>;

} // namespace praetor::model
