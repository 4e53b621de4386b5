#pragma once

// The fields of jwt_provider.hpp, with Consul's names and order.

#include "protocol/model/mesh/entries/common_fields.hpp"
#include "protocol/model/mesh/entries/jwt_provider.hpp"

namespace praetor::model {

template <class V, is_a<local_jwks> T>
void describe(V& v, T& x) {
  auto& [jwks, filename] = x;
  v.field("JWKS", jwks, blank::left_out);
  v.field("Filename", filename, blank::left_out);
}

template <class V, is_a<jwks_back_off> T>
void describe(V& v, T& x) {
  auto& [base_interval, max_interval] = x;
  v.field("BaseInterval", base_interval, blank::left_out);
  v.field("MaxInterval", max_interval, blank::left_out);
}

template <class V, is_a<jwks_retry_policy> T>
void describe(V& v, T& x) {
  auto& [num_retries, back_off] = x;
  v.field("NumRetries", num_retries, blank::left_out);
  v.field("RetryPolicyBackOff", back_off, blank::left_out);
}

template <class V, is_a<jwks_ca_provider> T>
void describe(V& v, T& x) {
  auto& [instance_name, certificate_name] = x;
  v.field("InstanceName", instance_name, blank::left_out);
  v.field("CertificateName", certificate_name, blank::left_out);
}

template <class V, is_a<jwks_trusted_ca> T>
void describe(V& v, T& x) {
  auto& [filename, environment_variable, inline_string, inline_bytes] = x;
  v.field("Filename", filename, blank::left_out);
  v.field("EnvironmentVariable", environment_variable, blank::left_out);
  v.field("InlineString", inline_string, blank::left_out);
  v.field("InlineBytes", inline_bytes, blank::left_out);
}

template <class V, is_a<jwks_certificates> T>
void describe(V& v, T& x) {
  auto& [ca_provider, trusted_ca] = x;
  v.field("CaCertificateProviderInstance", ca_provider, blank::left_out);
  v.field("TrustedCA", trusted_ca, blank::left_out);
}

template <class V, is_a<jwks_cluster> T>
void describe(V& v, T& x) {
  auto& [discovery_type, certificates, connect_timeout] = x;
  v.field("DiscoveryType", discovery_type, blank::left_out);
  v.field("TLSCertificates", certificates, blank::left_out);
  v.field("ConnectTimeout", connect_timeout, blank::left_out);
}

template <class V, is_a<remote_jwks> T>
void describe(V& v, T& x) {
  auto& [uri, request_timeout_ms, cache_duration, fetch_asynchronously, use_sni,
         retry_policy, cluster] = x;
  v.field("URI", uri, blank::left_out);
  v.field("RequestTimeoutMs", request_timeout_ms, blank::left_out);
  v.field("CacheDuration", cache_duration, blank::left_out);
  v.field("FetchAsynchronously", fetch_asynchronously, blank::left_out);
  v.field("UseSNI", use_sni, blank::left_out);
  v.field("RetryPolicy", retry_policy, blank::left_out);
  v.field("JWKSCluster", cluster, blank::left_out);
}

template <class V, is_a<jwks_source> T>
void describe(V& v, T& x) {
  auto& [local, remote] = x;
  v.field("Local", local, blank::left_out);
  v.field("Remote", remote, blank::left_out);
}

template <class V, is_a<jwt_header_location> T>
void describe(V& v, T& x) {
  auto& [name, value_prefix, forward] = x;
  v.field("Name", name, blank::left_out);
  v.field("ValuePrefix", value_prefix, blank::left_out);
  v.field("Forward", forward, blank::left_out);
}

template <class V, is_a<jwt_named_location> T>
void describe(V& v, T& x) {
  auto& [name] = x;
  v.field("Name", name, blank::left_out);
}

template <class V, is_a<jwt_location> T>
void describe(V& v, T& x) {
  auto& [header, query_param, cookie] = x;
  v.field("Header", header, blank::left_out);
  v.field("QueryParam", query_param, blank::left_out);
  v.field("Cookie", cookie, blank::left_out);
}

template <class V, is_a<jwt_forwarding> T>
void describe(V& v, T& x) {
  auto& [header_name, pad_forward_payload_header] = x;
  v.field("HeaderName", header_name, blank::left_out);
  v.field("PadForwardPayloadHeader", pad_forward_payload_header, blank::shown);
}

template <class V, is_a<jwt_cache_config> T>
void describe(V& v, T& x) {
  auto& [size] = x;
  v.field("Size", size, blank::left_out);
}

template <class V, is_a<jwt_provider> T>
void describe(V& v, T& x) {
  auto& [key_set, issuer, audiences, locations, forwarding, clock_skew_seconds,
         cache_config] = x;
  v.field("JSONWebKeySet", key_set, blank::left_out);
  v.field("Issuer", issuer, blank::left_out);
  v.field("Audiences", audiences, blank::left_out);
  v.field("Locations", locations, blank::left_out);
  v.field("Forwarding", forwarding, blank::left_out);
  v.field("ClockSkewSeconds", clock_skew_seconds, blank::left_out);
  v.field("CacheConfig", cache_config, blank::left_out);
}

} // namespace praetor::model
