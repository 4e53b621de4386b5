// The rules for `jwt-provider`.

#include "http/json/base64.hpp"
#include "http/records/entries/rules.hpp"
#include "http/uri.hpp"
#include "http/xds/jwt/provider.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::http::entries {
namespace {

std::string certificates_fault(const model::jwks_certificates& certificates) {
  if (certificates.ca_provider.has_value() ==
      certificates.trusted_ca.has_value())
    return "must specify exactly one of: CaCertificateProviderInstance or "
           "TrustedCA for JWKS' TLSCertificates";
  if (!certificates.trusted_ca)
    return {};
  auto& [file, variable, text, bytes] = *certificates.trusted_ca;
  if (!file.empty() + !variable.empty() + !text.empty() + !bytes.empty() != 1)
    return "must specify exactly one of: Filename, EnvironmentVariable, "
           "InlineString or InlineBytes for JWKS' TrustedCA";
  return decode_base64(bytes) ? "" : "InlineBytes must be base64";
}

std::string remote_keys_fault(const model::remote_jwks& remote) {
  if (remote.uri.empty())
    return "Remote JWKS URI is required";
  if (!split_target(remote.uri))
    return "Remote JWKS URI is invalid: " + model::quoted(remote.uri);
  if (auto back_off =
          remote.retry_policy.value_or(model::jwks_retry_policy{}).back_off) {
    auto [base, max] = *back_off;
    if (max.time != span{} && base.time > max.time)
      return "retry policy backoff's MaxInterval should be greater or equal to "
             "BaseInterval";
  }
  auto cluster = remote.cluster.value_or(model::jwks_cluster{});
  if (!is_one_of(
          cluster.discovery_type,
          {"", "EDS", "LOGICAL_DNS", "ORIGINAL_DST", "STATIC", "STRICT_DNS"}))
    return "unsupported jwks cluster discovery type: " +
           model::quoted(cluster.discovery_type);
  return cluster.certificates ? certificates_fault(*cluster.certificates) : "";
}

std::string key_set_fault(const model::jwks_source& keys) {
  if (keys.remote && !keys.local)
    return remote_keys_fault(*keys.remote);
  if (keys.remote || !keys.local)
    return "must specify exactly one of Local or Remote JSON Web key set";
  if (keys.local->filename.empty() == keys.local->jwks.empty())
    return "must specify exactly one of String or filename for local keyset";
  return decode_base64(keys.local->jwks)
             ? ""
             : "JWKS must be valid base64 encoded string";
}

std::string location_fault(const model::jwt_location& location) {
  if (location.header.has_value() + location.query_param.has_value() +
          location.cookie.has_value() !=
      1)
    return "must set exactly one of: JWT location header, query param or "
           "cookie";
  if (location.header && location.header->name.empty())
    return "JWT location header name must be specified";
  if (location.cookie && location.cookie->name.empty())
    return "JWT location cookie name must be specified";
  if (location.query_param && location.query_param->name.empty())
    return "JWT location query param name must be specified";
  return {};
}

} // namespace

std::string error_in(const model::jwt_provider& provider) {
  if (!provider.key_set)
    return "JSONWebKeySet is required";
  if (auto fault = key_set_fault(*provider.key_set); !fault.empty())
    return fault;
  for (auto& location : provider.locations)
    if (auto fault = location_fault(location); !fault.empty())
      return model::joined_faults({fault});
  if (provider.forwarding && provider.forwarding->header_name.empty())
    return "Header name required for forwarding config";
  return failure_text(xds::jwt::read_provider({}, provider));
}

std::string warning_in(const model::jwt_provider& provider) {
  if (!xds::jwt::has_static_host_name(
          or_empty(or_empty(provider.key_set).remote)))
    return {};
  return "JSONWebKeySet.Remote.JWKSCluster.DiscoveryType: STATIC requires an "
         "IP address in URI, so proxies use STRICT_DNS";
}

} // namespace praetor::http::entries
