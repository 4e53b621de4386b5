// The rules for `service-router`, `service-splitter` and `service-resolver`.

#include "http/records/entries/rules.hpp"
#include "http/scope.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/filter/filter_grammar.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/request_limits.hpp"

namespace praetor::http::entries {
namespace {

std::string scope_fault(const std::string& field, const std::string& name) {
  return is_default_scope(name)
             ? ""
             : "Setting " + field + " requires Consul Enterprise";
}

std::string route_fault(const model::service_route& route) {
  if (auto http = route.match.value_or(model::route_match{}).http)
    for (auto& method : http->methods)
      if (!is_http_method(method))
        return "Methods contains an invalid method " + model::quoted(method);
  if (!route.destination)
    return {};
  auto& destination = *route.destination;
  for (auto& condition : destination.retry_on)
    if (!is_one_of(condition,
                   {"5xx", "cancelled", "connect-failure", "deadline-exceeded",
                    "envoy-ratelimited", "gateway-error", "internal",
                    "refused-stream", "reset", "resource-exhausted",
                    "retriable-4xx", "unavailable"}))
      return "contains an invalid retry condition: " + model::quoted(condition);
  return scope_fault("Partition", destination.partition);
}

std::string split_fault(const model::service_split& split) {
  return split.weight.hundredths < 0
             ? "Weight must not be negative"
             : scope_fault("Partition", split.partition);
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
  return prefixed("Redirect: ", scope_fault("Namespace", redirect.name_space));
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
    return scope_fault("Namespace", target.name_space);
  };
  return first_fault(
      {prefixed(": ", scope_fault("Namespace", failover.name_space)),
       item_fault(failover.targets, ".Targets", ": ", target_fault)});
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
  return item_fault(balancer.hash_policies, "HashPolicy", ": ",
                    hash_policy_fault);
}

std::string resolver_fault(const std::string& name,
                           const model::service_resolver& resolver) {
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

} // namespace

std::string routing_fault(const model::config_entry& entry) {
  if (auto* router = std::get_if<model::service_router>(&entry.body))
    return item_fault(items(router->routes), "Route", " ", route_fault);
  if (auto* splitter = std::get_if<model::service_splitter>(&entry.body))
    return item_fault(splitter->splits, "Splits", ": ", split_fault);
  auto* resolver = std::get_if<model::service_resolver>(&entry.body);
  return resolver ? resolver_fault(entry.name, *resolver) : "";
}

} // namespace praetor::http::entries
