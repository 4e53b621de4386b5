#include "http/records/later_records.hpp"

#include "http/json/field_writer.hpp"
#include "http/json/lenient_read.hpp"
#include "http/json/members.hpp"
#include "http/records/kept_later_fields.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/later_json.hpp"

#include <boost/json/parse.hpp>

#include <set>

namespace praetor::http {
namespace {

std::string fault_of(const kept::later_service& x) {
  std::set<std::string> names;
  int defaults = 0;
  for (auto& one : x.ports) {
    if (one.name.empty())
      return "Ports.Name cannot be empty";
    if (one.number <= 0 || one.number > 65535)
      return "Ports.Port must be from 1 to 65535, got " +
             std::to_string(one.number);
    if (!names.insert(one.name).second)
      return "Ports.Name " + model::quoted(one.name) + " has to be unique";
    defaults += one.is_default ? 1 : 0;
  }
  if (defaults > 1)
    return "only one port can be marked as default";
  return defaults == 0 && !x.ports.empty()
             ? "one of the Ports must be marked as Default"
             : "";
}
template <class Other>
std::string fault_of(const Other&) {
  return {};
}

template <class Fields>
bool take(std::string_view name, const boost::json::value& value,
          std::string& kept, std::string& fault) {
  boost::json::object alone;
  alone.emplace(name, value);
  lenient_faults faults;
  lenient_reader reader(alone, "", faults);
  Fields x;
  describe(reader, x);
  if (!reader.knows(name))
    return false;
  fault = faults.values.empty() && faults.unknown.size() == 1
              ? faults.unknown.front()
              : faults.text();
  if (fault.empty())
    fault = fault_of(x);
  if (!fault.empty())
    return true;
  std::string text;
  json_writer json(text);
  field_writer{json}.value(x);
  for (auto& [key, member] : model::json_members(text))
    model::set_later_member(kept, key, member);
  return true;
}

// All that an agent stores in the definition of its own check.
struct synced_check_fields {
  span interval{};
  span timeout{};
  int exposed_port = 0;
};
void describe(lenient_reader& reader, synced_check_fields& fields) {
  reader.field("Interval", fields.interval, model::blank::left_out);
  reader.field("Timeout", fields.timeout, model::blank::left_out);
  reader.field("ExposedPort", fields.exposed_port, model::blank::left_out);
}

template <class Fields>
status check_encoded_fields(const std::string& record,
                            const std::string& json) {
  if (json.empty())
    return {};
  auto parsed = parse_json(json);
  if (!parsed || !parsed->is_object())
    return bad_input(record + ": the encoded fields are not a JSON object");
  lenient_faults faults;
  lenient_reader reader(parsed->get_object(), record, faults);
  Fields fields;
  describe(reader, fields);
  reader.finish();
  auto fault = faults.text();
  return fault.empty() ? status() : bad_input(fault);
}

} // namespace

bool take_later(std::string_view name, const boost::json::value& value,
                later_record of, std::string& kept, std::string& fault) {
  switch (of) {
  case later_record::node:
    return take<kept::later_node>(name, value, kept, fault);
  case later_record::service:
    return take<kept::later_service>(name, value, kept, fault);
  case later_record::proxy:
    return take<kept::later_proxy>(name, value, kept, fault);
  case later_record::check:
    return take<kept::later_probe>(name, value, kept, fault);
  }
  return false;
}

bool take_later(json_field& f, later_record of, std::string& kept) {
  std::string fault;
  if (!take_later(f.name(), f.value(), of, kept, fault))
    return false;
  if (!fault.empty())
    f.errors().end(std::move(fault));
  return true;
}

status check_later_fields(const model::catalog_register& command) {
  auto ok =
      check_encoded_fields<kept::later_node>("Node", command.node.later_json);
  if (ok && command.service)
    ok = check_encoded_fields<kept::later_service>("Service",
                                                   command.service->later_json);
  if (ok && command.service)
    ok = check_encoded_fields<kept::later_proxy>(
        "Proxy", command.service->proxy->later_json);
  for (auto& check : command.checks)
    if (ok)
      ok = check_encoded_fields<synced_check_fields>(
          "Check", check.definition->later_json);
  return ok;
}

status check_imported_json(const model::peering_import& batch) {
  for (const auto& [node, service, check] : batch.upserts) {
    auto ok = check_encoded_fields<kept::later_node>("Node", node.later_json);
    if (ok)
      ok = check_encoded_fields<kept::later_service>("Service",
                                                     service.later_json);
    if (!ok)
      return ok;
    // Responses repeat this text, and `parse_json` ignores trailing bytes.
    const auto& config = service.proxy->config_json;
    boost::system::error_code failure;
    if (!config.empty() && !boost::json::parse(config, failure).is_object())
      return bad_input("Proxy.Config: must be a JSON object");
  }
  return {};
}

void settle_port(model::service& service) {
  if (service.port != 0 || service.later_json.empty())
    return;
  auto fields = parse_json(service.later_json);
  PRAETOR_ASSERT(fields && fields->is_object());
  for (auto& one : items_of(member_of(*fields, "Ports")))
    if (member_of(one, "Default") == true)
      service.port = static_cast<int>(whole_number(member_of(one, "Port")));
}

} // namespace praetor::http
