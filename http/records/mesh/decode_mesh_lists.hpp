#pragma once

// Decodes the lists of mesh records that a server has responded with.

#include "protocol/model/mesh/mesh_change.hpp"

#include <map>

namespace praetor::http {

template <class Record>
struct decoded_list {
  std::vector<Record> records;
  /// A newer release may list records that this one cannot decode. The key is
  /// "KIND/NAME" of a config entry, or the ID of an intention.
  std::map<std::string, error> undecoded;
};

/// GET /v1/config/.
result<decoded_list<model::config_entry>>
read_config_entry_list(std::string_view body);
/// GET /v1/connect/intentions.
result<decoded_list<model::intention>>
read_intention_list(std::string_view body);

struct active_ca_root {
  model::mesh_root root; // its ID is empty if there is none
  std::string cluster_id;
};
/// GET /v1/connect/ca/roots.
result<active_ca_root> read_active_ca_root(std::string_view body);

} // namespace praetor::http
