#pragma once

// The usage of clients, between nodes and in the API.

#include "http/clients_action.hpp"
#include "http/rendered.hpp"
#include "protocol/base/fair/usage_table.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/stored_usage.hpp"

#include <functional>

namespace praetor::http {

/// The rows of each list in a response.
inline constexpr std::size_t listed_clients_max = 100;

status check_usage_order(std::string_view sort);

/// Encodes the `rows_max` busiest rows of each kind. `sort` must be valid.
std::string write_node_usage(std::vector<usage_row> rows, std::string_view sort,
                             std::size_t rows_max);
/// Rejects more rows than `write_node_usage` produces, and bounds their values.
result<std::vector<usage_row>> read_node_usage(std::string_view body,
                                               std::size_t rows_max);

struct cluster_usage {
  struct server {
    std::string node;
    std::string address;
    std::string failure = {}; // empty if its rows are included
  };

  std::vector<server> servers;
  std::vector<usage_row> rows;
  std::vector<model::client_limit> limits;
  /// Returns the description of the token with this accessor ID.
  std::function<std::string(const std::string&)> describe;
  bool is_filtered = false;
};

rendered_ptr render_cluster_usage(const cluster_usage& usage,
                                  const clients_action& query);
rendered_ptr render_stored_usage(const model::stored_usage& usage, bool pretty);

} // namespace praetor::http
