#include "http/records/mesh/encode_federation.hpp"

#include "http/records/acl/decode_acl.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

void write_gateways(json_writer& json, const model::entry_list& gateways) {
  json.begin_array();
  for (auto& one : gateways)
    write(json, one);
  json.end_array();
}

void write_state(json_writer& json, const model::federation_state& state) {
  json.begin_object();
  json.field("Datacenter", state.datacenter);
  if (!state.gateways.empty()) {
    json.key("MeshGateways");
    write_gateways(json, state.gateways);
  }
  json.field("UpdatedAt", state.updated_at > 0
                              ? format_rfc3339(state.updated_at)
                              : std::string(no_time));
  json.field("PrimaryModifyIndex", state.modified);
  json.field("CreateIndex", state.created);
  json.field("ModifyIndex", state.modified);
  json.end_object();
}

void write_state_response(json_writer& json,
                          const model::federation_state& state,
                          modify_index index) {
  json.begin_object();
  json.key("State");
  write_state(json, state);
  json.field("Index", index);
  json.field("LastContact", 0);
  json.field("KnownLeader", true);
  json.field("ConsistencyLevel", "");
  json.end_object();
}

} // namespace

void write_federation(json_writer& json, const read_action& asked,
                      const model::entry_list& instances, modify_index index) {
  model::federation_state state{.datacenter = asked.datacenter,
                                .created = index};
  for (auto& instance : instances)
    if (instance.service->kind == "mesh-gateway") {
      state.gateways.push_back(instance);
      state.created = std::min(state.created, instance.service->created);
      state.modified = std::max(state.modified, instance.service->modified);
    }
  if (state.gateways.empty())
    state.modified = index;
  if (asked.form == read_form::federation_state)
    return write_state_response(json, state, index);
  model::federation_state_list states;
  if (asked.form != read_form::mesh_gateways || !state.gateways.empty())
    states.push_back(std::move(state));
  write_federation(json, asked, states, index);
}

void write_federation(json_writer& json, const read_action& asked,
                      const model::federation_state_list& states,
                      modify_index index) {
  if (asked.form == read_form::federation_state) {
    write_state_response(json, *find_state(states, asked.query.name), index);
  } else if (asked.form == read_form::mesh_gateways) {
    json.begin_object();
    for (auto& state : states) {
      json.key_text(state.datacenter);
      write_gateways(json, state.gateways);
    }
    json.end_object();
  } else {
    json.begin_array();
    for (auto& state : states)
      write_state(json, state);
    json.end_array();
  }
}

} // namespace praetor::http
