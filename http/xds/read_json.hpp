#pragma once

// Members of our own answers, which have the right types.

#include "http/json/members.hpp"
#include "http/json/read.hpp"

#include <span>

namespace praetor::http::xds {

/// The elements of an array, none of anything else. They are not copied.
inline std::span<const boost::json::value>
elements_of(const boost::json::value& from) {
  auto* all = from.if_array();
  return {all ? all->data() : nullptr, all ? all->size() : 0};
}

/// 0 if it is absent, none or less.
inline std::uint64_t number_of(const boost::json::value& from,
                               std::string_view name) {
  auto& found = member_of(from, name);
  auto number = found.is_null() ? 0 : whole_number(found);
  return number > 0 ? static_cast<std::uint64_t>(number) : 0;
}

} // namespace praetor::http::xds
