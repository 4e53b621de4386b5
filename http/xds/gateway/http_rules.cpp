// Each combination of a rule's match, one of its services, and a route of that
// service's discovery chain becomes one of Envoy's routes.

#include "http/xds/gateway/http_rules.hpp"
#include "http/xds/message_edit.hpp"

#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/routes.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace http_rules {
namespace {

using protobuf::message;
using form = text_pattern::form;

constexpr double all_requests = 1'000'000;

// -- matches ------------------------------------------------------------------

text_pattern read_text_match(const std::string& type, const std::string& text) {
  for (auto [name, how] :
       {std::pair("exact", form::exact), std::pair("prefix", form::prefix),
        std::pair("suffix", form::suffix), std::pair("regex", form::regex)})
    // Envoy rejects an empty prefix, suffix or regular expression.
    if (type == name && (how == form::exact || !text.empty()))
      return {how, text};
  return {};
}

request_pattern read_match(const model::http_route_match& match) {
  request_pattern pattern;
  pattern.path = read_text_match(match.path.match, match.path.value);
  if (pattern.path.how == form::any)
    pattern.path = {form::prefix, "/"};
  for (const auto& [type, name, text] : or_empty(match.headers))
    pattern.headers.push_back({name, read_text_match(type, text)});
  for (const auto& [type, name, text] : or_empty(match.query))
    pattern.parameters.push_back({name, read_text_match(type, text)});
  if (!match.method.empty())
    pattern.methods = {match.method};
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
// filters win.
template <class Filters>
model::header_modifiers merged_headers(const Filters& of_rule,
                                       const Filters& of_service) {
  model::header_modifiers merged;
  for (const auto* filters : {&of_rule, &of_service})
    for (const auto& [add, remove, set] : or_empty(filters->headers)) {
      for (const auto& [name, text] : or_empty(add))
        merged.add[name] = text;
      for (const auto& [name, text] : or_empty(set))
        merged.set[name] = text;
      std::ranges::copy(or_empty(remove), std::back_inserter(merged.remove));
    }
  return merged;
}

// The filters override the settings of the service's router and resolver.
std::string filtered_action(std::string action, const message& rewrite,
                            const model::http_filters& rule,
                            const model::http_filters& service) {
  auto replace = [&](int field, const std::string& payload) {
    action = with_payloads(action, field, {payload}).bytes();
  };
  if (!rewrite.bytes().empty()) {
    for (int field : {envoy::route_action::prefix_rewrite,
                      envoy::route_action::regex_rewrite})
      action = with_payloads(action, field, {}).bytes();
    action += rewrite.bytes();
  }
  if (const auto& retries =
          (service.retry_filter ? service : rule).retry_filter)
    replace(envoy::route_action::retry_policy,
            retry_policy_of(*retries).bytes());
  const auto& [request, idle] =
      or_empty((service.timeout_filter ? service : rule).timeout_filter);
  for (auto [time, field] :
       {std::pair(request.time, envoy::route_action::timeout),
        std::pair(idle.time, envoy::route_action::idle_timeout)})
    // A negative duration reads as 0 ms, which turns the timeout off.
    if (time != span{})
      action = with_payloads(action, field, {})
                   .duration_ms(field, to_milliseconds(time))
                   .bytes();
  return action;
}

// -- routes -------------------------------------------------------------------

// The RouteMatch for requests that satisfy the gateway and the service-router.
message joint_match(const request_pattern& outer, bool outer_rewrites,
                    const encoded_route& inner) {
  const bool is_outer_first =
      outer_rewrites ||
      (!inner.rewrites_prefix && inner.match.path.how != form::regex);
  return request_match(is_outer_first ? both(outer, inner.match)
                                      : both(inner.match, outer));
}

// `share` has further fields of each RouteMatch.
message routes_to_service(mesh& all, const request_pattern& match,
                          const model::http_route_rule& rule,
                          const model::http_route_service& backend,
                          const message& share) {
  const auto& service = backend.name;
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
  auto new_prefix = or_else(or_empty(backend.filters.url_rewrite).path,
                            or_empty(rule.filters.url_rewrite).path);
  auto request = merged_headers(rule.filters, backend.filters);
  auto response =
      merged_headers(rule.response_filters, backend.response_filters);
  message routes;
  for (const auto& inner : chain_routes(all, *target, target->protocol)) {
    auto action = filtered_action(
        payload_of(inner.fields.bytes(), envoy::route::route),
        path_rewrite(match.path, new_prefix), rule.filters, backend.filters);
    auto fields =
        with_payloads(inner.fields.bytes(), envoy::route::route, {action});
    fields = with_payloads(
        fields.bytes(), envoy::route::match,
        {joint_match(match, !new_prefix.empty(), inner).merge(share).bytes()});
    change_route_headers(fields, {{&request}, {&response}});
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
                        const model::http_route_rule& rule) {
  const auto& services = or_empty(rule.services);
  auto weight_of = [](const auto& service) {
    return std::max(service.weight, 1);
  };
  double total = 0;
  for (const auto& service : services)
    total += weight_of(service);
  if (services.empty())
    return routes_to_service(all, match, rule, {}, {});
  message routes;
  double sum = 0;
  for (const auto& service : services) {
    if (!all.budget.has_room())
      break;
    sum += weight_of(service);
    auto limit = static_cast<std::uint64_t>(sum / total * all_requests);
    routes.merge(routes_to_service(all, match, rule, service,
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
                const std::vector<const model::http_route_rule*>& rules) {
  std::vector<std::pair<request_pattern, const model::http_route_rule*>>
      matches;
  for (const auto* rule : rules) {
    const auto& listed = or_empty(rule->matches);
    if (listed.empty())
      matches.emplace_back(http_rules::read_match({}), rule);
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
