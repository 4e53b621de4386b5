#include "protocol/model/later_json.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/json_reader.hpp"

namespace praetor::model {

void set_later_member(std::string& object, std::string_view name,
                      std::string_view json) {
  PRAETOR_ASSERT(name.find('"') == std::string_view::npos);
  std::string edited;
  auto append = [&](std::string_view key, std::string_view value) {
    edited.append(edited.empty() ? "{\"" : ",\"")
        .append(key)
        .append("\":")
        .append(value);
  };
  for (const auto& [key, value] : json_members(object))
    if (key != name)
      append(key, value);
  if (!json.empty())
    append(name, json);
  object = edited.empty() ? edited : edited + '}';
}

bool is_check_level_member(std::string_view name) {
  return name == "Interval" || name == "Timeout" || name == "ExposedPort" ||
         name == "PeerName";
}

void set_check_timing(check& record, span interval, span timeout) {
  auto definition = record.definition.edit();
  for (auto [name, duration] :
       {std::pair("Interval", interval), std::pair("Timeout", timeout)})
    set_later_member(
        definition->later_json.text, name,
        duration == span{} ? "" : '"' + format_duration(duration) + '"');
}

void set_exposed_port(check& record, int port) {
  set_later_member(record.definition.edit()->later_json.text, "ExposedPort",
                   port == 0 ? "" : std::to_string(port));
}

void set_unconfirmed(check& record, bool is_marked) {
  if (is_marked != is_unconfirmed(record))
    set_later_member(record.definition.edit()->later_json.text,
                     unconfirmed_member, is_marked ? "true" : "");
}

bool is_unconfirmed(const check& record) {
  const auto& object = record.definition->later_json.text;
  return object.find(unconfirmed_member) != std::string::npos &&
         !find_json_member(json_members(object), unconfirmed_member).empty();
}

bool has_confirmed_failure(const check& record) {
  return record.status == check_status::critical && !is_unconfirmed(record);
}

} // namespace praetor::model
