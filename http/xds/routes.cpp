#include "http/xds/routes.hpp"

#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"
#include "protocol/base/assert.hpp"

namespace praetor::http::xds {
namespace {

// The fields that add and remove headers, of requests and of responses.
struct header_fields {
  int request_add, request_remove, response_add, response_remove;
};
constexpr header_fields of_route = {9, 12, 10, 11};
constexpr header_fields of_host = {7, 13, 10, 11};
constexpr header_fields of_share = {4, 9, 5, 6};

void change_headers(message& to, const settings& how, int add, int remove) {
  constexpr unsigned overwrite = 2;
  for (auto [key, mode] : {std::pair("Add", 0u), std::pair("Set", overwrite)})
    if (auto* all = how.value(key).if_object())
      for (auto& [name, value] : *all)
        if (value.is_string())
          to.put(add, message()
                          .put(1, message().text(1, name).text(
                                      2, value.get_string()))
                          .number(3, mode));
  for (auto& one : elements_of(how.value("Remove")))
    if (one.is_string())
      to.text(remove, one.get_string());
}

void change_headers(message& to, const settings& how, header_fields in) {
  change_headers(to, how.part("RequestHeaders"), in.request_add,
                 in.request_remove);
  change_headers(to, how.part("ResponseHeaders"), in.response_add,
                 in.response_remove);
}

// A chain lacks the later fields of its entries. They are found by position.
settings element_at(const boost::json::value& list, std::size_t at) {
  auto all = elements_of(list);
  return at < all.size() ? settings{&all[at]} : settings();
}

// The action of a route: one cluster, or several by their weights.
message action_to(mesh& all, const chain& in, const std::string& node) {
  auto name_of = [&](auto* end) {
    return in.destinations.at(end->target).name;
  };
  auto& from = in.nodes.at(node);
  if (auto* end = std::get_if<resolver>(&from))
    return message().text(1, name_of(end));
  auto service = node.substr(node.find(':') + 1);
  service.resize(std::min(service.size(), service.rfind(".default")));
  auto& splits = member_of(all.entry("service-splitter", service), "Splits");
  auto shares = shares_of(in, from);
  message clusters;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    auto [end, part] = shares[i];
    auto one = message()
                   .text(1, name_of(end))
                   .wrapped(2, static_cast<std::uint64_t>(part * 10'000 + 0.5));
    if (elements_of(splits).size() == shares.size()) // none splits again
      change_headers(one, element_at(splits, i), of_share);
    clusters.put(1, one);
  }
  return message().put(3, clusters);
}

message match_of(const request_pattern& what) {
  using form = text_pattern::form;
  message out;
  auto& path = what.path;
  if (path.how == form::exact)
    out.put(2, std::string_view(path.text));
  else if (path.how == form::regex)
    out.put(10, regex(path.text));
  else
    out.put(1, path.how == form::prefix ? std::string_view(path.text) : "/");
  for (auto& one : what.headers)
    out.put(6, header_matcher(one));
  if (!what.methods.empty())
    out.put(6, method_matcher(what.methods));
  for (auto& one : what.parameters) {
    message parameter;
    parameter.text(1, one.name);
    if (one.value.how == form::any)
      parameter.flag(6, true);
    else
      parameter.put(5, matcher(one.value));
    out.put(7, parameter);
  }
  return out;
}

message retries_of(const route& from, const settings& later) {
  std::string when = from.retries_connecting ? "connect-failure" : "";
  if (!from.retried_codes.empty())
    when += (when.empty() ? "" : ",") + std::string("retriable-status-codes");
  for (auto& one : elements_of(later.value("RetryOn")))
    if (one.is_string())
      when += (when.empty() ? "" : ",") + std::string(one.get_string());
  message out;
  out.text(1, when);
  if (from.retries > 0)
    out.wrapped(2, from.retries);
  for (auto code : from.retried_codes)
    out.number(7, code);
  return out;
}

message route_to(mesh& all, const chain& in, const route& from,
                 std::string_view protocol, const settings& entry) {
  auto later = entry.part("Destination");
  settings resolvers;
  for (auto [end, part] : shares_of(in, in.nodes.at(from.next)))
    resolvers.add(
        all.entry("service-resolver", in.destinations.at(end->target).service));
  auto action = action_to(all, in, from.next).text(5, from.prefix_rewrite);
  auto time = from.timeout_ms > 0 ? from.timeout_ms
                                  : resolvers.milliseconds("RequestTimeout");
  add_timeout(action, protocol, time > 0 ? std::optional(time) : std::nullopt);
  if (auto idle = later.milliseconds("IdleTimeout"))
    action.milliseconds(24, idle);
  if (auto retries = retries_of(from, later); !retries.bytes().empty())
    action.put(9, retries);
  add_hash_policies(action, resolvers.part("LoadBalancer"));
  auto match = match_of(from.match);
  if (entry.part("Match").part("HTTP").flag("CaseInsensitive"))
    match.wrapped(4, 0);
  auto out = message().put(1, match).put(2, action);
  change_headers(out, later, of_route);
  return out;
}

} // namespace

void add_timeout(message& action, std::string_view protocol,
                 std::optional<std::uint64_t> timeout_ms) {
  if (timeout_ms || protocol == "grpc")
    action.milliseconds(8, timeout_ms.value_or(0));
}

void add_hash_policies(message& action, const settings& balancer) {
  for (auto& given : elements_of(balancer.value("HashPolicies"))) {
    settings how{&given};
    auto field = how.text("Field");
    auto named = message().text(1, how.text("FieldValue"));
    message one;
    if (how.flag("SourceIP")) {
      one.put(3, message().flag(1, true));
    } else if (auto cookie = how.part("CookieConfig"); field == "cookie") {
      if (auto time = cookie.milliseconds("TTL");
          time || cookie.flag("Session"))
        named.milliseconds(2, time);
      one.put(2, named.text(3, cookie.text("Path")));
    } else {
      one.put(field == "query_parameter" ? 5 : 1, named);
    }
    action.put(15, one.flag(4, how.flag("Terminal")));
  }
}

message upstream_routes(mesh& all, const chain& by, std::string_view protocol) {
  auto* routes = std::get_if<std::vector<route>>(&by.nodes.at(by.start));
  if (!routes)
    return message().put(3,
                         route_to(all, by, {.next = by.start}, protocol, {}));
  auto& given = member_of(all.entry("service-router", by.service), "Routes");
  message host;
  for (std::size_t i = 0; i < routes->size(); ++i)
    host.put(3,
             route_to(all, by, (*routes)[i], protocol, element_at(given, i)));
  return host;
}

message one_route(const request_pattern& what, const message& action) {
  return message().put(3, message().put(1, match_of(what)).put(2, action));
}

message virtual_host(const std::string& name,
                     const std::vector<std::string>& domains, message routes,
                     const settings& how) {
  routes.text(1, name);
  for (auto& one : domains)
    routes.text(2, one);
  change_headers(routes, how, of_host);
  return message().put(2, routes);
}

} // namespace praetor::http::xds
