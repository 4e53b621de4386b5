// Each combination of a rule's match, one of its services, and a route of that
// service's discovery chain becomes one of Envoy's routes.

#include "http/xds/gateway/http_rules.hpp"
#include "http/xds/message_edit.hpp"

#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/routes.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace http_rules {
namespace {

using boost::json::value;
using protobuf::message;
using form = text_pattern::form;

constexpr double all_requests = 1'000'000;

// -- matches ------------------------------------------------------------------

text_pattern read_text_match(const value& match) {
  auto text = text_of(match, "Value");
  for (auto [name, how] :
       {std::pair("exact", form::exact), std::pair("prefix", form::prefix),
        std::pair("suffix", form::suffix), std::pair("regex", form::regex)})
    // Envoy rejects an empty prefix, suffix or regular expression.
    if (text_of(match, "Match") == name &&
        (how == form::exact || !text.empty()))
      return {how, text};
  return {};
}

request_pattern read_match(const value& match) {
  request_pattern pattern;
  pattern.path = read_text_match(member_of(match, "Path"));
  if (pattern.path.how == form::any)
    pattern.path = {form::prefix, "/"};
  for (const auto& field : elements_of(member_of(match, "Headers")))
    pattern.headers.push_back({text_of(field, "Name"), read_text_match(field)});
  for (const auto& field : elements_of(member_of(match, "Query")))
    pattern.parameters.push_back(
        {text_of(field, "Name"), read_text_match(field)});
  if (auto method = text_of(match, "Method"); !method.empty())
    pattern.methods = {method};
  return pattern;
}

// Consul's order: the longest path, the most headers, the most parameters.
auto specificity(const request_pattern& match) {
  return std::tuple(match.path.text.size(), match.headers.size(),
                    match.parameters.size());
}

bool matches_all_paths(const text_pattern& path) {
  return path.how == form::any ||
         (path.how == form::prefix && path.text == "/");
}

// The same condition on the header ":path", which also has the query string.
field_pattern as_path_header(text_pattern path) {
  if (path.how == form::prefix)
    return {":path", path};
  if (path.how == form::exact)
    path.text = regex_escaped(path.text);
  else if (path.text.ends_with('$') && !path.text.ends_with("\\$"))
    path.text.pop_back();
  return {":path",
          {form::regex, "(?:" + path.text + ")(?:\\?.*)?", path.ignores_case}};
}

// A route has one path condition, which also delimits a rewritten prefix. It is
// that of `primary`.
request_pattern both(request_pattern primary, const request_pattern& other) {
  if (!matches_all_paths(other.path))
    primary.headers.push_back(as_path_header(other.path));
  std::ranges::copy(other.headers, std::back_inserter(primary.headers));
  std::ranges::copy(other.parameters, std::back_inserter(primary.parameters));
  std::string methods;
  for (const auto& method : other.methods)
    methods += (methods.empty() ? "" : "|") + regex_escaped(method);
  if (!methods.empty())
    primary.headers.push_back({":method", {form::regex, methods}});
  return primary;
}

// -- filters ------------------------------------------------------------------

// Merges header filters into the form that a service-router has. The service's
// filters come first in `filters`, and win.
value merged_headers(const settings& filters) {
  boost::json::object added, replaced;
  boost::json::array removed;
  auto copy = [](const value& from, boost::json::object& into) {
    if (from.is_object())
      for (const auto& [name, text] : from.get_object())
        into[name] = text;
  };
  auto lists = filters.values("Headers");
  std::ranges::reverse(lists);
  for (const auto* list : lists)
    for (const auto& filter : elements_of(*list)) {
      copy(member_of(filter, "Add"), added);
      copy(member_of(filter, "Set"), replaced);
      for (const auto& name : elements_of(member_of(filter, "Remove")))
        removed.push_back(name);
    }
  return boost::json::object{
      {"Add", added}, {"Set", replaced}, {"Remove", removed}};
}

message retry_policy_of(const value& filter) {
  std::string conditions;
  auto add = [&](std::string_view condition) {
    conditions.append(conditions.empty() ? "" : ",").append(condition);
  };
  auto codes = elements_of(member_of(filter, "RetryOnStatusCodes"));
  if (truth_of(filter, "RetryOnConnectFailure"))
    add("connect-failure");
  if (!codes.empty())
    add("retriable-status-codes");
  for (const auto& condition : elements_of(member_of(filter, "RetryOn")))
    if (condition.is_string())
      add(condition.get_string());
  auto policy = message().string(envoy::retry_policy::retry_on, conditions);
  if (auto retries = number_of(filter, "NumRetries"))
    policy.wrapper(envoy::retry_policy::num_retries, retries);
  for (const auto& code : codes)
    policy.int64(envoy::retry_policy::retriable_status_codes,
                 whole_number(code));
  return policy;
}

// The filters override the settings of the service's router and resolver.
std::string filtered_action(std::string action, const settings& filters) {
  auto replace = [&](int field, const std::string& payload) {
    action = with_payloads(action, field, {payload}).bytes();
  };
  if (auto path = filters.part("URLRewrite").text("Path"); !path.empty())
    replace(envoy::route_action::prefix_rewrite, path);
  if (const auto& retries = filters.value("RetryFilter"); retries.is_object())
    replace(envoy::route_action::retry_policy,
            retry_policy_of(retries).bytes());
  const auto& timeouts = filters.value("TimeoutFilter");
  for (auto [name, field] :
       {std::pair("RequestTimeout", envoy::route_action::timeout),
        std::pair("IdleTimeout", envoy::route_action::idle_timeout)})
    // A negative duration reads as 0 ms, which turns the timeout off.
    if (const auto& time = member_of(timeouts, name);
        time.is_number() && time != 0)
      action = with_payloads(action, field, {})
                   .duration_ms(field, milliseconds_of(timeouts, name))
                   .bytes();
  return action;
}

// -- routes -------------------------------------------------------------------

// The RouteMatch for requests that satisfy the gateway and the service-router.
message joint_match(const request_pattern& outer, bool outer_rewrites,
                    const route& inner) {
  const bool is_outer_first =
      outer_rewrites ||
      (inner.prefix_rewrite.empty() && inner.match.path.how != form::regex);
  return request_match(is_outer_first ? both(outer, inner.match)
                                      : both(inner.match, outer));
}

// `share` has further fields of each RouteMatch.
message routes_to_service(mesh& all, const request_pattern& match,
                          const settings& owners, const message& share) {
  auto service = owners.text("Name");
  const auto* target = service.empty() ? nullptr : all.chain_of(service);
  auto reject_all = [&] { // a less specific rule must not get its requests
    constexpr unsigned unavailable = 503;
    auto rejection = message().embed(
        envoy::virtual_host::routes,
        message()
            .embed(envoy::route::match, request_match(match).merge(share))
            .embed(envoy::route::direct_response,
                   message().varint(envoy::direct_response_action::status,
                                    unavailable)));
    all.budget.spend(sizeof match + rejection.bytes().size());
    return rejection;
  };
  if (target == nullptr || !all.budget.has_room(service))
    return reject_all();
  auto filters = owners.part("Filters");
  const bool rewrites = !filters.part("URLRewrite").text("Path").empty();
  const value headers = boost::json::object{
      {"RequestHeaders", merged_headers(filters)},
      {"ResponseHeaders", merged_headers(owners.part("ResponseFilters"))}};
  message routes;
  for (const auto& [inner, encoded] :
       chain_routes(all, *target, target->protocol)) {
    auto action = filtered_action(
        payload_of(encoded.bytes(), envoy::route::route), filters);
    auto fields = with_payloads(encoded.bytes(), envoy::route::route, {action});
    fields = with_payloads(
        fields.bytes(), envoy::route::match,
        {joint_match(match, rewrites, inner).merge(share).bytes()});
    change_route_headers(fields, {&headers});
    if (!all.budget.spend(service, fields.bytes().size()))
      break;
    routes.embed(envoy::virtual_host::routes, fields);
  }
  return all.budget.has_room(service) ? routes : reject_all();
}

message fraction_of_requests(std::uint64_t millionths) {
  auto fraction = message()
                      .varint(envoy::fractional_percent::numerator, millionths)
                      .varint(envoy::fractional_percent::denominator,
                              envoy::denominator_type::million);
  return message().embed(
      envoy::route_match::runtime_fraction,
      message().embed(envoy::runtime_fractional_percent::default_value,
                      fraction));
}

// Weighted clusters cannot have routers, rewrites or retries of their own, so
// each service gets routes that match a fraction of the requests. Envoy draws
// one random number for all routes of a request: the fractions are cumulative.
message routes_of_match(mesh& all, const request_pattern& match,
                        const value& rule) {
  auto services = elements_of(member_of(rule, "Services"));
  auto weight_of = [](const value& service) {
    return std::max(static_cast<double>(number_of(service, "Weight")), 1.);
  };
  double total = 0;
  for (const auto& service : services)
    total += weight_of(service);
  if (services.empty())
    return routes_to_service(all, match, {}, {});
  message routes;
  double sum = 0;
  for (const auto& service : services) {
    if (!all.budget.has_room())
      break;
    sum += weight_of(service);
    auto limit = static_cast<std::uint64_t>(sum / total * all_requests);
    routes.merge(routes_to_service(all, match, {&service, &rule},
                                   &service == &services.back()
                                       ? message()
                                       : fraction_of_requests(limit)));
  }
  return routes;
}

} // namespace
} // namespace http_rules

protobuf::message
routes_of_rules(mesh& all,
                const std::vector<const boost::json::value*>& rules) {
  std::vector<std::pair<request_pattern, const boost::json::value*>> matches;
  for (const auto* rule : rules) {
    auto listed = elements_of(member_of(*rule, "Matches"));
    if (listed.empty())
      matches.emplace_back(http_rules::read_match(nullptr), rule);
    for (const auto& match : listed)
      matches.emplace_back(http_rules::read_match(match), rule);
  }
  std::ranges::stable_sort(matches, [](const auto& a, const auto& b) {
    return http_rules::specificity(a.first) > http_rules::specificity(b.first);
  });
  protobuf::message routes;
  for (const auto& [match, rule] : matches)
    if (all.budget.has_room())
      routes.merge(http_rules::routes_of_match(all, match, *rule));
  return routes;
}

} // namespace praetor::http::xds
