#include "http/records/agent/connect.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "protocol/base/wall_time.hpp"

namespace praetor::http {
namespace {

void write_proxy_status(json_writer& json, const proxy_status& row) {
  auto& destination = row.proxy->proxy->destination_name;
  json.begin_object();
  json.field("Node", row.node);
  json.field("ID", row.proxy->id);
  json.field("Kind", row.proxy->kind);
  json.field("Service", destination.empty() ? row.proxy->name : destination);
  json.field("Status", row.status);
  json.field("Address", row.address);
  json.field("Error", row.error_text);
  json.end_object();
}

} // namespace

rendered_ptr with_cache_status(const rendered_ptr& response, bool is_hit) {
  auto copy = std::make_shared<rendered>(*response);
  copy->headers.push_back({"X-Cache", is_hit ? "HIT" : "MISS"});
  if (is_hit)
    copy->headers.push_back({"Age", "0"});
  return copy;
}

rendered_ptr render_leaf(const std::string& service, const issued_leaf& leaf,
                         modify_index index, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("SerialNumber", leaf.serial);
  json.field("CertPEM", leaf.certificate);
  json.field("PrivateKeyPEM", leaf.key);
  json.field("Service", service);
  json.field("ServiceURI", leaf.uri);
  json.field("ValidAfter", format_time(leaf.valid_after));
  json.field("ValidBefore", format_time(leaf.valid_before));
  json.field("CreateIndex", index);
  json.field("ModifyIndex", index);
  json.end_object();
  auto response =
      std::make_shared<rendered>(*json_reply(std::move(body), pretty));
  response->headers.push_back({"X-Consul-Index", std::to_string(index)});
  return response;
}

rendered_ptr render_authorization(bool is_authorized, const std::string& reason,
                                  bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Authorized", is_authorized);
  json.field("Reason", reason);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_proxy_statuses(const std::vector<proxy_status>& proxies,
                                   bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& row : proxies)
    write_proxy_status(json, row);
  json.end_array();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_proxy_lists(const std::vector<agent_proxy_list>& agents,
                                bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& list : agents) {
    if (auto reported = parse_json(list.response_body))
      for (auto& item : items_of(*reported))
        json.raw(canonical_json(item));
    else
      for (auto& row : list.fallback)
        write_proxy_status(json, row);
  }
  json.end_array();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
