#include "protocol/model/metadata.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/model/request_limits.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr std::size_t pairs_max = limit_on::meta_pairs.max;
constexpr std::size_t key_bytes_max = limit_on::meta_key_bytes.max;
constexpr std::size_t value_bytes_max = limit_on::meta_value_bytes.max;

/// The weight of an SRV record has 16 bits (RFC 2782).
constexpr int weight_max = 65535;

std::string too_long(const char* what, std::size_t limit) {
  return std::string(what) + " is too long (limit: " + std::to_string(limit) +
         " characters)";
}

bool is_in_key(char c) {
  return is_letter(c) || is_digit(c) || c == '-' || c == '_';
}

std::string pair_fault(const std::string& key, const std::string& value,
                       std::string_view allowed) {
  if (key.empty())
    return "Key cannot be blank";
  if (!std::all_of(key.begin(), key.end(), is_in_key))
    return "Key contains invalid characters";
  if (key.size() > key_bytes_max)
    return too_long("Key", key_bytes_max);
  if (key.starts_with(reserved_prefix) && key != allowed &&
      allowed != reserved_prefix)
    return "Key prefix '" + std::string(reserved_prefix) +
           "' is reserved for internal use";
  if (value.size() > value_bytes_max)
    return too_long("Value", value_bytes_max);
  return {};
}

} // namespace

std::string metadata_fault(const string_map& pairs, std::string_view allowed) {
  if (pairs.size() > pairs_max)
    return "Node metadata cannot contain more than " +
           std::to_string(pairs_max) + " key/value pairs";
  for (auto& [key, value] : pairs)
    if (auto why = pair_fault(key, value, allowed); !why.empty())
      return "Couldn't load metadata pair ('" + key + "', '" + value +
             "'): " + why;
  return {};
}

std::string metadata_fault(const service& what) {
  if (!what.meta)
    return {};
  return metadata_fault(
      *what.meta, what.kind == "mesh-gateway" ? "consul-wan-federation" : "");
}

std::string weights_fault(const service_weights& weights) {
  if (weights.passing < 1)
    return "Passing must be greater than 0";
  if (weights.warning < 0)
    return "Warning must be greater or equal than 0";
  if (weights.passing > weight_max || weights.warning > weight_max)
    return "DNS Weight must be between 0 and " + std::to_string(weight_max);
  return {};
}

} // namespace praetor::model
