#pragma once

// The JSON of the routes for transparent proxies.

#include "http/json/write.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "protocol/model/mesh/virtual_ip.hpp"

namespace praetor::http {

struct manual_virtual_ips_request {
  model::manual_virtual_ips_set command;
  std::string datacenter;
};

result<manual_virtual_ips_request>
read_manual_virtual_ips(std::string_view body);
/// The results of `outcome` name the services that lost an address.
void write_manual_virtual_ips(json_writer& json, const model::outcome& outcome);

void write_intention_upstreams(json_writer& json,
                               const model::intention_upstream_list& upstreams);

} // namespace praetor::http
