#pragma once

// The `service-intentions` config entry. It is stored as one intention for each
// source, which the intention API also reads and writes.

#include "http/json/lenient_read.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "protocol/base/wall_time.hpp"

#include <functional>

namespace praetor::http::entries {

/// The error for an intention in a namespace other than "default" or "*", or an
/// empty string. Those that are already stored can still be read and deleted.
std::string foreign_namespace(const model::intention& intention);

/// Moves the source into the peer, unless `peer` is empty. A foreign namespace
/// stays, so that it is still rejected.
void set_source_peer(model::intention& intention, const std::string& peer);

/// Reads Sources and JWT. The caller reports the reader's faults.
result<service_intentions_entry> read_sources(lenient_reader& reader,
                                              const std::string& name,
                                              const model::string_map& meta);

/// Sets the IDs and times of intentions that are about to be proposed. Their
/// times are a nanosecond apart, which records the order of the sources in a
/// field that is stored and replicated.
void stamp_sources(std::vector<model::intention>& sources, wall_ns now,
                   const std::function<std::string()>& make_id);

/// Sorts by precedence, and then in the order of writing, as Consul does.
model::intention_list in_entry_order(model::intention_list sources);

} // namespace praetor::http::entries
