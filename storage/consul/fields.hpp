#pragma once

// Fields that many records of Consul's snapshots have.

#include "protocol/base/time.hpp"
#include "protocol/model/records.hpp"
#include "storage/consul/msgpack.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::storage {

using value = msgpack_value;

inline std::vector<std::string> texts(const value& from,
                                      std::string_view name) {
  std::vector<std::string> out;
  for (auto& one : from.items(name))
    if (auto* text = one.read_as<std::string>())
      out.push_back(*text);
  return out;
}

inline bool is_there(const value& from, std::string_view name) {
  auto* found = from.find(name);
  return found && !found->is_null();
}

inline std::optional<model::string_map> text_map(const value& from,
                                                 std::string_view name) {
  if (!is_there(from, name))
    return std::nullopt;
  model::string_map out;
  for (auto& [key, one] : from.members(name))
    if (auto* text = one.read_as<std::string>())
      out[key] = *text;
  return out;
}

inline int small_number(const value& from, std::string_view name) {
  auto wide = from.whole(name);
  return wide >= INT32_MIN && wide <= INT32_MAX ? static_cast<int>(wide) : 0;
}

inline span time(const value& from, std::string_view name) {
  return span{from.whole(name)};
}

template <class Record>
void take_indexes(Record& record, const value& from) {
  record.modified = from.number("ModifyIndex");
  record.created = std::min(from.number("CreateIndex"), record.modified);
}

inline const value& part(const value& from, std::string_view name) {
  static const value none;
  auto* found = from.find(name);
  return found ? *found : none;
}

} // namespace praetor::storage
