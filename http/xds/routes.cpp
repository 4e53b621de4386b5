#include "http/xds/routes.hpp"

#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/model/expansion_limits.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The fields that add and remove headers, of requests and of responses.
struct header_fields {
  int request_add, request_remove, response_add, response_remove;
};
constexpr header_fields of_route = {
    envoy::route::request_headers_to_add,
    envoy::route::request_headers_to_remove,
    envoy::route::response_headers_to_add,
    envoy::route::response_headers_to_remove,
};
constexpr header_fields of_host = {
    envoy::virtual_host::request_headers_to_add,
    envoy::virtual_host::request_headers_to_remove,
    envoy::virtual_host::response_headers_to_add,
    envoy::virtual_host::response_headers_to_remove,
};
constexpr header_fields of_share = {
    envoy::cluster_weight::request_headers_to_add,
    envoy::cluster_weight::request_headers_to_remove,
    envoy::cluster_weight::response_headers_to_add,
    envoy::cluster_weight::response_headers_to_remove,
};

// Where several places change one header in the same way, the first decides.
// Changes that Envoy would reject, or that reveal secrets, are skipped.
// `report` is set for routers and splitters, and receives the reason.
void change_headers(message& to, const settings& how, int add, int remove,
                    std::string* report) {
  std::size_t added = 0;
  auto is_usable = [&](std::string_view name, std::string_view value) {
    auto fault = header_change_fault(name, value);
    if (report && fault.empty())
      fault = caller_state_fault(value);
    if (report && report->empty() && !fault.empty())
      *report =
          "a header of a service-router or service-splitter is skipped: " +
          fault;
    return fault.empty() && ++added <= added_headers_max;
  };
  constexpr auto append = envoy::header_append_action::append_if_exists_or_add;
  constexpr auto overwrite =
      envoy::header_append_action::overwrite_if_exists_or_add;
  for (auto [key, mode] :
       {std::pair("Add", append), std::pair("Set", overwrite)}) {
    std::map<std::string_view, std::string_view> headers;
    for (auto* changes : how.values(key))
      if (changes->is_object())
        for (auto& header : changes->get_object())
          if (auto* value = header.value().if_string())
            headers.emplace(header.key(), *value);
    for (auto [name, value] : headers)
      if (is_usable(name, value))
        to.embed(add,
                 message()
                     .embed(envoy::header_value_option::header,
                            message()
                                .string(envoy::header_value::key, name)
                                .string(envoy::header_value::value, value))
                     .varint(envoy::header_value_option::append_action, mode));
  }
  for (auto* names : how.values("Remove"))
    for (auto& name : elements_of(*names))
      if (name.is_string() && header_change_fault(name.get_string()).empty())
        to.string(remove, name.get_string());
}

void change_headers(message& to, const settings& how, header_fields in,
                    std::string* report = nullptr) {
  change_headers(to, how.part("RequestHeaders"), in.request_add,
                 in.request_remove, report);
  change_headers(to, how.part("ResponseHeaders"), in.response_add,
                 in.response_remove, report);
}

// The splits that lead to one share of the traffic, the outermost first.
using split_path = std::vector<const boost::json::value*>;

// A chain flattens nested splitters and lacks their header changes, so this
// follows the entries in the same order. They arrive separately from the chain,
// and may disagree with it or form a cycle for a moment; hence the limits.
void collect_splits(mesh& all, const std::string& service, split_path path,
                    std::size_t count_max, std::vector<split_path>& paths) {
  constexpr std::size_t depth_max = 64;
  auto splits =
      elements_of(member_of(all.entry("service-splitter", service), "Splits"));
  if (splits.empty() || path.size() == depth_max)
    return paths.push_back(std::move(path));
  path.emplace_back();
  for (auto& split : splits) {
    if (paths.size() > count_max)
      return;
    path.back() = &split;
    auto target = settings{&split}.text("Service", service);
    if (target == service || !text_of(split, "ServiceSubset").empty())
      paths.push_back(path);
    else
      collect_splits(all, target, path, count_max, paths);
  }
}

// The split that a request or a response passes last decides.
void change_split_headers(message& to, const split_path& path,
                          std::string* report) {
  settings request;
  settings response;
  for (std::size_t i = 0; i < path.size(); ++i) {
    request.add(member_of(*path[path.size() - 1 - i], "RequestHeaders"));
    response.add(member_of(*path[i], "ResponseHeaders"));
  }
  change_headers(to, request, of_share.request_add, of_share.request_remove,
                 report);
  change_headers(to, response, of_share.response_add, of_share.response_remove,
                 report);
}

