#include "http/xds/gateway/route_checks.hpp"

#include "http/xds/format_string.hpp"
#include "http/xds/gateway/listener_tls.hpp"
#include "http/xds/read_json.hpp"

#include <re2/re2.h>

namespace praetor::http::xds {
namespace route_checks {
namespace {

using boost::json::value;

// Envoy's limit for the name of a query parameter.
constexpr std::size_t name_bytes_max = 1024;

status within(const std::string& field, const status& checked) {
  return checked ? checked : bad_input(field + "." + checked.failure().text);
}

status check_items(const value& owner, const char* field,
                   status (*check)(const value&)) {
  auto items = elements_of(member_of(owner, field));
  for (std::size_t i = 0; i < items.size(); ++i)
    if (auto ok = check(items[i]); !ok)
      return within(field + ("[" + std::to_string(i)) + "]", ok);
  return {};
}

status check_line(const value& owner, const std::string& field) {
  if (has_header_delimiter(text_of(owner, field)))
    return bad_input(field + ": must not contain NUL, CR or LF");
  return {};
}

// A condition on the path, a header or a query parameter.
status check_condition(const value& condition) {
  if (text_of(condition, "Match") == "regex") {
    const re2::RE2 compiled(text_of(condition, "Value"), re2::RE2::Quiet);
    if (!compiled.ok())
      return bad_input("Value: invalid regular expression: " +
                       compiled.error());
  }
  if (text_of(condition, "Name").size() > name_bytes_max)
    return bad_input("Name: must have at most " +
                     std::to_string(name_bytes_max) + " bytes");
  return check_line(condition, "Name");
}

status check_match(const value& match) {
  for (const char* field : {"Headers", "Query"})
    if (auto ok = check_items(match, field, check_condition); !ok)
      return ok;
  return within("Path", check_condition(member_of(match, "Path")));
}

status check_filters(const value& owner) {
  const auto& filters = member_of(owner, "Filters");
  if (auto ok = check_no_gateway_jwt(filters); !ok)
    return within("Filters", ok);
  return within("Filters.URLRewrite",
                check_line(member_of(filters, "URLRewrite"), "Path"));
}

status check_rule(const value& rule) {
  if (auto ok = check_items(rule, "Matches", check_match); !ok)
    return ok;
  if (auto ok = check_items(rule, "Services", check_filters); !ok)
    return ok;
  return check_filters(rule);
}

} // namespace
} // namespace route_checks

status check_http_route(const boost::json::value& route) {
  for (const auto& host : elements_of(member_of(route, "Hostnames")))
    if (host.is_string() && !is_printable_host(host.get_string()))
      return bad_input("Hostnames: must be valid DNS hostnames");
  return route_checks::check_items(route, "Rules", route_checks::check_rule);
}

} // namespace praetor::http::xds
