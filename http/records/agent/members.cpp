#include "http/records/agent/members.hpp"

#include "http/pattern.hpp"
#include "http/records/agent/debug_settings.hpp"
#include "http/records/catalog/encode_coordinate.hpp"
#include "http/replies.hpp"

namespace praetor::http {

void write_serf_member(json_writer& json, const model::member& member) {
  json.begin_object();
  json.field("Name", member.name);
  json.field("Addr", member.address);
  json.field("Port", member.port);
  json.key("Tags");
  debug::write(json, member.tags);
  json.field("Status", member.status);
  // Clients expect the protocol versions of Consul's memberlist and Serf.
  json.field("ProtocolMin", 1);
  json.field("ProtocolMax", 5);
  json.field("ProtocolCur", 2);
  json.field("DelegateMin", 2);
  json.field("DelegateMax", 5);
  json.field("DelegateCur", 4);
  json.end_object();
}

rendered_ptr render_members(const std::vector<model::member>& members,
                            const std::string& filter, bool pretty) {
  auto expression =
      model::parse_filter(filter, model::record_kind::member, compile_pattern);
  if (!expression)
    return error_reply(500, expression.failure().text);
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& member : members)
    if (model::matches(*expression, member))
      write_serf_member(json, member);
  json.end_array();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_scrape_targets(const model::string_map& targets,
                                   bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (const auto& [node, address] : targets) {
    json.begin_object();
    json.key("targets");
    json.begin_array();
    json.string(address);
    json.end_array();
    json.key("labels");
    json.begin_object();
    json.field("instance", node);
    json.end_object();
    json.end_object();
  }
  json.end_array();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_server_coordinates(const server_coordinates& datacenters,
                                       bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& [datacenter, coordinates] : datacenters) {
    json.begin_object();
    json.field("Datacenter", datacenter);
    json.field("AreaID", "wan");
    json.key("Coordinates");
    json.begin_array();
    for (auto& coordinate : coordinates)
      write(json, coordinate);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
