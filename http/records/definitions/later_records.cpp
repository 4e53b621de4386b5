#include "http/records/definitions/later_records.hpp"

#include "http/json/lenient_read.hpp"
#include "http/records/mesh/encode_stored.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/stored_fields.hpp"

#include <boost/json/parse.hpp>

#include <set>

namespace praetor::http {
namespace {

std::string fault_of(const model::service_extras& x) {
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
          model::stored_json<Fields>& stored, std::string& fault) {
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
  auto encoded = to_stored(x);
  for (auto& [key, member] : model::json_members(encoded.text))
    model::set_later_member(stored.text, key, member);
  return true;
}

// All that an agent stores in the definition of its own check.
struct synced_check_fields {
  span interval{};
  span timeout{};
  int exposed_port = 0;
  bool is_unconfirmed = false;
};
void describe(lenient_reader& reader, synced_check_fields& fields) {
  reader.field("Interval", fields.interval, model::blank::left_out);
  reader.field("Timeout", fields.timeout, model::blank::left_out);
  reader.field("ExposedPort", fields.exposed_port, model::blank::left_out);
  reader.field("Unconfirmed", fields.is_unconfirmed, model::blank::left_out);
}

template <class Stored, class Fields = Stored>
status check_encoded_fields(const std::string& record,
                            const model::stored_json<Stored>& json,
                            Fields fields = {}) {
  if (json.empty())
    return {};
  auto parsed = parse_json(json.text);
  if (!parsed || !parsed->is_object())
    return bad_input(record + ": the encoded fields are not a JSON object");
  lenient_faults faults;
  faults.rejects_unset = true; // responses repeat this text
  lenient_reader reader(parsed->get_object(), record, faults);
  describe(reader, fields);
  reader.finish();
  auto fault = faults.text();
  return fault.empty() ? status() : bad_input(fault);
}

} // namespace

bool take_later(std::string_view name, const boost::json::value& value,
                extras_target target, std::string& fault) {
  return std::visit(
      [&](auto* stored) { return take(name, value, *stored, fault); }, target);
}

bool take_later(json_field& f, extras_target target) {
  std::string fault;
  if (!take_later(f.name(), f.value(), target, fault))
    return false;
  if (!fault.empty())
    f.errors().end(std::move(fault));
  return true;
}

status check_later_fields(const model::catalog_register& command) {
  auto ok = check_encoded_fields("Node", command.node.later_json);
  if (ok && command.service)
    ok = check_encoded_fields("Service", command.service->later_json);
  if (ok && command.service)
    ok = check_encoded_fields("Proxy", command.service->proxy->later_json);
  for (auto& check : command.checks)
    if (ok)
      ok = check_encoded_fields("Check", check.definition->later_json,
                                synced_check_fields{});
  return ok;
}

status check_imported_json(const model::peering_import& batch) {
  for (const auto& [node, service, check] : batch.upserts) {
    auto ok = check_encoded_fields("Node", node.later_json);
    if (ok)
      ok = check_encoded_fields("Service", service.later_json);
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
  if (service.port != 0)
    return;
  for (const auto& port : service.later_json.decode().ports)
    if (port.is_default)
      service.port = port.number;
}

} // namespace praetor::http
