#include "actors/serving/rate_limiter.hpp"

#include "actors/base/log_line.hpp"
#include "http/replies.hpp"
#include "http/routes/router.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>
#include <cmath>

namespace praetor::actors {
namespace {

std::optional<fair_rate> bucket_for_rate(double rate) {
  constexpr double burst_seconds = 10; // as Consul
  constexpr double burst_max = 1e9;
  if (rate < 0)
    return std::nullopt;
  auto burst = std::min(std::ceil(rate * burst_seconds), burst_max);
  return fair_rate(rate, static_cast<int>(burst));
}

} // namespace

bool is_exempt_from_limits(const http::request& request,
                           const http::routed& routed) {
  return !routed.placement.needs_server() ||
         routed.placement.node == http::runs_on::transfer_owner ||
         request.policy().has(http::trait::unlimited);
}

void server_rate_limiter::configure(const server_rate_settings& settings) {
  const std::lock_guard guard(mutex_);
  if (settings == settings_)
    return;
  settings_ = settings;
  reads_ = bucket_for_rate(settings.read_rate);
  writes_ = bucket_for_rate(settings.write_rate);
  is_enabled_ = settings.mode != "disabled";
}

server_rate_limiter::verdict
server_rate_limiter::count(rate_class kind, client_id client, instant now) {
  const std::lock_guard guard(mutex_);
  latest_ = std::max(latest_, now);
  auto& bucket = kind == rate_class::write ? writes_ : reads_;
  if (!bucket || bucket->take(client, latest_))
    return verdict::within_limit;
  return settings_.mode == "enforcing" ? verdict::rejected : verdict::tolerated;
}

http::rendered_ptr apply_rate_limit(const serving_parts& with, rate_class kind,
                                    client_id client) {
  using enum server_rate_limiter::verdict;
  if (!with.rate_limiter || !with.rate_limiter->is_enabled())
    return nullptr;
  auto verdict = with.rate_limiter->count(kind, client, with.time->now());
  if (verdict == within_limit)
    return nullptr;
  const bool is_write = kind == rate_class::write;
  with.measured->count("rpc.rate_limit.exceeded", with.time->now());
  log::debug("agent.server: RPC exceeded allowed rate limit: "
             "limit_type=global/{} limit_enforced={}",
             is_write ? "write" : "read",
             verdict == rejected ? "true" : "false");
  if (verdict == tolerated)
    return nullptr;
  if (is_write && with.readers->source().raft.is_leader())
    return http::error_reply(503, leader_rate_limited().text);
  return http::error_reply(429, server_rate_limited().text);
}

http::rendered_ptr apply_rate_limit(const serving_parts& with,
                                    const http::request& request,
                                    const http::routed& routed,
                                    client_id client) {
  if (!with.rate_limiter || !with.rate_limiter->is_enabled() ||
      is_exempt_from_limits(request, routed))
    return nullptr;
  const bool is_write =
      !request.policy().is_read(request.method_text) &&
      !std::holds_alternative<http::transaction_read>(routed.what);
  return apply_rate_limit(with, is_write ? rate_class::write : rate_class::read,
                          client);
}

} // namespace praetor::actors
