#include "actors/config/own_interface.hpp"

#include "actors/config/template.hpp"
#include "storage/disk/posix_disk.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr const char* own_interface_file = "interface";

// Only the name tells them from a bridge that connects the host to its network.
bool is_container_bridge(const interface_address& address) {
  const std::string_view name = address.interface;
  if (address.has_default_route)
    return false;
  for (const char* prefix : {"docker", "podman", "cni", "nerdctl", "nomad",
                             "lxcbr", "lxdbr", "virbr"})
    if (name.starts_with(prefix))
      return true;
  // Docker names further networks after their IDs.
  return name.starts_with("br-") && name.size() == IFNAMSIZ - 1 &&
         name.find_first_not_of("0123456789abcdef", 3) ==
             std::string_view::npos;
}

std::string own_interface_path(const agent_config& config) {
  return config.data_dir + "/serf/" + own_interface_file;
}

std::string load_own_interface(const agent_config& config) {
  if (config.dev_mode || config.data_dir.empty())
    return {};
  auto name =
      storage::posix_disk().read_all(own_interface_path(config), IFNAMSIZ);
  return name ? *name : std::string();
}

} // namespace

void rank_interfaces(std::vector<interface_address>& interfaces,
                     std::string_view last_used) {
  using enum interface_rank;
  for (auto& address : interfaces)
    if (address.interface == last_used)
      address.rank = advertised;
    else if ((address.flags & IFF_LOOPBACK) != 0)
      address.rank = loopback;
    else if (is_container_bridge(address))
      address.rank = last_used.empty() ? container_bridge : excluded;
}

std::vector<interface_address> read_interfaces(const agent_config& config) {
  auto interfaces = read_interfaces();
  rank_interfaces(interfaces, load_own_interface(config));
  return interfaces;
}

status save_own_interface(const agent_config& config) {
  if (config.dev_mode)
    return {};
  storage::posix_disk disk;
  const auto saved = load_own_interface(config);
  const auto interfaces = read_interfaces(config);
  const auto own = std::ranges::find(interfaces, config.addresses.advertise,
                                     &interface_address::address);
  if (auto first = expand_template("{{ GetPrivateIP }}", interfaces);
      own == interfaces.end() || is_container_bridge(*own) || !first ||
      *first != own->address)
    return saved.empty() ? status() : disk.remove(own_interface_path(config));
  // An interface that gets its address late in one boot remains the choice.
  if (own->interface == saved || ::if_nametoindex(saved.c_str()) != 0)
    return {};
  return storage::replace_file(disk, config.data_dir + "/serf",
                               own_interface_file, own->interface);
}

} // namespace praetor::actors
