#pragma once

// Federation states: the mesh gateways of each datacenter.

#include "http/json/write.hpp"
#include "http/read_action.hpp"
#include "http/rendered.hpp"
#include "protocol/model/mesh/federation_state.hpp"

namespace praetor::http {

/// Writes what `asked.form` wants of the gateways among the instances. The
/// index is that of the whole answer.
void write_federation(json_writer& json, const read_action& asked,
                      const model::entry_list& instances, modify_index index);

/// Writes stored states. The form `federation_state` requires a state for the
/// datacenter that the query names.
void write_federation(json_writer& json, const read_action& asked,
                      const model::federation_state_list& states,
                      modify_index index);

} // namespace praetor::http
