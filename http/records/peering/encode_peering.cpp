#include "http/records/peering/encode_peering.hpp"

#include "http/json/field_writer.hpp"

namespace praetor::http {
namespace {

void write_stream_time(json_writer& json, const char* name, wall_ns time) {
  json.key_text(name);
  if (time == 0)
    json.null();
  else
    json.string(format_rfc3339(time));
}

void write_stream_status(json_writer& json, const peering_view& peer) {
  const auto& record = peer.record;
  auto stream = peer.stream;
  // A new leader has received nothing from a peer that is down.
  if (stream.last_receive == 0 && record.state != model::peering_state::active)
    stream.last_receive = record.last_contact;
  field_writer fields{json};
  json.begin_object();
  fields.field("ImportedServices", peer.imported, model::blank::shown);
  fields.field("ExportedServices", peer.exported, model::blank::shown);
  write_stream_time(json, "LastHeartbeat", stream.last_heartbeat);
  write_stream_time(json, "LastReceive", stream.last_receive);
  write_stream_time(json, "LastSend", stream.last_send);
  fields.field("LastError", stream.last_error, model::blank::left_out);
  fields.field("MeshExportErrors", stream.mesh_export_errors,
               model::blank::left_out);
  json.end_object();
}

} // namespace

void write_peering(json_writer& json, const peering_view& peer) {
  using model::blank;
  const auto& record = peer.record;
  field_writer fields{json};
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
  write_stream_status(json, peer);
  json.field("CreateIndex", record.created);
  json.field("ModifyIndex", record.modified);
  json.key("Remote");
  json.begin_object();
  json.field("Partition", record.remote_datacenter.empty() ? "" : "default");
  json.field("Datacenter", record.remote_datacenter);
  json.end_object();
  json.end_object();
}

void write_imported_services(json_writer& json, const std::string& peer,
                             const std::vector<std::string>& names) {
  for (const auto& name : names) {
    json.begin_object();
    json.field("Service", name);
    json.field("SourcePeer", peer);
    json.end_object();
  }
}

} // namespace praetor::http
