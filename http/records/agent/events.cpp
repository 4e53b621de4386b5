#include "http/records/agent/events.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"

namespace praetor::http {
namespace {

void write_user_event(json_writer& json, const model::user_event& event) {
  json.begin_object();
  json.field("ID", event.id);
  json.field("Name", event.name);
  json.key("Payload");
  if (event.payload.empty())
    json.null();
  else
    json.base64(event.payload);
  json.field("NodeFilter", event.node_filter);
  json.field("ServiceFilter", event.service_filter);
  json.field("TagFilter", event.tag_filter);
  json.field("Version", 1);
  json.field("LTime", event.time);
  json.end_object();
}

} // namespace

rendered_ptr render_user_event(const model::user_event& event, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  write_user_event(json, event);
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_user_events(const model::event_buffer& events,
                                const std::string& name, acl_list_filter acls,
                                bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto* event : events.find(name))
    if (acls.may_read(model::resource::event, event->name))
      write_user_event(json, *event);
  json.end_array();
  auto response =
      std::make_shared<rendered>(*json_reply(std::move(body), pretty));
  response->headers.push_back(
      {"X-Consul-Index", std::to_string(events.index(name))});
  return acls.with_header(response);
}

} // namespace praetor::http
