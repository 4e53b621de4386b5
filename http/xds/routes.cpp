#include "http/xds/routes.hpp"

#include "http/xds/chain_details.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/parts.hpp"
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

// Changes that Envoy would reject, or that reveal secrets, are skipped.
// `report` is set for routers and splitters, and receives the reason.
void change_headers(message& to, const modifier_list& modifiers, int add,
                    int remove, std::string* report) {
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
  for (auto [member, mode] :
       {std::pair(&model::header_modifiers::add, append),
        std::pair(&model::header_modifiers::set, overwrite)}) {
    std::map<std::string_view, std::string_view> headers;
    for (auto* changes : modifiers)
      headers.insert((changes->*member).begin(), (changes->*member).end());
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
  for (auto* changes : modifiers)
    for (auto& name : changes->remove)
      if (header_change_fault(name).empty())
        to.string(remove, name);
}

void change_headers(message& to, const header_changes& how, header_fields in,
                    std::string* report = nullptr) {
  change_headers(to, how.request, in.request_add, in.request_remove, report);
  change_headers(to, how.response, in.response_add, in.response_remove, report);
}

// The split that a request or a response passes last decides.
header_changes changes_along(const split_path& path) {
  header_changes changes;
  for (auto* split : path) {
    changes.request.insert(changes.request.begin(),
                           &or_empty(split->request_headers));
    changes.response.push_back(&or_empty(split->response_headers));
  }
  return changes;
}

// A negative duration disables the timeout, for which Envoy uses 0.
std::optional<std::uint64_t> route_timeout(span time) {
  if (time == span{})
    return {};
  return time < span{} ? 0 : std::max<std::uint64_t>(to_milliseconds(time), 1);
}

// The action of a route: one cluster, or several by their weights.
message action_to(mesh& all, const chain& in, const std::string& node) {
  auto name_of = [&](auto* end) { return in.targets.at(end->target).name; };
  if (auto* end = in.resolver_at(node))
    return message().string(envoy::route_action::cluster, name_of(end));
  auto shares = in.shares_of(node);
  auto paths = splits_of(all, node, shares.size());
  message clusters;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    auto [end, part] = shares[i];
    auto one = message()
                   .string(envoy::cluster_weight::name, name_of(end))
                   .wrapper(envoy::cluster_weight::weight,
                            static_cast<std::uint64_t>(part * 10'000 + 0.5));
    change_headers(one, changes_along(paths[i]), of_share,
                   &all.ignored_setting);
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

encoded_route route_to(mesh& all, const chain& in,
                       const model::chain_route& step,
                       std::string_view protocol) {
  auto& target = or_empty(step.definition.destination);
  auto timeout = route_timeout(target.request_timeout);
  // Of the resolvers behind a splitter, the first with a setting decides.
  const std::vector<model::hash_policy>* policies = nullptr;
  for (auto [end, part] : in.shares_of(step.next)) {
    auto& resolver = resolver_of(all, in.targets.at(end->target));
    if (!timeout)
      timeout = route_timeout(resolver.request_timeout);
    if (!policies || policies->empty())
      policies = &or_empty(resolver.load_balancer).hash_policies;
  }
  encoded_route route{
      pattern_of(step.definition), !target.prefix_rewrite.empty(), {}};
  route.match.path.ignores_case =
      or_empty(or_empty(step.definition.match).http).case_insensitive;
  auto action =
      action_to(all, in, step.next)
          .merge(path_rewrite(route.match.path, target.prefix_rewrite));
  add_timeout(action, protocol, timeout);
  if (auto idle = route_timeout(target.idle_timeout))
    action.duration_ms(envoy::route_action::idle_timeout, *idle);
  auto codes = target.retry_on_status_codes;
  std::erase(codes, 0U);
  auto retries = retry_policy_of({target.retries, target.retry_on, codes,
                                  target.retry_on_connect_failure});
  if (!retries.bytes().empty())
    action.embed(envoy::route_action::retry_policy, retries);
  if (policies)
    add_hash_policies(action, *policies);
  route.fields.embed(envoy::route::match, request_match(route.match))
      .embed(envoy::route::route, action);
  change_headers(route.fields,
                 {{&or_empty(target.request_headers)},
                  {&or_empty(target.response_headers)}},
                 of_route, &all.ignored_setting);
  return route;
}

} // namespace

message retry_policy_of(const model::http_retry_filter& retries) {
  std::string conditions;
  auto add = [&](std::string_view condition) {
    conditions.append(conditions.empty() ? "" : ",").append(condition);
  };
  auto& codes = or_empty(retries.retry_on_status_codes);
  if (retries.retry_on_connect_failure)
    add("connect-failure");
  if (!codes.empty())
    add("retriable-status-codes");
  for (auto& condition : or_empty(retries.retry_on))
    add(condition);
  auto policy = message().string(envoy::retry_policy::retry_on, conditions);
  if (retries.num_retries > 0)
    policy.wrapper(envoy::retry_policy::num_retries, retries.num_retries);
  for (auto code : codes)
    policy.varint(envoy::retry_policy::retriable_status_codes, code);
  return policy;
}

void add_timeout(message& action, std::string_view protocol,
                 std::optional<std::uint64_t> timeout_ms) {
  if (timeout_ms || protocol == "grpc")
    action.duration_ms(envoy::route_action::timeout, timeout_ms.value_or(0));
}

void add_hash_policies(message& action,
                       const std::vector<model::hash_policy>& policies) {
  // Each route to the service has a copy of them.
  constexpr std::size_t policies_bytes_max = 32 << 10;
  const auto size_max = action.bytes().size() + policies_bytes_max;
  for (auto& [field, name, cookie_config, source_ip, terminal] : policies) {
    auto& cookie = or_empty(cookie_config);
    auto texts = name + cookie.path;
    if (action.bytes().size() + texts.size() > size_max)
      break;
    if (!source_ip && (name.empty() || has_header_delimiter(texts)))
      continue;
    // A header, a cookie and a query parameter are named by the same field.
    static_assert(envoy::cookie_hash::name == envoy::header_hash::header_name);
    static_assert(envoy::query_parameter_hash::name ==
                  envoy::header_hash::header_name);
    auto named = message().string(envoy::header_hash::header_name, name);
    message one;
    if (source_ip) {
      one.embed(envoy::hash_policy::connection_properties,
                message().boolean(envoy::connection_hash::source_ip, true));
    } else if (field == "cookie") {
      if (auto time = to_milliseconds(cookie.ttl.time); time || cookie.session)
        named.duration_ms(envoy::cookie_hash::ttl, time);
      one.embed(envoy::hash_policy::cookie,
                named.string(envoy::cookie_hash::path, cookie.path));
    } else {
      one.embed(field == "query_parameter" ? envoy::hash_policy::query_parameter
                                           : envoy::hash_policy::header,
                named);
    }
    action.embed(envoy::route_action::hash_policy,
                 one.boolean(envoy::hash_policy::terminal, terminal));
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

message path_rewrite(const text_pattern& path, const std::string& new_prefix) {
  if (path.how != text_pattern::form::prefix || path.text.ends_with('/') ||
      !new_prefix.ends_with('/'))
    return message().string(envoy::route_action::prefix_rewrite, new_prefix);
  // Replacing only "/v1" with "/" would turn "/v1/a" into "//a".
  auto pattern =
      (path.ignores_case ? "(?i)^" : "^") + regex_escaped(path.text) + "/?";
  std::string literal; // a single backslash would refer to a group
  for (char c : new_prefix)
    literal.append(c == '\\' ? 2 : 1, c);
  return message().embed(
      envoy::route_action::regex_rewrite,
      message()
          .embed(envoy::regex_substitution::pattern, regex(pattern))
          .string(envoy::regex_substitution::substitution, literal));
}

void change_route_headers(message& route, const header_changes& how) {
  change_headers(route, how, of_route);
}

std::vector<encoded_route> chain_routes(mesh& all, const chain& by,
                                        std::string_view protocol) {
  std::vector<encoded_route> encoded;
  auto add = [&](const model::chain_route& step) {
    if (!all.budget.has_room(by.service))
      return;
    encoded.push_back(route_to(all, by, step, protocol));
    if (!all.budget.spend(by.service, encoded.back().fields.bytes().size()))
      encoded.clear();
  };
  auto* routes = std::get_if<model::chain_routes>(&by.nodes.at(by.start).what);
  if (!routes) {
    add({.next = by.start});
    return encoded;
  }
  for (std::size_t i = 0; i < routes->size(); ++i)
    if (!by.invalid_routes.contains(i))
      add((*routes)[i]);
    else
      all.ignored_setting = "service-router " + by.service + ": Routes[" +
                            std::to_string(i) +
                            "] is not valid, and is skipped";
  return encoded;
}

message upstream_routes(mesh& all, const chain& by, std::string_view protocol) {
  message host;
  for (auto& route : chain_routes(all, by, protocol))
    host.embed(envoy::virtual_host::routes, route.fields);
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
                     const header_changes& how) {
  routes.string(envoy::virtual_host::name, name);
  for (auto& one : domains)
    routes.string(envoy::virtual_host::domains, one);
  change_headers(routes, how, of_host);
  return message().embed(envoy::route_configuration::virtual_hosts, routes);
}

} // namespace praetor::http::xds
