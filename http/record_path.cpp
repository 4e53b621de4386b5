#include "http/record_path.hpp"

#include "http/uri.hpp"

#include <algorithm>
#include <array>

namespace praetor::http {
namespace {

// Routes that pass the name on to a file system, a certificate or a script do
// not belong here.
constexpr std::array record_routes = {
    "/v1/acl/policy/name/",
    "/v1/agent/check/",
    "/v1/agent/force-leave/",
    "/v1/agent/health/service/",
    "/v1/agent/service/",
    "/v1/catalog/connect/",
    "/v1/catalog/gateway-services/",
    "/v1/catalog/node-services/",
    "/v1/catalog/node/",
    "/v1/catalog/service/",
    "/v1/config/",
    "/v1/coordinate/node/",
    "/v1/discovery-chain/",
    "/v1/health/",
    "/v1/internal/intention-upstreams/",
    "/v1/internal/mesh-peers/",
    "/v1/internal/ui/gateway-services-nodes/",
    "/v1/internal/ui/node/",
    "/v1/query/",
    "/v1/session/node/",
};

bool is_key_path(std::string_view path) {
  return path.starts_with("/v1/kv/") || path.starts_with("/v1/kv-restore/");
}

bool is_record_path(std::string_view path) {
  return std::ranges::any_of(record_routes, [&](const char* route) {
    return path.starts_with(route);
  });
}

} // namespace

std::string encode_name(std::string_view name) {
  std::string encoded;
  for (;;) {
    auto segment = name.substr(0, name.find('/'));
    encoded += segment == "."    ? "%2E"
               : segment == ".." ? "%2E%2E"
                                 : encode_path(segment);
    if (segment.size() == name.size())
      return encoded;
    encoded += segment.empty() ? "%2F" : "/";
    name.remove_prefix(segment.size() + 1);
  }
}

std::string encode_record_path(std::string_view path) {
  return path.starts_with('/') ? '/' + encode_name(path.substr(1))
                               : encode_name(path);
}

status check_addressable(std::string_view field, std::string_view name) {
  // Leaves space for the other headers in a request head of 1 MiB.
  constexpr std::size_t encoded_bytes_max = 1'000'000;
  if (encode_name(name).size() <= encoded_bytes_max)
    return {};
  return bad_input(std::string(field) + ": exceeds the limit of " +
                   std::to_string(encoded_bytes_max) +
                   " bytes when it is percent-encoded");
}

bool has_literal_name(const request& from) {
  // An application that escapes untrusted input must not create such keys
  // unknowingly (CVE-2025-11392).
  if (from.verb == method::put && from.path.starts_with("/v1/kv/") &&
      !from.has_query(literal_parameter))
    return false;
  return (is_key_path(from.path) || is_record_path(from.path)) &&
         is_clean_path(from.raw_path);
}

bool allows_unprintable(const request& from) {
  return is_key_path(from.path) ? from.has_query(literal_parameter)
                                : is_record_path(from.path);
}

} // namespace praetor::http
