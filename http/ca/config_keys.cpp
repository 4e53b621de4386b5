#include "http/ca/config_keys.hpp"

#include "http/json/format.hpp"
#include "http/json/lenient_read.hpp"
#include "http/pki/mesh_certificates.hpp"

#include <charconv>
#include <cmath>

namespace praetor::http::ca {
namespace {

boost::json::object ca_config_members(const std::string& config_json) {
  auto config = parse_json(config_json);
  return config && config->is_object() ? config->get_object()
                                       : boost::json::object();
}

// Terraform sends numbers as strings.
std::optional<double> csr_limit_of(const boost::json::value& value) {
  const auto text =
      value.is_string() ? std::string(value.get_string()) : compact(value);
  const auto* end = std::to_address(text.end());
  double limit = 0;
  auto parsed = std::from_chars(text.data(), end, limit);
  if (parsed.ec != std::errc() || parsed.ptr != end || !std::isfinite(limit) ||
      limit < 0)
    return std::nullopt;
  return limit;
}

} // namespace

std::optional<double> signing_rate(const std::string& config_json) {
  for (const auto& [key, value] : ca_config_members(config_json))
    if (is_weak_name(key, "CSRMaxPerSecond"))
      return csr_limit_of(value);
  return std::nullopt;
}

std::vector<std::string> config_warnings(const std::string& config_json) {
  std::vector<std::string> warnings;
  for (const auto& [key, value] : ca_config_members(config_json)) {
    auto name = authority_config_key(key);
    const char* reason = nullptr;
    if (name.empty() && !is_weak_name(key, "ClusterID"))
      reason = "the key is unknown";
    else if (name == "CSRMaxPerSecond" && !csr_limit_of(value))
      reason = "it must be a number of at least 0";
    else if (name == "CSRMaxConcurrent" && csr_limit_of(value) != 0)
      reason = "a server signs one leaf certificate at a time";
    if (reason != nullptr)
      warnings.push_back(
          "CA configuration: " + compact(boost::json::value(key)) +
          " has no effect: " + reason);
  }
  return warnings;
}

} // namespace praetor::http::ca