// A negative duration disables the timeout, for which Envoy uses 0.
std::optional<std::uint64_t> route_timeout(const settings& from,
                                           const char* key) {
  span time{};
  if (!read_duration(from.value(key), time) || time == span{})
    return {};
  return time < span{} ? 0 : std::max<std::uint64_t>(from.milliseconds(key), 1);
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
    return message().string(envoy::route_action::cluster, name_of(end));
  auto service = node.substr(node.find(':') + 1);
  service.resize(std::min(service.size(), service.rfind(".default")));
  auto shares = shares_of(in, from);
  std::vector<split_path> paths;
  collect_splits(all, service, {}, shares.size(), paths);
  message clusters;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    auto [end, part] = shares[i];
    auto one = message()
                   .string(envoy::cluster_weight::name, name_of(end))
                   .wrapper(envoy::cluster_weight::weight,
                            static_cast<std::uint64_t>(part * 10'000 + 0.5));
    if (paths.size() == shares.size())
      change_split_headers(one, paths[i], &all.ignored_setting);
    clusters.embed(envoy::weighted_cluster::clusters, one);
    if (clusters.bytes().size() > model::limit_on::proxy_service_bytes.max)
      break; // `chain_routes` drops the route
  }
  return message().embed(envoy::route_action::weighted_clusters, clusters);
}

message match_of(const request_pattern& what) {
  using form = text_pattern::form;
  message out;
  auto& path = what.path;
  if (path.how == form::exact)
    out.explicit_string(envoy::route_match::path, path.text);
  else if (path.how == form::regex)
    out.embed(envoy::route_match::safe_regex, regex(path.text));
  else
    out.explicit_string(envoy::route_match::prefix,
                        path.how == form::prefix ? std::string_view(path.text)
                                                 : "/");
  for (auto& one : what.headers)
    out.embed(envoy::route_match::headers, header_matcher(one));
  if (!what.methods.empty())
    out.embed(envoy::route_match::headers, method_matcher(what.methods));
  for (auto& one : what.parameters) {
    message parameter;
    parameter.string(envoy::query_parameter_matcher::name, one.name);
    if (one.value.how == form::any)
      parameter.boolean(envoy::query_parameter_matcher::present_match, true);
    else
      parameter.embed(envoy::query_parameter_matcher::string_match,
                      matcher(one.value));
    out.embed(envoy::route_match::query_parameters, parameter);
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
  out.string(envoy::retry_policy::retry_on, when);
  if (from.retries > 0)
    out.wrapper(envoy::retry_policy::num_retries, from.retries);
  for (auto code : from.retried_codes)
    out.varint(envoy::retry_policy::retriable_status_codes, code);
  return out;
}

message route_to(mesh& all, const chain& in, const route& from,
                 std::string_view protocol, const settings& entry) {
  auto later = entry.part("Destination");
  settings resolvers;
  for (auto [end, part] : shares_of(in, in.nodes.at(from.next)))
    resolvers.add(
        all.entry("service-resolver", in.destinations.at(end->target).service));
  auto action =
      action_to(all, in, from.next)
          .string(envoy::route_action::prefix_rewrite, from.prefix_rewrite);
  auto time = from.timeout_ms > 0 ? from.timeout_ms
                                  : route_timeout(later, "RequestTimeout");
  add_timeout(action, protocol,
              time ? time : route_timeout(resolvers, "RequestTimeout"));
  if (auto idle = route_timeout(later, "IdleTimeout"))
    action.duration_ms(envoy::route_action::idle_timeout, *idle);
  if (auto retries = retries_of(from, later); !retries.bytes().empty())
    action.embed(envoy::route_action::retry_policy, retries);
  add_hash_policies(action, resolvers.part("LoadBalancer"));
  auto out = message()
                 .embed(envoy::route::match, request_match(from.match))
                 .embed(envoy::route::route, action);
  change_headers(out, later, of_route, &all.ignored_setting);
  return out;
}

} // namespace

void add_timeout(message& action, std::string_view protocol,
                 std::optional<std::uint64_t> timeout_ms) {
  if (timeout_ms || protocol == "grpc")
    action.duration_ms(envoy::route_action::timeout, timeout_ms.value_or(0));
}

void add_hash_policies(message& action, const settings& balancer) {
  // Each route to the service has a copy of them.
  constexpr std::size_t policies_bytes_max = 32 << 10;
  const auto size_max = action.bytes().size() + policies_bytes_max;
  for (auto& given : elements_of(balancer.value("HashPolicies"))) {
    settings how{&given};
    auto texts = how.text("FieldValue") + how.part("CookieConfig").text("Path");
    if (action.bytes().size() + texts.size() > size_max)
      break;
    auto field = how.text("Field");
    if (auto name = how.text("FieldValue");
        !how.flag("SourceIP") && (name.empty() || has_header_delimiter(texts)))
      continue;
    // A header, a cookie and a query parameter are named by the same field.
    static_assert(envoy::cookie_hash::name == envoy::header_hash::header_name);
    static_assert(envoy::query_parameter_hash::name ==
                  envoy::header_hash::header_name);
    auto named = message().string(envoy::header_hash::header_name,
                                  how.text("FieldValue"));
    message one;
    if (how.flag("SourceIP")) {
      one.embed(envoy::hash_policy::connection_properties,
                message().boolean(envoy::connection_hash::source_ip, true));
    } else if (auto cookie = how.part("CookieConfig"); field == "cookie") {
      if (auto time = cookie.milliseconds("TTL");
          time || cookie.flag("Session"))
        named.duration_ms(envoy::cookie_hash::ttl, time);
      one.embed(envoy::hash_policy::cookie,
                named.string(envoy::cookie_hash::path, cookie.text("Path")));
    } else {
      one.embed(field == "query_parameter" ? envoy::hash_policy::query_parameter
                                           : envoy::hash_policy::header,
                named);
    }
    action.embed(
        envoy::route_action::hash_policy,
        one.boolean(envoy::hash_policy::terminal, how.flag("Terminal")));
  }
}

message request_match(request_pattern pattern) {
  if (!pattern.path.ignores_case)
    return match_of(pattern);
  // Envoy's case_sensitive does not apply to regular expressions.
  if (pattern.path.how == text_pattern::form::regex)
    pattern.path.text.insert(0, "(?i)");
  return match_of(pattern).wrapper(envoy::route_match::case_sensitive, 0);
}

void change_route_headers(message& route, const settings& how) {
  change_headers(route, how, of_route);
}

std::vector<std::pair<route, message>> chain_routes(mesh& all, const chain& by,
                                                    std::string_view protocol) {
  std::vector<std::pair<route, message>> encoded;
  auto add = [&](route step, const settings& entry) {
    if (!all.budget.has_room(by.service))
      return;
    step.match.path.ignores_case =
        entry.part("Match").part("HTTP").flag("CaseInsensitive");
    encoded.emplace_back(step, route_to(all, by, step, protocol, entry));
    if (!all.budget.spend(by.service, encoded.back().second.bytes().size()))
      encoded.clear();
  };
  auto* routes = std::get_if<std::vector<route>>(&by.nodes.at(by.start));
  if (!routes) {
    add({.next = by.start}, {});
    return encoded;
  }
  auto& given = member_of(all.entry("service-router", by.service), "Routes");
  for (std::size_t i = 0; i < routes->size(); ++i)
    if ((*routes)[i].is_valid)
      add((*routes)[i], element_at(given, i));
    else
      all.ignored_setting = "service-router " + by.service + ": Routes[" +
                            std::to_string(i) +
                            "] is not valid, and is skipped";
  return encoded;
}

message upstream_routes(mesh& all, const chain& by, std::string_view protocol) {
  message host;
  for (auto& [unused, encoded] : chain_routes(all, by, protocol))
    host.embed(envoy::virtual_host::routes, encoded);
  return host;
}

message one_route(const request_pattern& what, const message& action) {
  return message().embed(envoy::virtual_host::routes,
                         message()
                             .embed(envoy::route::match, match_of(what))
                             .embed(envoy::route::route, action));
}

message virtual_host(const std::string& name,
                     const std::vector<std::string>& domains, message routes,
                     const settings& how) {
  routes.string(envoy::virtual_host::name, name);
  for (auto& one : domains)
    routes.string(envoy::virtual_host::domains, one);
  change_headers(routes, how, of_host);
  return message().embed(envoy::route_configuration::virtual_hosts, routes);
}

} // namespace praetor::http::xds
