#include "http/records/agent/services.hpp"

#include "http/json/field_writer.hpp"
#include "http/json/write.hpp"
#include "http/pattern.hpp"
#include "http/replies.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter.hpp"
#include "protocol/model/later_json.hpp"

#include <cstdio>

namespace praetor::http {
namespace {

// A service check requires service:read, and a node check node:read.
bool may_read_check(acl_list_filter& acls, const model::check& check) {
  return check.service_name.empty()
             ? acls.may_read(model::resource::node, check.node)
             : acls.may_read(model::resource::service, check.service_name);
}

// Adds what the catalog does not store of a check.
model::check with_extensions(const model::local_check& check) {
  auto record = check.record;
  auto add = [&](std::string_view name, const auto& value) {
    if (value.empty())
      return;
    std::string text;
    json_writer json(text);
    field_writer{json}.value(value);
    model::set_later_member(record.definition.edit()->later_json.text, name,
                            text);
  };
  auto definition = check.definition.open();
  add("ExpectStatus", definition.expect_status);
  add("ExpectBody", definition.expect_body);
  add("TagsWhenPassing", definition.tags_when_passing);
  record.status = check.own_status();
  return record;
}

std::string fnv1a_hex(std::string_view text) {
  char digits[17];
  std::snprintf(digits, sizeof digits, "%llx",
                static_cast<unsigned long long>(fnv1a(text)));
  return digits;
}

// The worst status among a service's checks and the node's checks.
std::string aggregate_status(const model::local_state& local,
                             const std::string& service_id) {
  std::string worst = model::check_status::passing;
  for (auto* check : local.checks_around({service_id})) {
    auto& record = check->record;
    if (record.id == model::node_maintenance_id ||
        record.id.starts_with(model::service_maintenance_prefix))
      return model::check_status::maintenance;
    if (record.status == model::check_status::critical ||
        (record.status == model::check_status::warning &&
         worst == model::check_status::passing))
      worst = record.status;
  }
  return worst;
}

// Load balancers read an aggregated status from the HTTP status code. A worse
// status has a higher code.
int health_status_code(const std::string& status) {
  if (status == model::check_status::passing)
    return 200;
  return status == model::check_status::warning ? 429 : 503;
}

rendered_ptr with_reason(const rendered_ptr& response,
                         const std::string& reason) {
  auto copy = std::make_shared<rendered>(*response);
  copy->headers.push_back({"X-Consul-Reason", reason});
  return copy;
}

void write_service_health(json_writer& json, const model::local_state& local,
                          std::string_view datacenter,
                          const model::service& service) {
  json.begin_object();
  json.field("AggregatedStatus", aggregate_status(local, service.id));
  json.key("Service");
  write_agent_service(json, service, {}, datacenter);
  json.key("Checks");
  json.begin_array();
  for (auto* check : local.checks_around({service.id}))
    write_agent_health_check(json, check->record);
  json.end_array();
  json.end_object();
}

rendered_ptr render_unknown_service(const agent::health_by_id& query,
                                    bool pretty) {
  auto reason = "ServiceId " + query.id + " not found";
  if (query.text)
    return with_reason(text_reply(reason, 404), reason);
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("AggregatedStatus", model::check_status::critical);
  json.key("Service");
  json.null();
  json.key("Checks");
  json.null();
  json.end_object();
  return with_reason(json_reply(std::move(body), pretty, 404), reason);
}

} // namespace

rendered_ptr render_local_services(const model::local_state& local,
                                   std::string_view datacenter,
                                   const std::string& filter,
                                   acl_list_filter acls, bool pretty) {
  auto expression = model::parse_filter(
      filter, model::record_kind::node_service, compile_pattern);
  if (!expression)
    return error_reply(500, expression.failure().text);
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  for (auto& [id, registration] : local.services) {
    auto& service = registration.definition.service;
    if (!acls.may_read(model::resource::service, service.name) ||
        !model::matches(*expression, service))
      continue;
    json.key_text(service.id);
    write_agent_service(json, service, {}, datacenter);
  }
  json.end_object();
  return acls.with_header(json_reply(std::move(body), pretty));
}

rendered_ptr render_local_checks(const model::local_state& local,
                                 const std::string& filter,
                                 acl_list_filter acls, bool pretty) {
  auto expression =
      model::parse_filter(filter, model::record_kind::check, compile_pattern);
  if (!expression)
    return error_reply(500, expression.failure().text);
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  for (auto& [id, check] : local.checks) {
    std::optional<model::check> extended;
    if (check.definition.is_extended())
      extended = with_extensions(check);
    const auto& record = extended ? *extended : check.record;
    if (!may_read_check(acls, record) || !model::matches(*expression, record))
      continue;
    json.key_text(record.id);
    write(json, record);
  }
  json.end_object();
  return acls.with_header(json_reply(std::move(body), pretty));
}

std::string service_content_hash(const model::service& service) {
  std::string text;
  json_writer json(text, false);
  write_agent_service(json, service);
  return fnv1a_hex(text);
}

rendered_ptr render_local_service(const model::service& service,
                                  std::string_view datacenter, bool pretty) {
  auto hash = service_content_hash(service);
  std::string body;
  json_writer json(body, pretty);
  write_agent_service(json, service, hash, datacenter);
  auto response =
      std::make_shared<rendered>(*json_reply(std::move(body), pretty));
  response->headers.push_back({"X-Consul-Contenthash", hash});
  return response;
}

rendered_ptr render_local_health(const model::local_state& local,
                                 std::string_view datacenter,
                                 const agent::health_by_id& query,
                                 bool pretty) {
  auto found = local.services.find(query.id);
  if (found == local.services.end())
    return render_unknown_service(query, pretty);
  auto status = aggregate_status(local, query.id);
  auto code = health_status_code(status);
  if (query.text)
    return with_reason(text_reply(status, code), status);
  std::string body;
  json_writer json(body, pretty);
  write_service_health(json, local, datacenter,
                       found->second.definition.service);
  return with_reason(json_reply(std::move(body), pretty, code), status);
}

rendered_ptr render_local_health(const model::local_state& local,
                                 std::string_view datacenter,
                                 const agent::health_by_name& query,
                                 bool pretty) {
  auto instances = local.instances_of(query.name);
  std::string reason = model::check_status::passing;
  int code = 200;
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto* instance : instances) {
    auto& service = instance->definition.service;
    write_service_health(json, local, datacenter, service);
    auto status = aggregate_status(local, service.id);
    if (health_status_code(status) > code) {
      code = health_status_code(status);
      reason = status;
    }
  }
  json.end_array();
  if (instances.empty()) {
    code = 404;
    reason = "ServiceName " + query.name + " Not Found";
  }
  if (query.text)
    return with_reason(text_reply(reason, code), reason);
  return with_reason(json_reply(std::move(body), pretty, code), reason);
}

} // namespace praetor::http
