#include "actors/config/template_attributes.hpp"

#include <algorithm>
#include <charconv>
#include <functional>

namespace praetor::actors {
namespace {

// Templates print addresses as integers and do arithmetic on them.
__extension__ using uint128 = unsigned __int128;

uint128 to_integer(const ip_address& address) {
  uint128 value = 0;
  for (unsigned char byte : address.view())
    value = value << 8 | byte;
  return value;
}

/// Wraps around at the end of the address space.
ip_address add_offset(ip_address address, uint128 offset) {
  auto value = to_integer(address) + offset;
  for (auto i = address.size; i-- > 0; value >>= 8)
    address.bytes[i] = static_cast<std::uint8_t>(value);
  return address;
}

uint128 host_mask(const ip_network& network) {
  return to_integer(network.last_address()) -
         to_integer(network.first_address());
}

std::string digits_of(uint128 value, unsigned base, std::size_t length) {
  std::string text;
  for (; value > 0 || text.empty(); value /= base)
    text += "0123456789abcdef"[static_cast<unsigned>(value % base)];
  text.resize(std::max(text.size(), length), '0');
  return {text.rbegin(), text.rend()};
}

std::string octets(const ip_address& address) {
  std::string text;
  for (unsigned char octet : address.view())
    text += (text.empty() ? "" : " ") + std::to_string(octet);
  return text;
}

/// As Go names them, in its order.
std::string flags_of(const interface_address& one) {
  std::string text;
  for (auto& [bit, name] :
       {std::pair(unsigned{IFF_UP}, "up"),
        std::pair(unsigned{IFF_BROADCAST}, "broadcast"),
        std::pair(unsigned{IFF_LOOPBACK}, "loopback"),
        std::pair(unsigned{IFF_POINTOPOINT}, "pointtopoint"),
        std::pair(unsigned{IFF_MULTICAST}, "multicast")})
    if ((one.flags & bit) != 0)
      text += (text.empty() ? "" : "|") + std::string(name);
  return text.empty() ? "0" : text;
}

/// IPv4 reserves a network's first and last address, except in a /31 (RFC 3021)
/// or /32.
bool has_reserved_addresses(const ip_network& network) {
  return network.address.is_v4() && network.prefix_length < 31;
}

ip_address first_usable(const ip_network& network) {
  auto first = network.first_address();
  return has_reserved_addresses(network) ? add_offset(first, 1) : first;
}

ip_address last_usable(const ip_network& network) {
  auto last = network.last_address();
  return has_reserved_addresses(network) ? add_offset(last, -uint128{1}) : last;
}

std::string decimal(const template_address& source) {
  return digits_of(to_integer(source.at.address), 10, 1);
}

using getter = std::string (*)(const template_address&);
struct known_attribute {
  std::string_view name;
  getter get;
  int width = 0; // of the only kind that has it; 0: both
};

constexpr known_attribute attributes[] = {
    {"address", [](auto& x) { return format_address(x.at.address); }},
    {"host", [](auto& x) { return format_address(x.at.address); }},
    {"name", [](auto& x) { return x.from.interface; }},
    {"flags", [](auto& x) { return flags_of(x.from); }},
    {"string", [](auto& x) { return format_network(x.at); }},
    {"type",
     [](auto& x) {
       return std::string(x.at.address.is_v4() ? "IPv4" : "IPv6");
     }},
    {"port", [](auto&) { return std::string("0"); }},
    {"mask_bits", [](auto& x) { return std::to_string(x.at.prefix_length); }},
    {"netmask", [](auto& x) { return format_address(x.at.netmask()); }},
    {"network", [](auto& x) { return format_address(x.at.first_address()); }},
    {"first_usable",
     [](auto& x) { return format_address(first_usable(x.at)); }},
    {"last_usable", [](auto& x) { return format_address(last_usable(x.at)); }},
    {"octets", [](auto& x) { return octets(x.at.address); }},
    {"binary",
     [](auto& x) {
       return digits_of(to_integer(x.at.address), 2, 8 * x.at.address.size);
     }},
    {"hex",
     [](auto& x) {
       return digits_of(to_integer(x.at.address), 16, 2 * x.at.address.size);
     }},
    {"size", [](auto& x) { return digits_of(host_mask(x.at) + 1, 10, 1); }},
    {"broadcast", [](auto& x) { return format_address(x.at.last_address()); },
     32},
    {"uint32", decimal, 32},
    {"uint128", decimal, 128},
};

} // namespace

result<std::string> attribute(const std::string& name,
                              const template_address& one) {
  for (auto& each : attributes)
    if (each.name == name &&
        (each.width == 0 || each.width == one.at.address.bit_count()))
      return each.get(one);
  return bad_input("unsupported attribute name \"" + name + "\"");
}

status calculate(const std::string& operation, const std::string& value,
                 ip_network& at) {
  bool has_sign = value.starts_with('+') || value.starts_with('-');
  bool masks = operation == "mask";
  if (!masks && operation != "address" && operation != "network")
    return bad_input("unsupported math operation: \"" + operation + "\"");
  if (!masks && !has_sign)
    return bad_input("sign (+/-) is required for operation \"" + operation +
                     "\"");
  std::int64_t by = 0;
  auto* end = value.data() + value.size();
  auto [stop, why] =
      std::from_chars(value.data() + (value.starts_with('+') ? 1 : 0), end, by);
  if (why != std::errc() || stop != end ||
      (masks && (by < 0 || by > at.address.bit_count())))
    return bad_input("unable to use \"" + value + "\" for operation \"" +
                     operation + "\"");
  auto step = static_cast<uint128>(static_cast<__int128>(by));
  if (operation == "address") {
    at.address = add_offset(at.address, step);
  } else if (operation == "network") {
    // Wraps within the network: -1 is its last address.
    at.address = add_offset(at.first_address(), step & host_mask(at));
  } else {
    auto prefix_length = static_cast<int>(by);
    at.address = ip_network{at.address, prefix_length}.first_address();
    at.prefix_length = std::min(at.prefix_length, prefix_length);
  }
  return {};
}

} // namespace praetor::actors
