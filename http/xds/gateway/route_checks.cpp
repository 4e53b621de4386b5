#include "http/xds/gateway/route_checks.hpp"

#include "http/xds/format_string.hpp"
#include "http/xds/gateway/listener_tls.hpp"
#include "http/xds/proxy.hpp"

#include <re2/re2.h>

namespace praetor::http::xds {
namespace route_checks {
namespace {

status within(const std::string& field, const status& checked) {
  return checked ? checked : bad_input(field + "." + checked.failure().text);
}

template <class Item>
status check_items(const std::optional<std::vector<Item>>& list,
                   const char* field, status (*check)(const Item&)) {
  const auto& items = or_empty(list);
  for (std::size_t i = 0; i < items.size(); ++i)
    if (auto ok = check(items[i]); !ok)
      return within(field + ("[" + std::to_string(i)) + "]", ok);
  return {};
}

status check_line(const std::string& text, const std::string& field) {
  if (has_header_delimiter(text))
    return bad_input(field + ": must not contain NUL, CR or LF");
  return {};
}

// A condition on the path, a header or a query parameter.
status check_condition(const model::http_field_match& condition) {
  if (condition.match == "regex") {
    const re2::RE2 compiled(condition.value, re2::RE2::Quiet);
    if (!compiled.ok())
      return bad_input("Value: invalid regular expression: " +
                       compiled.error());
  }
  if (condition.name.size() > matched_name_bytes_max)
    return bad_input("Name: must have at most " +
                     std::to_string(matched_name_bytes_max) + " bytes");
  return check_line(condition.name, "Name");
}

status check_match(const model::http_route_match& match) {
  if (auto ok = check_items(match.headers, "Headers", check_condition); !ok)
    return ok;
  if (auto ok = check_items(match.query, "Query", check_condition); !ok)
    return ok;
  return within("Path",
                check_condition({match.path.match, {}, match.path.value}));
}

template <class Owner>
status check_filters(const Owner& owner) {
  if (auto ok = check_no_gateway_jwt(owner.filters.jwt); !ok)
    return within("Filters", ok);
  return within("Filters.URLRewrite",
                check_line(or_empty(owner.filters.url_rewrite).path, "Path"));
}

status check_rule(const model::http_route_rule& rule) {
  if (auto ok = check_items(rule.matches, "Matches", check_match); !ok)
    return ok;
  if (auto ok = check_items(rule.services, "Services", check_filters); !ok)
    return ok;
  return check_filters(rule);
}

} // namespace
} // namespace route_checks

status check_http_route(const model::http_route& route) {
  for (const auto& host : or_empty(route.hostnames))
    if (!is_printable_host(host))
      return bad_input("Hostnames: must be valid DNS hostnames");
  return route_checks::check_items(route.rules, "Rules",
                                   route_checks::check_rule);
}

} // namespace praetor::http::xds
