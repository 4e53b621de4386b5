// The rules for routes and defaults that a write cannot get past with a
// warning. A violation would reveal a secret, send traffic to the service of
// another tenant, or skip a filter.

#include "http/records/entries/rules.hpp"
#include "http/scope.hpp"
#include "http/xds/format_string.hpp"
#include "protocol/model/filter/filter_text.hpp"

namespace praetor::http::entries {
namespace {

std::string scope_fault(const std::string& field, const std::string& name) {
  return is_default_scope(name)
             ? ""
             : "Setting " + field + " requires Consul Enterprise";
}

std::string
extensions_fault(const std::vector<model::envoy_extension>& extensions) {
  return item_fault(
      extensions, "invalid EnvoyExtensions", ": ",
      [](auto& extension) -> std::string {
        if (extension.name.empty())
          return "Name is required";
        if (is_one_of(extension.name,
                      {"builtin/aws/lambda", "builtin/ext-authz", "builtin/lua",
                       "builtin/otel-access-logging",
                       "builtin/property-override", "builtin/wasm"}))
          return {};
        return "name " + model::quoted(extension.name) +
               " is not a built-in extension";
      });
}

std::string secret_fault(const std::optional<model::string_map>& headers,
                         bool runs_in_callers) {
  if (headers)
    for (const auto& [name, value] : *headers)
      if (auto fault = first_fault(
              {xds::environment_fault(value),
               runs_in_callers ? xds::caller_state_fault(value) : ""});
          !fault.empty())
        return prefixed("header " + model::quoted(name) + ": ", fault);
  return {};
}

template <class Changes>
std::string changes_fault(const Changes& changes, bool runs_in_callers) {
  return first_fault({secret_fault(changes.add, runs_in_callers),
                      secret_fault(changes.set, runs_in_callers)});
}

template <class Owner>
std::string modifiers_fault(const Owner& owner, bool runs_in_callers) {
  auto fault = [&](auto& changes) {
    return changes ? changes_fault(*changes, runs_in_callers) : "";
  };
  return first_fault(
      {prefixed("RequestHeaders: ", fault(owner.request_headers)),
       prefixed("ResponseHeaders: ", fault(owner.response_headers))});
}

// `target` is the destination of a route, or a split.
template <class Target>
std::string unsafe_target_fault(const Target& target) {
  return first_fault({scope_fault("Namespace", target.name_space),
                      scope_fault("Partition", target.partition),
                      modifiers_fault(target, true)});
}

// `owner` is a rule of an http-route, or one of its services.
template <class Owner>
std::string unsafe_filters_fault(const Owner& owner) {
  auto fault = [](auto& filter) { return changes_fault(filter, false); };
  return first_fault(
      {item_fault(items(owner.filters.headers), "Filters.Headers", ", ", fault),
       item_fault(items(owner.response_filters.headers),
                  "ResponseFilters.Headers", ", ", fault)});
}

struct security_rules {
  std::string operator()(const model::service_defaults& defaults) const {
    return extensions_fault(defaults.extensions);
  }
  std::string operator()(const model::proxy_defaults& defaults) const {
    return extensions_fault(defaults.extensions);
  }
  std::string operator()(const model::service_router& router) const {
    return item_fault(items(router.routes), "Route", " ", [](auto& route) {
      return route.destination ? unsafe_target_fault(*route.destination) : "";
    });
  }
  std::string operator()(const model::service_splitter& splitter) const {
    return item_fault(splitter.splits, "Splits", ": ",
                      unsafe_target_fault<model::service_split>);
  }
  std::string operator()(const model::service_resolver& resolver) const {
    auto scope = [](auto& target) {
      return scope_fault("Namespace", target.name_space);
    };
    for (const auto& [subset, failover] : resolver.failover)
      if (auto fault = first_fault(
              {prefixed(": ", scope(failover)),
               item_fault(failover.targets, ".Targets", ": ", scope)});
          !fault.empty())
        return prefixed("Bad Failover[" + model::quoted(subset) + "]", fault);
    return resolver.redirect ? prefixed("Redirect: ", scope(*resolver.redirect))
                             : "";
  }
  std::string operator()(const model::ingress_gateway& gateway) const {
    auto fault = [](auto& service) { return modifiers_fault(service, false); };
    return item_fault(
        items(gateway.listeners), "Listeners", ".", [&](auto& listener) {
          return item_fault(items(listener.services), "Services", ".", fault);
        });
  }
  std::string operator()(const model::http_route& route) const {
    return item_fault(items(route.rules), "Rule", ", ", [](auto& rule) {
      return first_fault(
          {unsafe_filters_fault(rule),
           item_fault(items(rule.services), "Service", ", ",
                      unsafe_filters_fault<model::http_route_service>)});
    });
  }
  template <class Other>
  std::string operator()(const Other&) const {
    return {};
  }
};

} // namespace

std::string security_fault(const model::config_entry& entry) {
  return std::visit(security_rules{}, entry.body);
}

} // namespace praetor::http::entries
