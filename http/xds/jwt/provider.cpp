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

message trusted_ca(const strict_json& certificates) {
  if (auto plugin = certificates["CaCertificateProviderInstance"];
      plugin.is_set())
    plugin.reject("is not supported, because Envoy does not implement "
                  "certificate providers; use TrustedCA");
  auto ca = certificates["TrustedCA"];
  message source;
  source.string(envoy::data_source::filename, ca["Filename"].text())
      .string(envoy::data_source::environment_variable,
              ca["EnvironmentVariable"].text())
      .string(envoy::data_source::inline_string, ca["InlineString"].text())
      .string(envoy::data_source::inline_bytes, decoded(ca["InlineBytes"]));
  if (source.bytes().empty())
    source.string(envoy::data_source::filename, public_ca_file);
  return source;
}

// A server that can supply keys can forge tokens, so it is always verified.
message key_server_tls(const strict_json& remote, const std::string& host) {
  auto ip = parse_ip_address(host);
  auto validation =
      message()
          .embed(envoy::certificate_validation_context::trusted_ca,
                 trusted_ca(remote["JWKSCluster"]["TLSCertificates"]))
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
          .string(envoy::upstream_tls_context::sni,
                  remote["UseSNI"].flag() ? host : ""));
}

message key_server_cluster(const std::string& name, const strict_json& remote) {
  auto uri = remote["URI"].header_text();
  bool has_tls = uri.starts_with("https://");
  std::optional<callout_address> address;
  if ((has_tls || uri.starts_with("http://")) && uri.find(' ') == uri.npos) {
    auto rest = uri.substr(uri.find("//") + 2);
    if (auto host = rest.substr(0, rest.find_first_of("/?")); !host.empty())
      address = parse_callout_address(host, has_tls ? 443 : 80);
  }
  if (!address) {
    remote["URI"].reject("must be an http:// or https:// URL with a host");
    return {};
  }
  auto options = remote["JWKSCluster"];
  auto type =
      options["DiscoveryType"].choice({"STRICT_DNS", "LOGICAL_DNS", "STATIC"});
  if (type == "STATIC" && !parse_ip_address(address->host))
    options["DiscoveryType"].reject("STATIC requires an IP address in URI");
  auto cluster = callout_cluster(
      name, *address,
      type == "STATIC"        ? envoy::discovery_type::static_
      : type == "LOGICAL_DNS" ? envoy::discovery_type::logical_dns
                              : envoy::discovery_type::strict_dns,
      options["ConnectTimeout"].milliseconds(usual_connect_ms));
  if (has_tls)
    cluster.embed(envoy::cluster::transport_socket,
                  key_server_tls(remote, address->host));
  else if (options["TLSCertificates"].is_set())
    options["TLSCertificates"].reject("requires an https:// URI");
  return cluster;
}

message remote_keys(const std::string& cluster, const strict_json& remote) {
  auto timeout_ms = remote["RequestTimeoutMs"].number();
  auto uri = message()
                 .string(envoy::http_uri::uri, remote["URI"].text())
                 .string(envoy::http_uri::cluster, cluster)
                 .duration_ms(envoy::http_uri::timeout,
                              timeout_ms > 0 ? timeout_ms : default_fetch_ms);
  message keys;
  keys.embed(envoy::remote_jwks::http_uri, uri)
      .embed(envoy::remote_jwks::async_fetch,
             message().boolean(envoy::jwks_async_fetch::fast_listener,
                               remote["FetchAsynchronously"].flag()));
  if (auto cache_ms = remote["CacheDuration"].milliseconds())
    keys.duration_ms(envoy::remote_jwks::cache_duration, cache_ms);
  if (auto policy = remote["RetryPolicy"]; policy.is_set())
    keys.embed(envoy::remote_jwks::retry_policy,
               callout_retries(policy, "RetryPolicyBackOff"));
  return keys;
}

void add_local_keys(provider& translated, const strict_json& local) {
  message source;
  if (local["Filename"].is_set()) {
    source.string(envoy::data_source::filename, local["Filename"].text());
  } else {
    auto text = decoded(local["JWKS"].required());
    auto key_set = parse_json(text);
    translated.lacks_keys =
        !key_set || elements_of(member_of(*key_set, "keys")).empty();
    source.string(envoy::data_source::inline_bytes, text);
  }
  translated.config.embed(envoy::jwt_provider::local_jwks, source);
}

void add_location(message& config, const strict_json& location) {
  if (auto header = location["Header"]; header.is_set())
    config
        .embed(envoy::jwt_provider::from_headers,
               message()
                   .string(envoy::jwt_header::name,
                           header["Name"].required().header_text())
                   .string(envoy::jwt_header::value_prefix,
                           header["ValuePrefix"].header_text()))
        .boolean(envoy::jwt_provider::forward, header["Forward"].flag());
  config
      .string(envoy::jwt_provider::from_params,
              location["QueryParam"]["Name"].text())
      .string(envoy::jwt_provider::from_cookies,
              location["Cookie"]["Name"].text());
}

} // namespace

result<provider> read_provider(const std::string& name,
                               const boost::json::value& entry) {
  strict_json fields(entry);
  provider translated;
  auto& config = translated.config;
  auto forwarding = fields["Forwarding"];
  config.string(envoy::jwt_provider::issuer, fields["Issuer"].text())
      .string(envoy::jwt_provider::payload_in_metadata, payload_key(name))
      .varint(envoy::jwt_provider::clock_skew_seconds,
              fields["ClockSkewSeconds"].number())
      .string(envoy::jwt_provider::forward_payload_header,
              forwarding["HeaderName"].header_text())
      .boolean(envoy::jwt_provider::pad_forward_payload_header,
               forwarding["PadForwardPayloadHeader"].flag());
  for (auto& audience : fields["Audiences"].list())
    config.explicit_string(envoy::jwt_provider::audiences, audience.text());
  for (auto& location : fields["Locations"].list())
    add_location(config, location);
  if (auto cache = fields["CacheConfig"]; cache.is_set())
    config.embed(envoy::jwt_provider::jwt_cache_config,
                 message().varint(envoy::jwt_cache_config::jwt_cache_size,
                                  cache["Size"].number()));
  if (auto remote = fields["JSONWebKeySet"]["Remote"]; remote.is_set()) {
    translated.cluster_name = "jwks_cluster_" + name;
    translated.cluster = key_server_cluster(translated.cluster_name, remote);
    config.embed(envoy::jwt_provider::remote_jwks,
                 remote_keys(translated.cluster_name, remote));
  } else {
    add_local_keys(translated, fields["JSONWebKeySet"]["Local"]);
  }
  if (auto ok = fields.outcome(); !ok)
    return ok.failure();
  return translated;
}

} // namespace praetor::http::xds::jwt
