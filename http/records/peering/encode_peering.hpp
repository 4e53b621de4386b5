#pragma once

// The JSON of peerings and imported services.

#include "http/json/write.hpp"
#include "http/peering_action.hpp"
#include "protocol/model/peering/peering.hpp"

namespace praetor::http {

struct peering_view {
  const model::peering& record;
  model::trust_bundle_ptr bundle; // null until the peer has sent one
  const std::vector<std::string>& imported;
  std::vector<std::string> exported;
  peering_stream_status stream = {};
};

void write_peering(json_writer& json, const peering_view& peer);

/// Writes one array element for each name.
void write_imported_services(json_writer& json, const std::string& peer,
                             const std::vector<std::string>& names);

} // namespace praetor::http
