#include "http/auth/jwt_times.hpp"

#include <algorithm>
#include <cmath>

namespace praetor::http {
namespace {

constexpr span default_leeway = std::chrono::seconds(150);
constexpr span default_skew = std::chrono::minutes(1);
// What Consul allows for the nbf claim of a provider with OIDC discovery.
constexpr span provider_skew = std::chrono::minutes(5);

// Seconds since 1970 as nanoseconds; 0 when the claim is not there.
wall_ns time_claim(const boost::json::value& claims, const char* name) {
  constexpr double seconds_max = 9e9;
  const auto* found = claims.get_object().if_contains(name);
  if (found == nullptr || !found->is_number())
    return 0;
  auto seconds = found->to_number<double>();
  if (!(std::abs(seconds) <= seconds_max))
    return 0;
  return static_cast<wall_ns>(seconds) * 1'000'000'000;
}

// Sums of a claim and a configured leeway may exceed 64 bits.
using wide_ns = __int128_t;

wide_ns leeway(span given, span usual) {
  if (given == span{})
    return usual.count();
  return std::max(given, span{}).count();
}

std::string time_claim_fault(const std::string& problem, wide_ns distance,
                             wide_ns allowed) {
  auto seconds = [](wide_ns length) {
    return std::to_string(static_cast<std::int64_t>(length / 1'000'000'000));
  };
  return "error validating claims: square/go-jose/jwt: validation failed, " +
         problem + ": by " + seconds(distance) +
         "s on the server's clock, and the leeway is " + seconds(allowed) +
         "s (see ClockSkewLeeway)";
}

} // namespace

std::string jwt_time_fault(const jwt_settings& by,
                           const boost::json::value& claims, wall_ns now) {
  const wide_ns issued = time_claim(claims, "iat");
  const wide_ns begins = time_claim(claims, "nbf");
  wide_ns ends = time_claim(claims, "exp");
  if (issued == 0 && begins == 0 && ends == 0)
    return "no issue time, notbefore, or expiration time encoded in token";
  // With OIDC discovery, Consul ignores iat and derives no missing nbf.
  const bool is_lenient = by.source == key_source::provider && ends != 0 &&
                          by.skew_leeway == span{};
  auto early =
      leeway(by.skew_leeway, is_lenient ? provider_skew : default_skew);
  auto late = leeway(by.skew_leeway, default_skew);
  // An ID token has its times, so these settings have no claim to replace.
  if (by.is_for_sign_on) {
    early += leeway(by.not_before_leeway, {});
    late += leeway(by.expiration_leeway, {});
  }
  if (ends == 0)
    ends =
        std::max(issued, begins) + leeway(by.expiration_leeway, default_leeway);
  if (now + early < begins)
    return time_claim_fault("token not valid yet (nbf)", begins - now, early);
  if (now - late > ends)
    return time_claim_fault("token is expired (exp)", now - ends, late);
  if (!is_lenient && now + early < issued)
    return time_claim_fault(
        "token not valid yet, since it was issued in the future (iat)",
        issued - now, early);
  const auto derived = ends - leeway(by.not_before_leeway, default_leeway);
  if ((!is_lenient || by.not_before_leeway != span{}) && issued == 0 &&
      begins == 0 && now + early < derived)
    return time_claim_fault("token not valid yet (nbf), which without nbf and "
                            "iat is exp minus NotBeforeLeeway",
                            derived - now, early);
  return {};
}

} // namespace praetor::http
