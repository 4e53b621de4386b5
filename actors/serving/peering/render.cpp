#include "actors/serving/peering/render.hpp"

#include "http/json/field_writer.hpp"
#include "http/replies.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::actors {
namespace {

void write_stream_time(http::json_writer& json, const char* name,
                       wall_ns time) {
  json.key_text(name);
  if (time == 0)
    json.null();
  else
    json.string(format_rfc3339(time));
}

void write_stream_status(http::json_writer& json, const storage::state& state,
                         const storage::peer_data& peer,
                         const peering_streams& streams) {
  const auto& record = *peer.peering;
  auto found = streams.by_name.find(record.name);
  auto stream =
      found == streams.by_name.end() ? peering_stream_status{} : found->second;
  // A new leader has received nothing from a peer that is down.
  if (stream.last_receive == 0 && record.state != model::peering_state::active)
    stream.last_receive = record.last_contact;
  http::field_writer fields{json};
  json.begin_object();
  fields.field("ImportedServices", *peer.service_names, model::blank::shown);
  fields.field("ExportedServices", listed_exports(state, record.name),
               model::blank::shown);
  write_stream_time(json, "LastHeartbeat", stream.last_heartbeat);
  write_stream_time(json, "LastReceive", stream.last_receive);
  write_stream_time(json, "LastSend", stream.last_send);
  fields.field("LastError", stream.last_error, model::blank::left_out);
  fields.field("MeshExportErrors", stream.mesh_export_errors,
               model::blank::left_out);
  json.end_object();
}

void write_peering(http::json_writer& json, const storage::state& state,
                   const storage::peer_data& peer,
                   const peering_streams& streams) {
  using model::blank;
  const auto& record = *peer.peering;
  http::field_writer fields{json};
  json.begin_object();
  json.field("ID", record.id);
  json.field("Name", record.name);
  fields.field("Meta", record.meta, blank::left_out);
  json.field("State", model::peering_state_name(record.state));
  fields.field("PeerID", record.peer_id, blank::left_out);
  fields.field("PeerCAPems",
               peer.bundle ? peer.bundle->roots : record.peer_roots,
               blank::left_out);
  fields.field("PeerServerName", record.peer_server_name, blank::left_out);
  fields.field("PeerServerAddresses", record.server_addresses, blank::left_out);
  fields.field("ManualServerAddresses", record.manual_addresses,
               blank::left_out);
  json.key("StreamStatus");
  write_stream_status(json, state, peer, streams);
  json.field("CreateIndex", record.created);
  json.field("ModifyIndex", record.modified);
  json.key("Remote");
  json.begin_object();
  json.field("Partition", record.remote_datacenter.empty() ? "" : "default");
  json.field("Datacenter", record.remote_datacenter);
  json.end_object();
  json.end_object();
}

void write_imported_services(http::json_writer& json,
                             const storage::peer_data& peer) {
  for (const auto& name : *peer.service_names) {
    json.begin_object();
    json.field("Service", name);
    json.field("SourcePeer", peer.peering->name);
    json.end_object();
  }
}

} // namespace

std::vector<std::string> listed_exports(const storage::state& state,
                                        const std::string& peer) {
  model::read_query query;
  query.kind = model::query_kind::exported_services;
  query.name = peer;
  auto answer =
      std::get<model::mesh_answer_ptr>(storage::evaluate(state, query).records);
  std::vector<std::string> names;
  if (const auto* exports =
          std::get_if<model::exported_services>(&answer->what))
    for (const auto& service : exports->services)
      names.push_back(service.name);
  return names;
}

http::rendered_ptr render_peerings(const http::read_action& read,
                                   const storage::state& state,
                                   const peering_streams& streams) {
  const auto& name = read.query.name;
  auto index = storage::index_of(state, read.query);
  std::string body;
  http::json_writer json(body, read.pretty);
  if (name.empty()) {
    json.begin_array();
    for (const auto& peer : storage::all_peers(state))
      if (read.form == http::read_form::imported_services)
        write_imported_services(json, *peer);
      else
        write_peering(json, state, *peer, streams);
    json.end_array();
  } else if (auto peer = storage::find_peer(state, name)) {
    write_peering(json, state, *peer, streams);
  } else {
    return http::with_index(
        http::error_reply(404, "Peering not found for \"" + name + "\""),
        index);
  }
  return http::with_index(http::json_reply(std::move(body), read.pretty),
                          index);
}

} // namespace praetor::actors
