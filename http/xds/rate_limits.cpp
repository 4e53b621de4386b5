#include "http/xds/rate_limits.hpp"

#include "http/xds/envoy/extensions.hpp"
#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/strict_json.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

constexpr const char* limiter_name = "envoy.filters.http.local_ratelimit";
constexpr const char* limiter_type =
    "filters.http.local_ratelimit.v3.LocalRateLimit";
// Envoy tries the routes in turn for each request.
constexpr std::size_t limited_routes_max = 256;

message idle_limiter() {
  return message().string(envoy::local_rate_limit::stat_prefix,
                          "local_ratelimit");
}

// The limiter's configuration for a route or a virtual host, as an Any.
template <class Limit>
message active_limiter(const Limit& limit, const strict_json& at) {
  auto rate = at.field("RequestsPerSecond", limit.requests_per_second).number();
  auto burst = at.field("RequestsMaxBurst", limit.requests_max_burst).number();
  if (rate == 0)
    at.field("RequestsPerSecond").reject("must be greater than 0");
  auto bucket =
      message()
          .varint(envoy::token_bucket::max_tokens, burst > 0 ? burst : rate)
          .wrapper(envoy::token_bucket::tokens_per_fill, rate)
          .duration_ms(envoy::token_bucket::fill_interval, 1000);
  auto always = message().embed(
      envoy::runtime_fractional_percent::default_value,
      message().varint(envoy::fractional_percent::numerator, 100));
  auto config = idle_limiter()
                    .embed(envoy::local_rate_limit::token_bucket, bucket)
                    .embed(envoy::local_rate_limit::filter_enabled, always)
                    .embed(envoy::local_rate_limit::filter_enforced, always);
  return protobuf::pack_any(type_name(limiter_type), config.bytes());
}

message limited_paths(const model::route_rate_limit& limit,
                      const strict_json& at) {
  auto exact = at.field("PathExact", limit.path_exact);
  auto prefix = at.field("PathPrefix", limit.path_prefix);
  auto expression = at.field("PathRegex", limit.path_regex);
  if (exact.is_set() + prefix.is_set() + expression.is_set() != 1)
    at.reject("exactly one of PathExact, PathPrefix or PathRegex must be set");
  if (expression.is_set())
    return message().embed(envoy::route_match::safe_regex,
                           regex(expression.pattern()));
  if (auto& path = exact.is_set() ? exact : prefix;
      !path.text().starts_with('/'))
    path.reject("must begin with '/'");
  return message()
      .string(envoy::route_match::path, exact.text())
      .string(envoy::route_match::prefix, prefix.text());
}

} // namespace

result<instance_limits>
read_instance_limits(const std::optional<model::service_rate_limits>& service,
                     const message& action) {
  instance_limits limits;
  if (!service)
    return limits;
  const std::string path = "RateLimits.InstanceLevel";
  auto at = strict_json().field(path);
  auto& level = service->instance_level;
  auto& routes = or_empty(level.routes);
  if (routes.size() > limited_routes_max)
    return bad_input(path + ".Routes: must have at most " +
                     std::to_string(limited_routes_max) + " items");
  for (std::size_t i = 0; i < routes.size(); ++i)
    limits.host.embed(
        envoy::virtual_host::routes,
        message()
            .embed(envoy::route::match,
                   limited_paths(routes[i], at.item("Routes", i)))
            .embed(envoy::route::route, action)
            .map_entry(envoy::route::typed_per_filter_config, limiter_name,
                       active_limiter(routes[i], at.item("Routes", i))));
  if (level.requests_per_second != 0 || level.requests_max_burst != 0)
    limits.host.map_entry(envoy::virtual_host::typed_per_filter_config,
                          limiter_name, active_limiter(level, at));
  if (auto ok = at.outcome(); !ok)
    return ok.failure();
  if (!limits.host.bytes().empty())
    limits.manager.embed(envoy::http_connection_manager::http_filters,
                         filter(limiter_name, limiter_type, idle_limiter()));
  return limits;
}

bool has_instance_limits(
    const std::optional<model::service_rate_limits>& service) {
  auto limits = read_instance_limits(service, {});
  return !limits || !limits->host.bytes().empty();
}

} // namespace praetor::http::xds
