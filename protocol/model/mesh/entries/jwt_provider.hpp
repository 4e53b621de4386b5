#pragma once

// The `jwt-provider` config entry: an issuer of JSON Web Tokens and its keys.

#include "protocol/model/mesh/entries/common.hpp"

namespace praetor::model {

/// The key set in base64, or the file that contains it.
struct local_jwks {
  std::string jwks;
  std::string filename;
  bool operator==(const local_jwks&) const = default;
};

struct jwks_back_off {
  counted_span base_interval;
  counted_span max_interval;
  bool operator==(const jwks_back_off&) const = default;
};

struct jwks_retry_policy {
  int num_retries = 0;
  std::optional<jwks_back_off> back_off;
  bool operator==(const jwks_retry_policy&) const = default;
};

struct jwks_ca_provider {
  std::string instance_name;
  std::string certificate_name;
  bool operator==(const jwks_ca_provider&) const = default;
};

struct jwks_trusted_ca {
  std::string filename;
  std::string environment_variable;
  std::string inline_string;
  std::string inline_bytes;
  bool operator==(const jwks_trusted_ca&) const = default;
};

struct jwks_certificates {
  std::optional<jwks_ca_provider> ca_provider;
  std::optional<jwks_trusted_ca> trusted_ca;
  bool operator==(const jwks_certificates&) const = default;
};

struct jwks_cluster {
  std::string discovery_type;
  std::optional<jwks_certificates> certificates;
  counted_span connect_timeout;
  bool operator==(const jwks_cluster&) const = default;
};

struct remote_jwks {
  std::string uri;
  int request_timeout_ms = 0;
  counted_span cache_duration;
  bool fetch_asynchronously = false;
  bool use_sni = false;
  std::optional<jwks_retry_policy> retry_policy;
  std::optional<jwks_cluster> cluster;
  bool operator==(const remote_jwks&) const = default;
};

struct jwks_source {
  std::optional<local_jwks> local;
  std::optional<remote_jwks> remote;
  bool operator==(const jwks_source&) const = default;
};

struct jwt_header_location {
  std::string name;
  std::string value_prefix;
  bool forward = false;
  bool operator==(const jwt_header_location&) const = default;
};

struct jwt_named_location {
  std::string name;
  bool operator==(const jwt_named_location&) const = default;
};

/// Where a request carries its token. Exactly one field is set.
struct jwt_location {
  std::optional<jwt_header_location> header;
  std::optional<jwt_named_location> query_param;
  std::optional<jwt_named_location> cookie;
  bool operator==(const jwt_location&) const = default;
};

struct jwt_forwarding {
  std::string header_name;
  bool pad_forward_payload_header = false;
  bool operator==(const jwt_forwarding&) const = default;
};

struct jwt_cache_config {
  int size = 0;
  bool operator==(const jwt_cache_config&) const = default;
};

struct jwt_provider {
  std::optional<jwks_source> key_set;
  std::string issuer;
  std::vector<std::string> audiences;
  std::vector<jwt_location> locations;
  std::optional<jwt_forwarding> forwarding;
  int clock_skew_seconds = 0;
  std::optional<jwt_cache_config> cache_config;
  bool operator==(const jwt_provider&) const = default;
};

} // namespace praetor::model
