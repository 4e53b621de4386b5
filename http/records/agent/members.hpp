#pragma once

// Responses about the members of the gossip pools.

#include "http/json/write.hpp"
#include "http/rendered.hpp"
#include "protocol/model/filter/filter.hpp"

#include <map>

namespace praetor::http {

/// Writes a member in Serf's format.
void write_serf_member(json_writer& json, const model::member& member);

/// GET /v1/agent/members: the members that match `filter`.
rendered_ptr render_members(const std::vector<model::member>& members,
                            const std::string& filter, bool pretty);

/// GET /v1/agent/metrics/targets. `targets` has HOST:PORT by node name.
rendered_ptr render_scrape_targets(const model::string_map& targets,
                                   bool pretty);

/// The network coordinates of servers, by datacenter.
using server_coordinates =
    std::map<std::string, std::vector<model::node_coordinate>>;

/// GET /v1/coordinate/datacenters.
rendered_ptr render_server_coordinates(const server_coordinates& datacenters,
                                       bool pretty);

} // namespace praetor::http
