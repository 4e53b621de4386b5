#include "http/records/mesh/virtual_ips.hpp"

#include "http/json/field_writer.hpp"
#include "http/records/decode_parts.hpp"
#include "protocol/base/ip_address.hpp"

namespace praetor::http {

result<manual_virtual_ips_request>
read_manual_virtual_ips(std::string_view body) {
  manual_virtual_ips_request request;
  auto& command = request.command;
  auto fields = [&](json_field& field) {
    return field.string("Service", command.service) ||
           field.strings("ManualVIPs", command.addresses) ||
           field.string("Datacenter", request.datacenter);
  };
  auto ok = parts::read_struct(body, "structs.AssignServiceManualVIPsRequest",
                               "AssignServiceManualVIPsRequest", fields);
  if (!ok)
    return ok.failure();
  if (command.addresses.size() > model::manual_virtual_ips_max)
    return bad_input("ManualVIPs: a service may have at most " +
                     std::to_string(model::manual_virtual_ips_max) +
                     " addresses");
  for (auto& text : command.addresses) {
    auto address = parse_ip_address(text);
    if (!address)
      return bad_input("ManualVIPs: \"" + text + "\" is not an IP address");
    text = format_address(address->unmapped());
  }
  return request;
}

void write_manual_virtual_ips(json_writer& json,
                              const model::outcome& outcome) {
  json.begin_object();
  json.field("Found", outcome.accepted);
  json.key("UnassignedFrom");
  json.begin_array();
  for (const auto& record : outcome.results) {
    const auto* service = std::get_if<model::service>(&record);
    if (!service)
      continue;
    json.begin_object();
    json.key("ServiceName");
    json.begin_object();
    json.field("Name", service->name);
    json.end_object();
    json.field("Peer", std::string_view());
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

void write_intention_upstreams(
    json_writer& json, const model::intention_upstream_list& upstreams) {
  field_writer fields{json};
  json.begin_array();
  for (const auto& upstream : upstreams) {
    json.begin_object();
    json.field("Name", upstream.name);
    fields.field("Peer", upstream.peer, model::blank::left_out);
    fields.field("VirtualIPs", upstream.virtual_ips, model::blank::shown);
    json.field("Protocol", upstream.protocol);
    json.field("DialedDirectly", upstream.is_dialed_directly);
    if (const auto& destination = upstream.destination) {
      json.key("Destination");
      json.begin_object();
      fields.field("Addresses", destination->addresses, model::blank::shown);
      fields.field("Port", destination->port, model::blank::shown);
      json.end_object();
    }
    json.end_object();
  }
  json.end_array();
}

} // namespace praetor::http
