#include "http/xds/callout.hpp"

#include "http/xds/envoy/cluster.hpp"
#include "http/xds/envoy/extensions.hpp"
#include "http/xds/parts.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/ip_address.hpp"

#include <charconv>

namespace praetor::http::xds {

using protobuf::message;

std::optional<callout_address> parse_callout_address(std::string_view text,
                                                     int default_port) {
  int port = default_port;
  if (auto colon = text.rfind(':');
      colon != text.npos && !text.ends_with(']')) {
    auto* end = text.data() + text.size();
    auto parsed = std::from_chars(text.data() + colon + 1, end, port);
    if (parsed.ptr != end || parsed.ec != std::errc())
      return {};
    text = text.substr(0, colon);
  }
  if (text.starts_with('[') && text.ends_with(']'))
    text = text.substr(1, text.size() - 2);
  constexpr std::size_t host_bytes_max = 253;
  if (port < 1 || port > UINT16_MAX || text.size() > host_bytes_max ||
      !(consists_of(text, "-._") || parse_ip_address(text)))
    return {};
  return callout_address{std::string(text.empty() ? "localhost" : text), port};
}

message callout_cluster(const std::string& name, const callout_address& address,
                        unsigned discovery_type, std::uint64_t connect_ms) {
  std::vector<instance> endpoints = {{address.host, address.port}};
  return message()
      .string(envoy::cluster::name, name)
      .explicit_varint(envoy::cluster::type, discovery_type)
      .varint(envoy::cluster::dns_lookup_family,
              envoy::dns_lookup_family::v4_preferred)
      .duration_ms(envoy::cluster::connect_timeout, connect_ms)
      .embed(envoy::cluster::load_assignment,
             load_assignment(name, {&endpoints}));
}

message callout_retries(const strict_json& count,
                        const strict_json& base_interval,
                        const strict_json& max_interval) {
  auto max_ms = max_interval.milliseconds();
  auto base_ms =
      base_interval.milliseconds(max_ms > 0 && max_ms < 1000 ? max_ms : 1000);
  auto intervals =
      message().duration_ms(envoy::backoff_strategy::base_interval, base_ms);
  if (max_ms >= base_ms)
    intervals.duration_ms(envoy::backoff_strategy::max_interval, max_ms);
  else if (max_ms > 0)
    max_interval.reject("must not be less than BaseInterval");
  return message()
      .embed(envoy::core_retry_policy::retry_back_off, intervals)
      .wrapper(envoy::core_retry_policy::num_retries, count.number());
}

} // namespace praetor::http::xds
