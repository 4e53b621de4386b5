#pragma once

// What all writes about the mesh have in common.

#include "http/records/mesh/decode_mesh.hpp"
#include "http/routes/routes.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::http::routes {

inline write_action mesh_write(const call& c, const model::mesh_change& change,
                               write_reply reply = write_reply::boolean) {
  auto out = write_of(c, model::mesh_command{model::encode_change(change)});
  out.response.reply = reply;
  return out;
}

// -- intentions.cpp: those for one destination, as a configuration entry ------

/// Without a destination all of them.
action service_intentions(const call& c, std::string_view destination);
/// On condition that the newest of them was last changed at that index.
action service_intentions_put(const call& c, service_intentions_entry entry,
                              std::optional<modify_index> condition);
action service_intentions_delete(const call& c, std::string_view destination,
                                 std::optional<modify_index> condition);

} // namespace praetor::http::routes
