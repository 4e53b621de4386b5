// The rules for `service-router`, `service-splitter` and `service-resolver`.

#include "http/records/entries/pattern_checker.hpp"
#include "http/records/entries/rules.hpp"
#include "http/scope.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/parts.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/filter/filter_grammar.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/request_limits.hpp"

namespace praetor::http::entries {
namespace {

// The fields that the destination of a route and a split have in common.
template <class Target>
std::string traffic_target_fault(const Target& target) {
  return first_fault(
      {prefixed("RequestHeaders: ", headers_fault(target.request_headers)),
       prefixed("ResponseHeaders: ", headers_fault(target.response_headers))});
}

std::string route_error(const model::service_route& route) {
  for (const auto& method : or_empty(or_empty(route.match).http).methods)
    if (!is_http_method(method))
      return "Methods contains an invalid method " + model::quoted(method);
  for (const auto& condition : or_empty(route.destination).retry_on)
    if (!is_retry_condition(condition))
      return "contains an invalid retry condition: " + model::quoted(condition);
  return {};
}

std::string route_fault(const model::service_route& route) {
  constexpr std::size_t parameter_bytes_max = xds::matched_name_bytes_max;
  if (auto http = route.match.value_or(model::route_match{}).http) {
    for (auto& parameter : http->parameters)
      if (parameter.name.size() > parameter_bytes_max)
        return "QueryParam Name may have at most " +
               std::to_string(parameter_bytes_max) + " bytes";
  }
  if (!route.destination)
    return {};
  auto& destination = *route.destination;
  if (xds::has_header_delimiter(destination.prefix_rewrite))
    return "PrefixRewrite must not contain NUL, CR or LF";
  return traffic_target_fault(destination);
}

std::string split_fault(const model::service_split& split) {
  return split.weight.hundredths < 0 ? "Weight must not be negative"
                                     : traffic_target_fault(split);
}

std::string redirect_fault(const model::service_redirect& redirect) {
  if (!redirect.peer.empty()) {
    if (!redirect.subset.empty())
      return "Redirect.Peer cannot be set with Redirect.ServiceSubset";
    if (!redirect.datacenter.empty())
      return "Redirect.Peer cannot be set with Redirect.Datacenter";
    if (redirect.service.empty())
      return "Redirect.Peer defined without Redirect.Service";
  }
  return {};
}

// The text after `Bad Failover["SUBSET"]`.
std::string failover_fault(const std::string& name,
                           const model::service_resolver& resolver,
                           const model::service_failover& failover) {
  if (!failover.targets.empty()) {
    if (!failover.datacenters.empty())
      return ": Targets cannot be set with Datacenters";
    if (!failover.subset.empty())
      return ": Targets cannot be set with ServiceSubset";
    if (!failover.service.empty())
      return ": Targets cannot be set with Service";
  }
  auto target_fault = [&](const model::resolver_target& target) -> std::string {
    if (!target.peer.empty() && !target.subset.empty())
      return "Peer cannot be set with ServiceSubset";
    if (!target.peer.empty() && !target.datacenter.empty())
      return "Peer cannot be set with Datacenter";
    if (!target.subset.empty() && is_one_of(target.service, {"", name}) &&
        !resolver.subsets.contains(target.subset))
      return "ServiceSubset " + model::quoted(target.subset) +
             " is not a valid subset of " + model::quoted(name);
    return {};
  };
  return item_fault(failover.targets, ".Targets", ": ", target_fault);
}

std::string hash_policy_fault(const model::hash_policy& policy) {
  auto field = model::quoted(policy.field);
  if (!is_one_of(policy.field, {"", "cookie", "header", "query_parameter"}))
    return field + " is not a supported field";
  if (policy.source_ip && !policy.field.empty())
    return "A single hash policy cannot hash both a source address and a " +
           field;
  if (policy.source_ip && !policy.field_value.empty())
    return "A FieldValue cannot be specified when hashing SourceIP";
  if (policy.field.empty() != policy.field_value.empty())
    return policy.field.empty()
               ? "FieldValue requires a Field to apply to"
               : "Field " + field + " was specified without a FieldValue";
  if (policy.cookie && policy.field != "cookie")
    return "cookie_config provided for " + field;
  if (policy.cookie && policy.cookie->session &&
      policy.cookie->ttl.time != span{})
    return "a session cookie cannot have an associated TTL";
  if (policy.cookie && policy.cookie->ttl.time < span{})
    return "the TTL of a cookie must not be negative";
  if (xds::has_header_delimiter(policy.field_value))
    return "FieldValue must not contain NUL, CR or LF";
  return {};
}

// A size of 0 selects Envoy's default.
std::string balancer_sizes_fault(const model::load_balancer_config& balancer) {
  auto [choices] =
      balancer.least_request.value_or(model::least_request_config{});
  if (choices != 0 && choices < xds::choice_count_min)
    return "ChoiceCount must be at least " +
           std::to_string(xds::choice_count_min);
  auto [min, max] = balancer.ring_hash.value_or(model::ring_hash_config{});
  if (std::max(min, max) > xds::ring_size_max)
    return "MinimumRingSize and MaximumRingSize must be at most " +
           std::to_string(xds::ring_size_max);
  if (max != 0 && min > max)
    return "MinimumRingSize must not exceed MaximumRingSize";
  return {};
}

// The text after "Bad LoadBalancer ".
std::string balancer_fault(const model::load_balancer_config& balancer) {
  auto policy = model::quoted(balancer.policy);
  bool hashes = is_one_of(balancer.policy, {"maglev", "ring_hash"});
  if (!hashes && !is_one_of(balancer.policy,
                            {"", "least_request", "random", "round_robin"}))
    return "policy: " + policy + " is not supported";
  auto incompatible =
      " specified for incompatible load balancing policy " + policy;
  if (balancer.ring_hash && balancer.policy != "ring_hash")
    return "configuration. RingHashConfig" + incompatible;
  if (balancer.least_request && balancer.policy != "least_request")
    return "configuration. LeastRequestConfig" + incompatible;
  if (!hashes && !balancer.hash_policies.empty())
    return "configuration: HashPolicies specified for non-hash-based Policy: " +
           policy;
  if (auto fault = balancer_sizes_fault(balancer); !fault.empty())
    return "configuration: " + fault;
  return item_fault(balancer.hash_policies, "HashPolicy", ": ",
                    hash_policy_fault);
}

std::string scope_fault(const std::string& field, const std::string& name) {
  return is_default_scope(name)
             ? ""
             : "Setting " + field + " requires Consul Enterprise";
}

// The destination of a route, or a split, must not reveal a secret or send
// traffic to the service of another tenant.
template <class Target>
std::string unsafe_target_fault(const Target& target) {
  return first_fault(
      {scope_fault("Namespace", target.name_space),
       scope_fault("Partition", target.partition),
       secret_fault(target.request_headers, target.response_headers, true)});
}

std::string router_patterns_fault(const model::service_router& router,
                                  bool checks_only_cost) {
  pattern_checker patterns;
  patterns.checks_only_cost = checks_only_cost;
  return item_fault(
      items(router.routes), "Routes", ".Match.HTTP.", [&](auto& route) {
        return patterns.check(or_empty(or_empty(route.match).http));
      });
}

} // namespace

std::string
headers_fault(const std::optional<model::header_modifiers>& changes) {
  using xds::added_headers_max;
  if (!changes)
    return {};
  if (changes->add.size() + changes->set.size() > added_headers_max)
    return "Add and Set may have at most " + std::to_string(added_headers_max) +
           " headers";
  for (auto* headers : {&changes->add, &changes->set})
    for (auto& [name, value] : *headers)
      if (auto fault = xds::header_change_fault(name, value); !fault.empty())
        return fault;
  return item_fault(changes->remove, "Remove", ": ",
                    [](auto& name) { return xds::header_change_fault(name); });
}

std::string secret_fault(const model::string_map& headers,
                         bool runs_in_callers) {
  for (const auto& [name, value] : headers)
    if (auto fault = first_fault(
            {xds::environment_fault(value),
             runs_in_callers ? xds::caller_state_fault(value) : ""});
        !fault.empty())
      return prefixed("header " + model::quoted(name) + ": ", fault);
  return {};
}

std::string secret_fault(const std::optional<model::header_modifiers>& request,
                         const std::optional<model::header_modifiers>& response,
                         bool runs_in_callers) {
  auto fault = [&](const model::header_modifiers& changes) {
    return first_fault({secret_fault(changes.add, runs_in_callers),
                        secret_fault(changes.set, runs_in_callers)});
  };
  return first_fault(
      {prefixed("RequestHeaders: ", fault(or_empty(request))),
       prefixed("ResponseHeaders: ", fault(or_empty(response)))});
}

std::string error_in(const model::service_router& router) {
  auto fault = item_fault(items(router.routes), "Route", " ", [](auto& route) {
    return first_fault(
        {route.destination ? unsafe_target_fault(*route.destination) : "",
         route_error(route)});
  });
  return fault.empty() ? router_patterns_fault(router, true) : fault;
}

std::string warning_in(const model::service_router& router) {
  return first_fault(
      {item_fault(items(router.routes), "Route", " ", route_fault),
       router_patterns_fault(router, false)});
}

std::string error_in(const model::service_splitter& splitter) {
  return item_fault(splitter.splits, "Splits", ": ",
                    unsafe_target_fault<model::service_split>);
}

std::string warning_in(const model::service_splitter& splitter) {
  return item_fault(splitter.splits, "Splits", ": ", split_fault);
}

std::string error_in(const model::service_resolver& resolver,
                     const std::string& name) {
  if (auto fault = locality_fault(resolver.by_locality); !fault.empty())
    return fault;
  auto scope = [](auto& target) {
    return scope_fault("Namespace", target.name_space);
  };
  for (const auto& [subset, failover] : resolver.failover)
    if (auto fault = first_fault(
            {prefixed(": ", scope(failover)),
             item_fault(failover.targets, ".Targets", ": ", scope)});
        !fault.empty())
      return prefixed("Bad Failover[" + model::quoted(subset) + "]", fault);
  if (auto fault = scope(or_empty(resolver.redirect)); !fault.empty())
    return "Redirect: " + fault;
  for (auto& [subset, selection] : resolver.subsets) {
    // The request limits reject a long filter without parsing it.
    if (selection.filter.empty() ||
        selection.filter.size() > model::limit_on::filter_bytes.max)
      continue;
    if (auto syntax = model::parse_filter_syntax(selection.filter); !syntax)
      return "Filter for subset " + model::quoted(subset) +
             " is not a valid expression: " + syntax.failure().text;
  }
  for (auto& [subset, failover] : resolver.failover)
    if (auto fault = failover_fault(name, resolver, failover); !fault.empty())
      return "Bad Failover[" + model::quoted(subset) + "]" + fault;
  if (resolver.request_timeout < span{})
    return "Bad RequestTimeout '" + format_duration(resolver.request_timeout) +
           "', must be >= 0";
  return first_fault(
      {resolver.redirect ? redirect_fault(*resolver.redirect) : "",
       resolver.load_balancer
           ? prefixed("Bad LoadBalancer ",
                      balancer_fault(*resolver.load_balancer))
           : ""});
}

} // namespace praetor::http::entries
