#pragma once

#include "protocol/model/client_limit.hpp"

namespace praetor::http {

/// Where servers read each other's usage, and client agents report theirs.
inline constexpr const char* node_usage_path = "/v1/internal/client-usage";

/// A request about the usage or the rate limits of clients.
struct clients_action {
  enum class verb_of : std::uint8_t {
    list,
    list_storage,
    read_node_usage,
    report_node_usage,
    set_limit, // or lift it
  };
  verb_of verb = verb_of::list;
  std::string sort = "cpu";
  std::size_t rows_max = 10;
  std::string body = {}; // of a report, decoded once it is authorized
  model::client_limit_set limit = {};
  bool pretty = false;
  std::string token = {};
};

} // namespace praetor::http
