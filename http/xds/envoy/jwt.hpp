#pragma once

// Field numbers of Envoy's JWT filter, and of the RBAC matchers for its
// results. The names are those of the .proto files in
// envoyproxy/data-plane-api.

namespace praetor::http::xds::envoy {

/// envoy.extensions.filters.http.jwt_authn.v3.JwtAuthentication
namespace jwt_authentication {
inline constexpr int providers = 1;
inline constexpr int rules = 2;
} // namespace jwt_authentication

/// envoy.extensions.filters.http.jwt_authn.v3.JwtProvider
namespace jwt_provider {
inline constexpr int issuer = 1;
inline constexpr int audiences = 2;
inline constexpr int remote_jwks = 3;
inline constexpr int local_jwks = 4;
inline constexpr int forward = 5;
inline constexpr int from_headers = 6;
inline constexpr int from_params = 7;
inline constexpr int forward_payload_header = 8;
inline constexpr int payload_in_metadata = 9;
inline constexpr int clock_skew_seconds = 10;
inline constexpr int pad_forward_payload_header = 11;
inline constexpr int jwt_cache_config = 12;
inline constexpr int from_cookies = 13;
} // namespace jwt_provider

/// envoy.extensions.filters.http.jwt_authn.v3.JwtHeader
namespace jwt_header {
inline constexpr int name = 1;
inline constexpr int value_prefix = 2;
} // namespace jwt_header

/// envoy.extensions.filters.http.jwt_authn.v3.JwtCacheConfig
namespace jwt_cache_config {
inline constexpr int jwt_cache_size = 1;
} // namespace jwt_cache_config

/// envoy.extensions.filters.http.jwt_authn.v3.RemoteJwks
namespace remote_jwks {
inline constexpr int http_uri = 1;
inline constexpr int cache_duration = 2;
inline constexpr int async_fetch = 3;
inline constexpr int retry_policy = 4;
} // namespace remote_jwks

/// envoy.extensions.filters.http.jwt_authn.v3.JwksAsyncFetch
namespace jwks_async_fetch {
inline constexpr int fast_listener = 1;
} // namespace jwks_async_fetch

/// envoy.extensions.filters.http.jwt_authn.v3.RequirementRule
namespace requirement_rule {
inline constexpr int match = 1;
inline constexpr int requires_ = 2;
} // namespace requirement_rule

/// envoy.extensions.filters.http.jwt_authn.v3.JwtRequirement
namespace jwt_requirement {
inline constexpr int provider_name = 1;
inline constexpr int requires_any = 3;
inline constexpr int requires_all = 4;
inline constexpr int allow_missing_or_failed = 5;
} // namespace jwt_requirement

/// envoy.extensions.filters.http.jwt_authn.v3.JwtRequirementOrList
namespace jwt_or_list {
inline constexpr int requirements = 1;
} // namespace jwt_or_list

/// envoy.extensions.filters.http.jwt_authn.v3.JwtRequirementAndList
namespace jwt_and_list {
inline constexpr int requirements = 1;
} // namespace jwt_and_list

/// envoy.config.rbac.v3.SourcedMetadata
namespace sourced_metadata {
inline constexpr int metadata_matcher = 1;
} // namespace sourced_metadata

/// envoy.type.matcher.v3.MetadataMatcher
namespace metadata_matcher {
inline constexpr int filter = 1;
inline constexpr int path = 2;
inline constexpr int value = 3;
} // namespace metadata_matcher

/// envoy.type.matcher.v3.MetadataMatcher.PathSegment
namespace path_segment {
inline constexpr int key = 1;
} // namespace path_segment

/// envoy.type.matcher.v3.ValueMatcher
namespace value_matcher {
inline constexpr int string_match = 3;
inline constexpr int present_match = 5;
} // namespace value_matcher

} // namespace praetor::http::xds::envoy
