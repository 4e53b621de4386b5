#include "http/json/members.hpp"

namespace praetor::http {

namespace json = boost::json;

std::string text_at(const json::object& from, std::string_view name) {
  auto* value = from.if_contains(name);
  auto* text = value ? value->if_string() : nullptr;
  return text ? std::string(*text) : std::string();
}

const json::value& member_of(const json::value& object, std::string_view name) {
  static const json::value absent;
  if (!object.is_object())
    return absent;
  const auto* found = object.get_object().if_contains(
      json::string_view(name.data(), name.size()));
  return found != nullptr ? *found : absent;
}

std::span<const json::value> view_of_items(const json::value& value) {
  if (!value.is_array())
    return {};
  return {value.get_array().data(), value.get_array().size()};
}

std::vector<json::value> items_of(const json::value& value) {
  const auto items = view_of_items(value);
  return {items.begin(), items.end()};
}

std::vector<std::string> strings_of(const json::value& value) {
  std::vector<std::string> strings;
  if (value.is_array())
    for (const auto& item : value.get_array())
      if (item.is_string())
        strings.emplace_back(item.get_string());
  return strings;
}

const json::object& fields_of(const json::value& value) {
  static const json::object none;
  return value.is_object() ? value.get_object() : none;
}

std::string text_of(const json::value& object, std::string_view name) {
  const auto& v = member_of(object, name);
  return v.is_string() ? std::string(v.get_string()) : std::string();
}

bool truth_of(const json::value& object, std::string_view name) {
  const auto& v = member_of(object, name);
  return v.is_bool() && v.get_bool();
}

std::uint64_t number_of(const json::value& object, std::string_view name) {
  const auto& v = member_of(object, name);
  if (v.is_uint64())
    return v.get_uint64();
  return v.is_int64() ? static_cast<std::uint64_t>(v.get_int64()) : 0;
}

} // namespace praetor::http
