#pragma once

// Intentions: which services may call which. Names may be "*". If several
// intentions match, the most exact one counts.

#include "protocol/base/ids.hpp"
#include "protocol/model/records.hpp"

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

struct intention_end {
  std::string name_space;
  std::string name;
  friend bool operator==(const intention_end&, const intention_end&) = default;
};

/// A source in a cluster peer is stored with the namespace "peer:NAME", so it
/// never matches a local service.
std::string peer_namespace(std::string_view peer);
/// Empty for a local service.
std::string peer_of(const intention_end& end);
/// The namespace that the API shows.
std::string shown_namespace(const intention_end& end);

struct intention {
  std::string id;
  std::string description;
  intention_end source;
  intention_end destination;
  std::string source_type;
  std::string action; // "allow" or "deny"; empty where permissions decide
  std::string default_address;
  int default_port = 0;
  string_map meta;
  std::string created_at; // RFC 3339, as clients are shown it
  std::string updated_at;
  modify_index created = 0;
  modify_index modified = 0;
  /// What it asks of single requests, as JSON: only proxies act on
  /// it. To everybody else, an intention with permissions allows nothing.
  stored_permissions permissions_json;
  stored_requirement token_json; // of all intentions for the destination
  friend bool operator==(const intention&, const intention&) = default;
};

using intention_ptr = std::shared_ptr<const intention>;
using intention_list = std::vector<intention_ptr>;

/// Fills in defaults.
void normalize(intention& what);
/// All errors, worded as in Consul; empty if there are none.
std::string fault_of(const intention& what);

/// The precedence: from 9 if both names are exact, down to 1.
int precedence_of(const intention& what);
/// Sorts intentions by precedence, the most exact first.
bool comes_before(const intention& a, const intention& b);

/// The hash of the fields that users set, as Consul stores it.
std::string hash_of(const intention& what);

/// Whether the end means that service, by its name or by a wildcard.
bool matches(const intention_end& end, const intention_end& service);

/// "ALLOW default/web => default/db (ID: ..., Precedence: 9)".
std::string describe(const intention& what);

/// Parses "name", "namespace/name" or "peer:PEER/name".
intention_end parse_end(std::string_view text);

} // namespace praetor::model
