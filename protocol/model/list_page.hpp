#pragma once

// Searches, sorts and pages the lists of the web UI. The rows must already be
// filtered by ACLs, because the counts reveal them.

#include "protocol/model/health_summary.hpp"
#include "protocol/model/query.hpp"

namespace praetor::model {

inline constexpr std::size_t page_rows_default = 100;
inline constexpr std::size_t page_rows_max = 1000;
/// Each word of a search is compared with each row.
inline constexpr std::size_t page_search_bytes_max = 256;
/// A page suggests this many of the most common tags.
inline constexpr std::size_t page_tags_max = 200;

struct page_request {
  std::size_t limit = page_rows_default;
  std::size_t offset = 0;
  std::string search;
  std::string sort; // a column, after "-" for descending order
  std::string health;
};

/// Checks the search, the column and the health label of the query's page.
status check_page_options(const read_query& query);

template <class Row>
struct list_page {
  std::size_t total = 0;
  std::size_t matches = 0;
  /// That of the last page, if the requested one is beyond the matches.
  std::size_t offset = 0;
  /// How many of all rows each value of the health option selects.
  std::map<std::string_view, std::size_t> counts;
  std::vector<std::string> tags; // of all rows
  std::vector<Row> rows;
};

list_page<service_summary> select_page(std::vector<service_summary> rows,
                                       const read_query& query);
list_page<node_summary> select_page(std::vector<node_summary> rows,
                                    const read_query& query);

} // namespace praetor::model
