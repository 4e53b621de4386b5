#pragma once

// Reads compact JSON that a node has written into any struct with a `describe`.
// Servers use it when they apply the log, so it never fails. Recursion follows
// the types, so input cannot deepen it. Include it only in sources.

#include "protocol/base/assert.hpp"
#include "protocol/model/fields.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::model {

void read_json_scalar(std::string_view json, std::string& text);
void read_json_scalar(std::string_view json, bool& flag);
void read_json_scalar(std::string_view json, int& number);
void read_json_scalar(std::string_view json, std::uint64_t& number);
void read_json_scalar(std::string_view json, span& time);
void read_json_scalar(std::string_view json, counted_span& count);
void read_json_scalar(std::string_view json, traffic_share& share);
void read_json_scalar(std::string_view json, free_object& object);

/// Ignores letter case. Empty if there is no such member.
std::string_view find_json_member(const json_member_list& members,
                                  std::string_view name);

struct json_reader {
  json_member_list members;

  template <class T>
  void field(const char* name, T& value, blank) {
    read(find_json_member(members, name), value);
  }

  template <class T>
  static void read(std::string_view json, T& value) {
    if (json.empty() || json == "null")
      return;
    if constexpr (requires { read_json_scalar(json, value); }) {
      read_json_scalar(json, value);
    } else if constexpr (is_optional<T>::value) {
      read(json, value.emplace());
    } else if constexpr (is_list<T>::value) {
      PRAETOR_ASSERT(value.empty());
      for (auto item : json_items(json))
        read(item, value.emplace_back());
    } else if constexpr (is_map<T>::value) {
      for (auto& [key, item] : json_members(json))
        read(item, value[key]);
    } else {
      json_reader object{json_members(json)};
      describe(object, value);
    }
  }
};

} // namespace praetor::model
