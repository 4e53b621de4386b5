#include "actors/dns/dns_isolation.hpp"

#include "actors/dns/dns_responder.hpp"

#include <algorithm>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

// /sys may show the devices of another network namespace.
bool is_bridge_device(const std::string& name) {
  const int control = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (control < 0)
    return false;
  ethtool_drvinfo info{};
  info.cmd = ETHTOOL_GDRVINFO;
  ifreq device{};
  name.copy(device.ifr_name, IFNAMSIZ - 1);
  device.ifr_data = reinterpret_cast<char*>(&info);
  const bool has_driver = ::ioctl(control, SIOCETHTOOL, &device) == 0;
  ::close(control);
  return has_driver && std::string_view(info.driver) == "bridge";
}

// Bridges come and go with their containers.
const local_sources& current_local_sources(instant now) {
  constexpr span lifetime = std::chrono::seconds(2);
  thread_local local_sources sources;
  thread_local instant expiry = instant::min();
  if (now >= expiry) {
    sources = {read_interfaces(), is_bridge_device};
    expiry = now + lifetime;
  }
  return sources;
}

} // namespace

local_sources::local_sources(
    const std::vector<interface_address>& interfaces,
    const std::function<bool(const std::string&)>& is_bridge) {
  for (const auto& own : interfaces) {
    const auto address = parse_ip_address(own.address);
    if (!address)
      continue;
    // A bridge with the default route leads to other hosts.
    const bool is_internal =
        own.mask_bits >= 0 &&
        ((own.flags & IFF_LOOPBACK) != 0 ||
         (!own.has_default_route && is_bridge(own.interface)));
    networks_.push_back(
        {*address, is_internal ? own.mask_bits : address->bit_count()});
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
  if (!question.source || state.help.time == nullptr)
    return false;
  const auto now = state.help.time->now();
  return now >= state.memory->source().gossip.cut_off_at.load() &&
         !current_local_sources(now).contains(*question.source);
}

} // namespace praetor::actors
