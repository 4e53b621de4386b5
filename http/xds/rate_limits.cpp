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
message active_limiter(const strict_json& limit) {
  auto rate = limit["RequestsPerSecond"].number();
  auto burst = limit["RequestsMaxBurst"].number();
  if (rate == 0)
    limit["RequestsPerSecond"].reject("must be greater than 0");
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

message limited_paths(const strict_json& limit) {
  auto exact = limit["PathExact"];
  auto prefix = limit["PathPrefix"];
  auto expression = limit["PathRegex"];
  if (exact.is_set() + prefix.is_set() + expression.is_set() != 1)
    limit.reject(
        "exactly one of PathExact, PathPrefix or PathRegex must be set");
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

result<instance_limits> read_instance_limits(const settings& service,
                                             const message& action) {
  instance_limits limits;
  auto& field = service.value("RateLimits");
  if (field.is_null())
    return limits;
  auto level = strict_json(field, "RateLimits")["InstanceLevel"];
  auto routes = level["Routes"].list();
  if (routes.size() > limited_routes_max) {
    level["Routes"].reject("must have at most " +
                           std::to_string(limited_routes_max) + " items");
    routes.clear();
  }
  for (auto& limit : routes)
    limits.host.embed(envoy::virtual_host::routes,
                      message()
                          .embed(envoy::route::match, limited_paths(limit))
                          .embed(envoy::route::route, action)
                          .map_entry(envoy::route::typed_per_filter_config,
                                     limiter_name, active_limiter(limit)));
  if (level["RequestsPerSecond"].number() > 0 ||
      level["RequestsMaxBurst"].number() > 0)
    limits.host.map_entry(envoy::virtual_host::typed_per_filter_config,
                          limiter_name, active_limiter(level));
  if (auto ok = level.outcome(); !ok)
    return ok.failure();
  if (!limits.host.bytes().empty())
    limits.manager.embed(envoy::http_connection_manager::http_filters,
                         filter(limiter_name, limiter_type, idle_limiter()));
  return limits;
}

bool has_instance_limits(const settings& service) {
  auto limits = read_instance_limits(service, {});
  return !limits || !limits->host.bytes().empty();
}

} // namespace praetor::http::xds
