#pragma once

// Parses the parameters that search, sort and page a list.

#include "http/routes/routes.hpp"
#include "protocol/model/list_page.hpp"

namespace praetor::http::routes {

/// Adds the limit and these `model::page_option`s to a read, or rejects them.
inline action
with_page_options(const call& c, action routed,
                  std::initializer_list<std::string_view> options) {
  auto* read = std::get_if<read_action>(&routed);
  if (!read)
    return routed;
  for (auto option : options)
    read->query.options.emplace_back(
        option,
        c.from.query_value(option.substr(model::page_option::prefix.size())));
  read->query.options.emplace_back(
      model::page_option::limit,
      c.from.has_query("limit") ? std::string(c.from.query_value("limit"))
                                : std::to_string(model::page_rows_default));
  if (auto ok = check_page_options(read->query); !ok)
    return refuse(400, "Bad request: " + ok.failure().text);
  return routed;
}

} // namespace praetor::http::routes
