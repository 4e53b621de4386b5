#pragma once

// Method and path to route, by one table, with the matching rules of Go's
// ServeMux: a pattern that ends in a slash stands for all below it, the
// longest wins, and a path is cleaned by a redirect.

#include "http/action.hpp"
#include "http/route_policy.hpp"
#include "http/routes/placement.hpp"

#include <algorithm>
#include <span>

namespace praetor::http {

/// One request at its route. `rest` is the path behind the pattern.
struct call {
  const request& from;
  const node_context& node;
  std::string_view rest;
  const std::string& token; // on whose behalf it is
};

/// One method of a route, as openapi.cpp describes it.
struct operation {
  std::string_view method;
  std::string_view summary;
  std::string_view answer;     // kinds of body of a success: "array,text"
  std::string_view parameters; // of the query, or groups of them: "raw,+read"
  std::string_view body;       // kind of body that it takes
  std::string_view failures;   // statuses beside those of every operation
  /// What follows the name in the path: "/execute". Served by the handler of
  /// the route, as all that is below the pattern.
  std::string_view below;
  const route_policy* policy = nullptr; // for `below`, if not the route's
};

/// Methods of a route, and what is below it.
inline constexpr std::size_t operations_max = 5;

struct route {
  /// `path` may end in a placeholder: "/v1/kv/{key}".
  constexpr route(std::string_view path, action (*handler)(const call&),
                  route_policy rules, std::initializer_list<operation> methods)
      : pattern(path.substr(0, path.find('{'))), handle(handler),
        policy(rules) {
    if (path != pattern)
      rest = path.substr(pattern.size() + 1, path.size() - pattern.size() - 2);
    std::copy(methods.begin(), methods.end(), operations);
  }

  std::string_view pattern;
  action (*handle)(const call&);
  route_policy policy;
  /// Up to the first without a method, in the order of the Allow header.
  operation operations[operations_max] = {};
  std::string_view rest = {}; // what stands behind the pattern: "key"
};

/// "GET,PUT": what may be asked at the pattern itself.
std::string methods_of(const route& one);

/// Whether the request would change something, by its method.
inline bool is_write(const request& head) {
  return head.verb != method::get && head.verb != method::head &&
         head.verb != method::options;
}

/// All routes, sorted by pattern.
std::vector<const route*> all_routes();

struct routed {
  action what;
  /// Whether a route answered: then the common headers are added.
  bool matched = false;
  /// The request would change something (allow_write_http_from).
  bool writes = false;
  request_placement placement = {};
};

/// `token` matters where access control is on.
routed dispatch(const request& from, const node_context& node,
                const std::string& token = {});

} // namespace praetor::http
