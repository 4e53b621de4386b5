#pragma once

// Parses the parameters that search, sort and page a list.

#include "http/routes/routes.hpp"
#include "protocol/model/list_page.hpp"

namespace praetor::http::routes {

/// Adds the page's parameters to a read, or rejects them. A search for keys has
/// only `?search` and `?limit`.
inline action with_page_options(const call& c, action routed) {
  auto* read = std::get_if<read_action>(&routed);
  if (!read)
    return routed;
  model::page_request page;
  page.search = c.from.query_value("search");
  if (c.from.has_query("limit")) {
    auto limit = parse_uint(c.from.query_value("limit"));
    if (!limit || *limit > model::page_rows_max)
      return refuse(400, "Bad request: ?limit must be a number from 0 to " +
                             std::to_string(model::page_rows_max));
    page.limit = *limit;
  }
  if (read->query.kind != model::query_kind::kv_keys) {
    auto text = c.from.query_value("offset");
    auto offset = parse_uint(text.empty() ? "0" : text);
    if (!offset)
      return refuse(400, "Bad request: ?offset must be a number, 0 or greater");
    page.offset = *offset;
    page.sort = c.from.query_value("sort");
    page.health = c.from.query_value("health");
  }
  read->query.page.set(std::move(page));
  if (auto ok = check_page_options(read->query); !ok)
    return refuse(400, "Bad request: " + ok.failure().text);
  return routed;
}

} // namespace praetor::http::routes
