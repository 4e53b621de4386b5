#include "http/xds/from_json.hpp"

#include "http/xds/message_edit.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/schema.hpp"
#include "http/xds/settings.hpp"

#include <charconv>

namespace praetor::http::xds {

using protobuf::message;

namespace {

namespace json = boost::json;

// Field numbers from google/protobuf/struct.proto and
// xds/type/v3/typed_struct.proto.
namespace struct_field {
constexpr int fields = 1;
} // namespace struct_field
namespace value_field {
constexpr int null_value = 1;
constexpr int number_value = 2;
constexpr int string_value = 3;
constexpr int bool_value = 4;
constexpr int struct_value = 5;
constexpr int list_value = 6;
} // namespace value_field
namespace list_value_field {
constexpr int values = 1;
} // namespace list_value_field
namespace typed_struct_field {
constexpr int type_url = 1;
constexpr int value = 2;
} // namespace typed_struct_field

// google.protobuf.Value.
message any_value(const json::value& given) {
  if (given.is_number())
    return message().explicit_double(value_field::number_value,
                                     given.to_number<double>());
  if (given.is_string())
    return message().explicit_string(value_field::string_value,
                                     std::string_view(given.get_string()));
  if (given.is_bool())
    return message().explicit_varint(value_field::bool_value, given.get_bool());
  if (given.is_object())
    return message().embed(value_field::struct_value,
                           struct_of(given.get_object()));
  if (given.is_null())
    return message().explicit_varint(value_field::null_value, 0);
  message list;
  for (auto& one : given.get_array())
    list.embed(list_value_field::values, any_value(one));
  return message().embed(value_field::list_value, list);
}

const schema_field* field_named(const schema_type& in, std::string_view name) {
  for (auto& one : in)
    if (is_same_key(one.name, name))
      return &one;
  return nullptr;
}

// Protobuf's JSON may have numbers as text.
std::optional<std::uint64_t> whole_of(const json::value& given) {
  if (given.is_bool())
    return given.get_bool();
  if (given.is_int64())
    return static_cast<std::uint64_t>(given.get_int64());
  if (given.is_uint64())
    return given.get_uint64();
  std::uint64_t out = 0;
  auto* text = given.if_string();
  if (text && !text->empty() &&
      std::from_chars(text->begin(), text->end(), out).ptr == text->end())
    return out;
  return {};
}

status put_extension(message& to, int number, const json::value& given) {
  auto type = text_of(given, "@type");
  if (type.empty())
    return bad_input("@type is missing");
  auto rest = given.get_object();
  rest.erase("@type");
  to.any(number, "type.googleapis.com/xds.type.v3.TypedStruct",
         message()
             .string(typed_struct_field::type_url, type)
             .embed(typed_struct_field::value, struct_of(rest)));
  return {};
}

status put_named_type(message& to, int number, const std::string& type,
                      const json::value& given) {
  auto& fields = schema_of(type);
  if (fields.empty() || !fields.front().type.empty()) {
    auto made = from_json(type, given);
    if (!made)
      return made.failure();
    to.embed(number, *made);
    return {};
  }
  auto* found =
      given.is_string() ? field_named(fields, given.get_string()) : nullptr;
  if (!found)
    return bad_input("must be an enum name such as " + fields.front().name);
  to.explicit_varint(number, static_cast<std::uint64_t>(found->number));
  return {};
}

status put_json(message& to, int number, const std::string& type,
                const json::value& given) {
  if (type.front() >= 'A' && type.front() <= 'Z')
    return put_named_type(to, number, type, given);
  if (type == "any")
    return put_extension(to, number, given);
  auto whole = whole_of(given);
  span time{};
  if (type.front() == '*' && given.is_object()) {
    for (auto& [key, value] : given.get_object()) {
      auto entry = message().string(protobuf::map_key_field, key);
      if (auto ok =
              put_json(entry, protobuf::map_value_field, type.substr(1), value);
          !ok)
        return named(std::string(key), ok.failure());
      to.embed(number, entry);
    }
  } else if (type == "text" && given.is_string()) {
    to.explicit_string(number, std::string_view(given.get_string()));
  } else if (type == "whole" && whole) {
    to.explicit_varint(number, *whole);
  } else if (type == "boxed" && whole) {
    to.wrapper(number, *whole);
  } else if (type == "real" && given.is_number()) {
    to.explicit_double(number, given.to_number<double>());
  } else if (type == "struct" && given.is_object()) {
    to.embed(number, struct_of(given.get_object()));
  } else if (type == "duration" && given.is_string() &&
             read_duration(given, time) && time >= span{}) {
    to.duration_ms(number, static_cast<std::uint64_t>(
                               time / std::chrono::milliseconds(1)));
  } else {
    return bad_input("the value has the wrong type");
  }
  return {};
}

} // namespace

message struct_of(const json::object& given) {
  message out;
  for (auto& [key, value] : given)
    out.map_entry(struct_field::fields, key, any_value(value));
  return out;
}

result<message> from_json(const std::string& type, const json::value& given) {
  if (!given.is_object())
    return bad_input("must be a JSON object");
  message out;
  for (auto& [key, value] : given.get_object()) {
    if (key == "@type" || value.is_null())
      continue;
    auto* field = field_named(schema_of(type), key);
    if (!field)
      return bad_input(std::string(key) + ": unknown or unsupported field of " +
                       type);
    for (auto& one :
         value.is_array() ? elements_of(value) : std::span(&value, 1))
      if (auto ok = put_json(out, field->number, field->type, one); !ok)
        return named(field->name, ok.failure());
  }
  return out;
}

std::string string_in_struct(std::string_view encoded, std::string_view key) {
  protobuf::reader entries(encoded);
  while (auto entry = entries.next())
    if (entry->number == struct_field::fields &&
        payload_of(entry->payload, protobuf::map_key_field) == key)
      return payload_of(payload_of(entry->payload, protobuf::map_value_field),
                        value_field::string_value);
  return {};
}

} // namespace praetor::http::xds
