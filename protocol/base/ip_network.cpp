#include "protocol/base/ip_network.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <charconv>

namespace praetor {
namespace {

// Converts "::ffff:10.0.0.0/104" to "10.0.0.0/8". A prefix that ends within the
// 96 bits before the IPv4 address describes an IPv6 network, as in Go.
ip_network unmapped_network(const ip_network& network) {
  auto address = network.address.unmapped();
  int removed_bits = network.address.bit_count() - address.bit_count();
  if (network.prefix_length < removed_bits)
    return network;
  return {address, network.prefix_length - removed_bits};
}

} // namespace

ip_address ip_network::netmask() const {
  PRAETOR_ASSERT(prefix_length >= 0);
  PRAETOR_ASSERT(prefix_length <= address.bit_count());
  ip_address mask{.size = address.size};
  for (std::size_t i = 0; i < mask.size; ++i) {
    int prefix_bits = std::clamp(prefix_length - 8 * static_cast<int>(i), 0, 8);
    mask.bytes[i] = static_cast<std::uint8_t>(0xFF << (8 - prefix_bits));
  }
  return mask;
}

ip_address ip_network::first_address() const {
  auto mask = netmask();
  auto first = address;
  for (std::size_t i = 0; i < first.size; ++i)
    first.bytes[i] &= mask.bytes[i];
  return first;
}

ip_address ip_network::last_address() const {
  auto mask = netmask();
  auto last = address;
  for (std::size_t i = 0; i < last.size; ++i)
    last.bytes[i] |= static_cast<std::uint8_t>(~mask.bytes[i]);
  return last;
}

bool ip_network::contains(const ip_address& candidate) const {
  return candidate.size == address.size &&
         ip_network{candidate, prefix_length}.first_address() ==
             first_address();
}

bool ip_network::contains(const ip_network& subnet) const {
  return subnet.prefix_length >= prefix_length && contains(subnet.address);
}

std::optional<ip_network> parse_cidr(std::string_view text) {
  auto slash = text.find('/');
  if (slash == text.npos)
    return std::nullopt;
  auto address = parse_ip_address(text.substr(0, slash));
  if (!address)
    return std::nullopt;
  std::uint8_t prefix_length = 0;
  const auto* end = text.data() + text.size();
  auto parsed = std::from_chars(text.data() + slash + 1, end, prefix_length);
  if (parsed.ec != std::errc{} || parsed.ptr != end ||
      prefix_length > address->bit_count())
    return std::nullopt;
  return ip_network{*address, prefix_length};
}

std::optional<ip_network> parse_cidr_or_address(std::string_view text) {
  if (auto address = parse_ip_address(text))
    return ip_network{*address, address->bit_count()};
  return parse_cidr(text);
}

std::string format_network(const ip_network& network) {
  auto text = format_address(network.address);
  if (network.prefix_length != network.address.bit_count())
    text.append("/").append(std::to_string(network.prefix_length));
  return text;
}

network_list::network_list(const std::vector<std::string>& cidrs) {
  for (const auto& cidr : cidrs)
    if (auto network = parse_cidr(cidr))
      networks_.push_back(unmapped_network(*network));
}

bool network_list::contains(std::string_view address) const {
  auto parsed = parse_ip_address(address);
  if (!parsed)
    return false;
  auto peer = parsed->unmapped();
  return std::ranges::any_of(networks_, [&](const ip_network& network) {
    return network.contains(peer);
  });
}

bool is_loopback_address(std::string_view address) {
  return network_list(std::vector<std::string>{"127.0.0.0/8", "::1/128"})
      .contains(address);
}

} // namespace praetor
