#pragma once

// What the mesh is told to do, in Consul's field names and order.

#include "http/json/write.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"

namespace praetor::http {

void write(json_writer& json, const model::config_entry& entry,
           const model::condition_list& conditions = {});
void write(json_writer& json, const model::intention& what);
/// The intentions for one destination as the configuration entry that says
/// the same.
void write_intentions_entry(json_writer& json,
                            const model::intention_list& all);
void write(json_writer& json, const model::compiled_chain& chain);
/// The service and the peers that may call it.
void write_exports(json_writer& json, const model::exported_service& service);
void write(json_writer& json, const model::gateway_link& link);
/// One object for each service behind a gateway, in the order of the names;
/// `domain` is that of DNS, with its final dot.
void write_gateway_summaries(json_writer& json,
                             const model::gateway_link_list& links,
                             const std::string& datacenter,
                             const std::string& domain);

/// The certificates that are trusted; null: there is no authority yet.
void write_roots(json_writer& json, const model::mesh_authority_ptr& authority);
void write_authority(json_writer& json, const model::mesh_authority& authority);

} // namespace praetor::http
