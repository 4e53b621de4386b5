#include "actors/dns/dns_isolation.hpp"

#include "actors/dns/dns_responder.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>
#include <fstream>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <set>
#include <sstream>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

// /sys may show the devices of another network namespace.
std::string driver_of_device(const std::string& name) {
  const int control = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (control < 0)
    return {};
  ethtool_drvinfo info{};
  info.cmd = ETHTOOL_GDRVINFO;
  ifreq device{};
  name.copy(device.ifr_name, IFNAMSIZ - 1);
  device.ifr_data = reinterpret_cast<char*>(&info);
  const bool has_driver = ::ioctl(control, SIOCETHTOOL, &device) == 0;
  ::close(control);
  return has_driver ? info.driver : "";
}

std::uint32_t route_number(std::string_view hex) {
  std::uint32_t number = 0;
  std::from_chars(std::to_address(hex.begin()), std::to_address(hex.end()),
                  number, 16);
  return number;
}

// The kernel prints an IPv4 address as one number in the host's byte order.
ip_address route_address(std::string_view hex) {
  ip_address address;
  if (hex.size() == 2 * ip_address::v6_size) {
    address.size = ip_address::v6_size;
    for (std::size_t i = 0; i < address.size; ++i)
      address.bytes.at(i) =
          static_cast<std::uint8_t>(route_number(hex.substr(2 * i, 2)));
  } else {
    const auto number = route_number(hex);
    std::memcpy(address.bytes.data(), &number, sizeof number);
  }
  return address;
}

// Bridges come and go with their containers.
const local_sources& current_local_sources(instant now) {
  constexpr span lifetime = std::chrono::seconds(2);
  thread_local local_sources sources;
  thread_local instant expiry = instant::min();
  if (now >= expiry) {
    std::ifstream ipv4("/proc/net/route");
    std::ifstream ipv6("/proc/net/ipv6_route");
    sources = {read_interfaces(), parse_routes(ipv4, ipv6), driver_of_device};
    expiry = now + lifetime;
  }
  return sources;
}

} // namespace

std::vector<kernel_route> parse_routes(std::istream& ipv4, std::istream& ipv6) {
  // A router's full table would hold up the loop.
  constexpr int lines_max = 16'384;
  std::vector<kernel_route> routes;
  for (auto* table : {&ipv4, &ipv6}) {
    const bool is_v4 = table == &ipv4;
    std::string line;
    for (int i = 0; i < lines_max && std::getline(*table, line); ++i) {
      std::istringstream words(line);
      std::array<std::string, 10> field;
      for (auto& word : field)
        words >> word;
      if (!words || field[0] == "Iface")
        continue;
      const auto address = route_address(is_v4 ? field[1] : field[0]);
      const auto length = is_v4 ? std::popcount(route_number(field[7]))
                                : static_cast<int>(route_number(field[1]));
      routes.push_back({is_v4 ? field[0] : field[9],
                        {address, std::clamp(length, 0, address.bit_count())}});
      if (const auto gateway = route_address(is_v4 ? field[2] : field[4]);
          gateway.bytes != ip_address().bytes)
        routes.back().gateway = gateway;
    }
  }
  return routes;
}

local_sources::local_sources(
    const std::vector<interface_address>& interfaces,
    const std::vector<kernel_route>& routes,
    const std::function<std::string(const std::string&)>& driver_of) {
  for (const auto& own : interfaces) {
    const auto address = parse_ip_address(own.address);
    if (!address)
      continue;
    // A bridge with the default route leads to other hosts.
    const bool is_internal =
        own.mask_bits >= 0 &&
        ((own.flags & IFF_LOOPBACK) != 0 ||
         (!own.has_default_route && driver_of(own.interface) == "bridge"));
    networks_.push_back(
        {*address, is_internal ? own.mask_bits : address->bit_count()});
  }
  std::set<std::string> uplinks;
  for (const auto& route : routes)
    if (route.destination.prefix_length == 0)
      uplinks.insert(route.interface);
  // Most network plugins route each pod's address to its own device. Cilium
  // routes the pods of all hosts through an address of this one, which lies in
  // the network of its own pods.
  for (const auto& [interface, network, gateway] : routes) {
    const bool ends_here =
        gateway ? network.contains(*gateway) && contains(*gateway)
                : network.prefix_length == network.address.bit_count();
    if (ends_here && !networks_.empty() && !uplinks.contains(interface) &&
        driver_of(interface) == "veth")
      networks_.push_back(network);
  }
}

// If the interfaces could not be read, the host's programs come first.
bool local_sources::contains(const ip_address& source) const {
  return networks_.empty() ||
         std::ranges::any_of(networks_, [&](const ip_network& network) {
           return network.contains(source.unmapped());
         });
}

bool defers_to_other_nameserver(const dns_responder_state& state,
                                const dns_question& question) {
  const auto cut_off_at = state.memory->source().gossip.cut_off_at.load();
  if (cut_off_at == instant::max() || !question.source ||
      state.help.time == nullptr)
    return false;
  const auto now = state.help.time->now();
  return now >= cut_off_at &&
         !current_local_sources(now).contains(*question.source);
}

} // namespace praetor::actors
