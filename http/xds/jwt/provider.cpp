#include "http/xds/jwt/provider.hpp"

#include "http/json/base64.hpp"
#include "http/xds/callout.hpp"
#include "http/xds/envoy/cluster.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/extensions.hpp"
#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/jwt.hpp"
#include "http/xds/envoy/tls.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/read_json.hpp"
#include "protocol/base/ip_address.hpp"

namespace praetor::http::xds::jwt {

using protobuf::message;

namespace {

// Where Debian, Alpine and Envoy's container images have the public CAs.
constexpr const char* public_ca_file = "/etc/ssl/certs/ca-certificates.crt";
// A listener waits for its first key set, so the request must end.
constexpr std::uint64_t default_fetch_ms = 5000;

std::string decoded(const strict_json& base64) {
  auto bytes = decode_base64(base64.text());
  if (!bytes)
    base64.reject("must be base64");
  return bytes ? *bytes : "";
}

message trusted_ca(const model::jwks_certificates& certificates,
                   const strict_json& at) {
  if (certificates.ca_provider)
    at.field("CaCertificateProviderInstance")
        .reject("is not supported, because Envoy does not implement "
                "certificate providers; use TrustedCA");
  auto& ca = or_empty(certificates.trusted_ca);
  message source;
  source.string(envoy::data_source::filename, ca.filename)
      .string(envoy::data_source::environment_variable, ca.environment_variable)
      .string(envoy::data_source::inline_string, ca.inline_string)
      .string(envoy::data_source::inline_bytes,
              decoded(at.field("TrustedCA.InlineBytes", ca.inline_bytes)));
  if (source.bytes().empty())
    source.string(envoy::data_source::filename, public_ca_file);
  return source;
}

// A server that can supply keys can forge tokens, so it is always verified.
message key_server_tls(const message& ca, const std::string& host,
                       bool uses_sni) {
  auto ip = parse_ip_address(host);
  auto validation =
      message()
          .embed(envoy::certificate_validation_context::trusted_ca, ca)
          .embed(envoy::certificate_validation_context::
                     match_typed_subject_alt_names,
                 ip ? subject_named(envoy::san_type::ip_address,
                                    format_address(*ip))
                    : subject_named(envoy::san_type::dns, host));
  auto common = message().embed(envoy::common_tls_context::validation_context,
                                validation);
  return tls_socket(
      "UpstreamTlsContext",
      message()
          .embed(envoy::upstream_tls_context::common_tls_context, common)
          .string(envoy::upstream_tls_context::sni, uses_sni ? host : ""));
}

std::optional<callout_address> key_server_address(const std::string& uri) {
  bool has_tls = uri.starts_with("https://");
  if ((!has_tls && !uri.starts_with("http://")) || uri.find(' ') != uri.npos)
    return std::nullopt;
  auto rest = uri.substr(uri.find("//") + 2);
  auto host = rest.substr(0, rest.find_first_of("/?"));
  if (host.empty())
    return std::nullopt;
  return parse_callout_address(host, has_tls ? 443 : 80);
}

message key_server_cluster(const std::string& name,
                           const model::remote_jwks& remote,
                           const strict_json& at) {
  auto uri = at.field("URI", remote.uri).header_text();
  bool has_tls = uri.starts_with("https://");
  auto address = key_server_address(uri);
  if (!address) {
    at.field("URI").reject("must be an http:// or https:// URL with a host");
    return {};
  }
  auto& options = or_empty(remote.cluster);
  auto discovery =
      at.field("JWKSCluster.DiscoveryType", options.discovery_type);
  auto type = discovery.choice({"STRICT_DNS", "LOGICAL_DNS", "STATIC"});
  if (has_static_host_name(remote))
    type = "STRICT_DNS";
  auto cluster = callout_cluster(
      name, *address,
      type == "STATIC"        ? envoy::discovery_type::static_
      : type == "LOGICAL_DNS" ? envoy::discovery_type::logical_dns
                              : envoy::discovery_type::strict_dns,
      at.field("JWKSCluster.ConnectTimeout",
               options.connect_timeout.time.count())
          .milliseconds(usual_connect_ms));
  auto tls = at.field("JWKSCluster.TLSCertificates");
  if (has_tls)
    cluster.embed(
        envoy::cluster::transport_socket,
        key_server_tls(trusted_ca(or_empty(options.certificates), tls),
                       address->host, remote.use_sni));
  else if (options.certificates)
    tls.reject("requires an https:// URI");
  return cluster;
}

message remote_keys(const std::string& cluster,
                    const model::remote_jwks& remote, const strict_json& at) {
  auto timeout_ms =
      at.field("RequestTimeoutMs", remote.request_timeout_ms).number();
  auto uri = message()
                 .string(envoy::http_uri::uri, remote.uri)
                 .string(envoy::http_uri::cluster, cluster)
                 .duration_ms(envoy::http_uri::timeout,
                              timeout_ms > 0 ? timeout_ms : default_fetch_ms);
  message keys;
  keys.embed(envoy::remote_jwks::http_uri, uri)
      .embed(envoy::remote_jwks::async_fetch,
             message().boolean(envoy::jwks_async_fetch::fast_listener,
                               remote.fetch_asynchronously));
  if (auto cache_ms =
          at.field("CacheDuration", remote.cache_duration.time.count())
              .milliseconds())
    keys.duration_ms(envoy::remote_jwks::cache_duration, cache_ms);
  if (auto& policy = remote.retry_policy) {
    auto& [base, max] = or_empty(policy->back_off);
    auto back_off = at.field("RetryPolicy.RetryPolicyBackOff");
    keys.embed(
        envoy::remote_jwks::retry_policy,
        callout_retries(at.field("RetryPolicy.NumRetries", policy->num_retries),
                        back_off.field("BaseInterval", base.time.count()),
                        back_off.field("MaxInterval", max.time.count())));
  }
  return keys;
}

void add_local_keys(provider& translated, const model::local_jwks& local,
                    const strict_json& at) {
  message source;
  if (!local.filename.empty()) {
    source.string(envoy::data_source::filename, local.filename);
  } else {
    auto text = decoded(at.field("JWKS", local.jwks).required());
    auto key_set = parse_json(text);
    translated.lacks_keys =
        !key_set || elements_of(member_of(*key_set, "keys")).empty();
    source.string(envoy::data_source::inline_bytes, text);
  }
  translated.config.embed(envoy::jwt_provider::local_jwks, source);
}

void add_location(message& config, const model::jwt_location& location,
                  const strict_json& at) {
  if (auto& header = location.header)
    config
        .embed(envoy::jwt_provider::from_headers,
               message()
                   .string(envoy::jwt_header::name,
                           at.field("Header.Name", header->name)
                               .required()
                               .header_text())
                   .string(envoy::jwt_header::value_prefix,
                           at.field("Header.ValuePrefix", header->value_prefix)
                               .header_text()))
        .boolean(envoy::jwt_provider::forward, header->forward);
  config
      .string(envoy::jwt_provider::from_params,
              or_empty(location.query_param).name)
      .string(envoy::jwt_provider::from_cookies,
              or_empty(location.cookie).name);
}

} // namespace

bool has_static_host_name(const model::remote_jwks& remote) {
  auto address = key_server_address(remote.uri);
  return or_empty(remote.cluster).discovery_type == "STATIC" && address &&
         !parse_ip_address(address->host);
}

result<provider> read_provider(const std::string& name,
                               const model::jwt_provider& entry) {
  const strict_json at;
  provider translated;
  auto& config = translated.config;
  auto& forwarding = or_empty(entry.forwarding);
  config.string(envoy::jwt_provider::issuer, entry.issuer)
      .string(envoy::jwt_provider::payload_in_metadata, payload_key(name))
      .varint(envoy::jwt_provider::clock_skew_seconds,
              at.field("ClockSkewSeconds", entry.clock_skew_seconds).number())
      .string(envoy::jwt_provider::forward_payload_header,
              at.field("Forwarding.HeaderName", forwarding.header_name)
                  .header_text())
      .boolean(envoy::jwt_provider::pad_forward_payload_header,
               forwarding.pad_forward_payload_header);
  for (auto& audience : entry.audiences)
    config.explicit_string(envoy::jwt_provider::audiences, audience);
  for (std::size_t i = 0; i < entry.locations.size(); ++i)
    add_location(config, entry.locations[i], at.item("Locations", i));
  if (auto& cache = entry.cache_config)
    config.embed(
        envoy::jwt_provider::jwt_cache_config,
        message().varint(envoy::jwt_cache_config::jwt_cache_size,
                         at.field("CacheConfig.Size", cache->size).number()));
  if (auto& [local, remote] = or_empty(entry.key_set); remote) {
    auto in_remote = at.field("JSONWebKeySet.Remote");
    translated.cluster_name = "jwks_cluster_" + name;
    translated.cluster =
        key_server_cluster(translated.cluster_name, *remote, in_remote);
    config.embed(envoy::jwt_provider::remote_jwks,
                 remote_keys(translated.cluster_name, *remote, in_remote));
  } else {
    add_local_keys(translated, or_empty(local),
                   at.field("JSONWebKeySet.Local"));
  }
  if (auto ok = at.outcome(); !ok)
    return ok.failure();
  return translated;
}

} // namespace praetor::http::xds::jwt
