#pragma once

// One watch of the configuration: what it looks at, and what is run when that
// changes.

#include "http/records/watch.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::actors {

/// A handler that is called by HTTP.
struct watch_callee {
  std::string path; // a whole URL
  std::string method = "POST";
  std::map<std::string, std::vector<std::string>> header;
  span timeout = std::chrono::seconds(10); // as Consul
  bool tls_skip_verify = false;
  friend bool operator==(const watch_callee&, const watch_callee&) = default;
};

struct watch_definition {
  http::watch_query what;
  std::string datacenter; // empty: our own
  std::string token;
  bool stale = false;
  std::vector<std::string> args; // the program, unless a callee is there
  std::optional<watch_callee> callee;
  bool is_old_handler = false; // the args run one by a shell
  friend bool operator==(const watch_definition&,
                         const watch_definition&) = default;
};

/// Reads a definition, which is compact JSON.
result<watch_definition> parse_watch(const std::string& text);

} // namespace praetor::actors
