#pragma once

#include "http/json/field_writer.hpp"
#include "protocol/model/peering/mesh_peers.hpp"

namespace praetor::http {

/// GET /v1/internal/mesh-peers/SERVICE.
void write_mesh_peers(json_writer& json, const model::mesh_peers& found);

} // namespace praetor::http
