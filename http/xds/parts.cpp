#include "http/xds/parts.hpp"

#include "http/xds/envoy/cluster.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "protocol/base/append.hpp"
#include "protocol/base/ip_address.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The share of a priority's instances beyond which the next one gets nothing:
// only when all are down is the next one used.
constexpr std::uint64_t all_or_none = 100'000;

unsigned health_of(const instance& one) {
  if (!one.is_healthy)
    return envoy::health_status::unhealthy;
  return one.is_unproven ? envoy::health_status::degraded
                         : envoy::health_status::healthy;
}

// Clients of gRPC want each locality to have a weight.
std::string locality(const std::string& endpoints, unsigned priority) {
  std::string fields;
  append_all(
      fields,
      message()
          .embed(envoy::locality_lb_endpoints::locality, message())
          .bytes(),
      endpoints,
      message()
          .wrapper(envoy::locality_lb_endpoints::load_balancing_weight, 1)
          .varint(envoy::locality_lb_endpoints::priority, priority)
          .bytes());
  return fields;
}

} // namespace

std::string type_name(std::string_view rest) {
  return "type.googleapis.com/envoy.extensions." + std::string(rest);
}

message filter(const char* name, const char* type, const message& config) {
  // HTTP filters and access logs are built here too.
  static_assert(envoy::http_filter::name == envoy::filter::name);
  static_assert(envoy::http_filter::typed_config ==
                envoy::filter::typed_config);
  static_assert(envoy::access_log::name == envoy::filter::name);
  static_assert(envoy::access_log::typed_config == envoy::filter::typed_config);
  return message()
      .string(envoy::filter::name, name)
      .any(envoy::filter::typed_config, type_name(type), config);
}

message same_stream(const settings& proxy) {
  auto source = message()
                    .embed(envoy::config_source::ads, message())
                    .varint(envoy::config_source::resource_api_version,
                            envoy::api_version::v3);
  if (auto timeout = proxy.number("xds_fetch_timeout_ms"))
    source.duration_ms(envoy::config_source::initial_fetch_timeout, *timeout);
  return source;
}

std::string socket_path(const std::string& path) {
  return path.empty() || is_socket_path(path) ? path : "./" + path;
}

bool is_socket_path(std::string_view address) {
  return address.starts_with('/') || address.starts_with("./") ||
         address.starts_with('@'); // Linux's abstract namespace
}

std::optional<std::string> bindable_address(const std::string& address) {
  if (address == "localhost")
    return "127.0.0.1";
  auto without_zone = address.substr(0, address.find('%'));
  if (is_socket_path(address) || parse_ip_address(without_zone))
    return address;
  return {};
}

message address_of(const std::string& address, int port, unsigned socket_mode) {
  if (is_socket_path(address))
    return message().embed(envoy::address::pipe,
                           message()
                               .string(envoy::pipe::path, address)
                               .varint(envoy::pipe::mode, socket_mode));
  return message().embed(envoy::address::socket_address,
                         message()
                             .string(envoy::socket_address::address, address)
                             .explicit_varint(envoy::socket_address::port_value,
                                              static_cast<unsigned>(port)));
}

message endpoint_field(const instance& endpoint) {
  return message().embed(
      envoy::locality_lb_endpoints::lb_endpoints,
      message()
          .embed(envoy::lb_endpoint::endpoint,
                 message().embed(envoy::endpoint::address,
                                 address_of(endpoint.address, endpoint.port)))
          .varint(envoy::lb_endpoint::health_status, health_of(endpoint))
          .wrapper(envoy::lb_endpoint::load_balancing_weight, endpoint.weight));
}

message encoded_assignment(const std::string& cluster,
                           const std::vector<std::string>& priorities) {
  message out;
  out.string(envoy::cluster_load_assignment::cluster_name, cluster);
  for (unsigned i = 0; i < priorities.size(); ++i)
    out.string(envoy::cluster_load_assignment::endpoints,
               locality(priorities[i], i));
  if (priorities.size() > 1)
    out.embed(envoy::cluster_load_assignment::policy,
              message().wrapper(
                  envoy::load_assignment_policy::overprovisioning_factor,
                  all_or_none));
  return out;
}

message load_assignment(const std::string& cluster,
                        const std::vector<const std::vector<instance>*>& all) {
  std::vector<std::string> priorities(all.size());
  for (std::size_t i = 0; i < all.size(); ++i)
    for (const auto& endpoint : *all[i])
      priorities[i] += endpoint_field(endpoint).bytes();
  return encoded_assignment(cluster, priorities);
}

message ring_hash_fields(const model::ring_hash_config& ring) {
  constexpr std::uint64_t default_min =
      1024; // of Envoy, and of gRPC (gRFC A42)
  auto [min, max] = ring;
  max = max > 0 ? std::min(max, ring_size_max) : ring_size_max;
  min = std::min(min > 0 ? min : default_min, max);
  return message()
      .varint(envoy::cluster::lb_policy, envoy::lb_policy::ring_hash)
      .embed(envoy::cluster::ring_hash_lb_config,
             message()
                 .wrapper(envoy::ring_hash_lb_config::minimum_ring_size, min)
                 .wrapper(envoy::ring_hash_lb_config::maximum_ring_size, max));
}

std::string regex_escaped(std::string_view text) {
  constexpr std::string_view plain = "-_/:@";
  std::string out;
  for (char c : text) {
    bool is_word = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                   (c >= 'A' && c <= 'Z') || plain.find(c) != plain.npos ||
                   static_cast<unsigned char>(c) >= 0x80;
    if (!is_word)
      out += '\\';
    out += c;
  }
  return out;
}

message regex(const std::string& pattern) {
  return message().string(envoy::regex_matcher::regex, pattern);
}

message matcher(const text_pattern& of) {
  using form = text_pattern::form;
  message out;
  switch (of.how) {
  case form::any:
    out.embed(envoy::string_matcher::safe_regex, regex(".*"));
    break;
  case form::exact:
    out.explicit_string(envoy::string_matcher::exact, of.text);
    break;
  case form::prefix:
    out.explicit_string(envoy::string_matcher::prefix, of.text);
    break;
  case form::suffix:
    out.explicit_string(envoy::string_matcher::suffix, of.text);
    break;
  case form::contains:
    out.explicit_string(envoy::string_matcher::contains, of.text);
    break;
  case form::regex:
    // Envoy ignores the letter case of no regular expression.
    return out.embed(envoy::string_matcher::safe_regex,
                     regex((of.ignores_case ? "(?i)" : "") + of.text));
  }
  return out.boolean(envoy::string_matcher::ignore_case, of.ignores_case);
}

message header_matcher(const field_pattern& of) {
  message out;
  out.string(envoy::header_matcher::name, of.name);
  if (of.value.how == text_pattern::form::any)
    out.boolean(envoy::header_matcher::present_match, true);
  else
    out.embed(envoy::header_matcher::string_match, matcher(of.value));
  return out.boolean(envoy::header_matcher::invert_match, of.is_inverted);
}

message method_matcher(const std::vector<std::string>& methods) {
  std::string any;
  for (auto& one : methods)
    any += (any.empty() ? "" : "|") + regex_escaped(one);
  return header_matcher({":method", {text_pattern::form::regex, any}});
}

} // namespace praetor::http::xds
