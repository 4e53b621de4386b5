#include "dns/address.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>

namespace praetor::dns {

std::optional<ip_address> parse_address(std::string_view text) {
  auto address = parse_ip_address(text, leading_zeros::allowed);
  if (!address)
    return std::nullopt;
  return address->unmapped();
}

std::string format_hex(const ip_address& address) {
  return to_hex(address.view());
}

std::optional<ip_address> parse_reverse(std::string_view name) {
  constexpr std::string_view v4_zone = ".in-addr.arpa";
  constexpr std::string_view v6_zone = ".ip6.arpa";
  if (name.ends_with(v4_zone)) {
    name.remove_suffix(v4_zone.size());
    auto address = parse_ip_address(name, leading_zeros::allowed);
    if (!address || !address->is_v4())
      return std::nullopt;
    std::reverse(address->bytes.data(), address->bytes.data() + address->size);
    return address;
  }
  if (!name.ends_with(v6_zone))
    return std::nullopt;
  name.remove_suffix(v6_zone.size());
  if (name.size() != 63) // 32 digits and the dots between them
    return std::nullopt;
  ip_address address{.size = ip_address::v6_size};
  for (std::size_t i = 0; i < 32; ++i) {
    int digit = hex_value(name[2 * i]);
    if (digit < 0 || (i < 31 && name[2 * i + 1] != '.'))
      return std::nullopt;
    auto& byte = address.bytes[15 - i / 2];
    byte = static_cast<std::uint8_t>(byte | digit << (i % 2 == 0 ? 0 : 4));
  }
  return address.unmapped();
}

bool is_above_reverse(std::string_view name) {
  constexpr std::size_t v6_digits = 32;
  if (name == "arpa")
    return true;
  std::string longer(name);
  for (std::size_t added = 0; added < v6_digits; ++added)
    if (parse_reverse(longer.insert(0, "0.")))
      return true;
  return false;
}

} // namespace praetor::dns
