// Destinations outside the catalog, which sidecars and terminating gateways
// have to name alike.

#include "http/xds/transparent/transparent.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/ip_address.hpp"

#include <algorithm>

namespace praetor::http::xds {

std::vector<external_address> external_addresses(
    mesh& view, const std::string& service,
    const std::optional<model::external_destination>& destination) {
  constexpr std::size_t sni_bytes_max = 255; // Envoy's limit
  constexpr std::string_view host_characters =
      "abcdefghijklmnopqrstuvwxyz0123456789-_.:";
  auto port = to_port(or_empty(destination).port);
  std::vector<external_address> addresses;
  std::set<std::string> labels;
  for (auto address : or_empty(destination).addresses) {
    std::ranges::transform(address, address.begin(),
                           [](char c) { return to_lower(c); });
    auto ip = parse_ip_address(address);
    if (ip)
      address = format_address(ip->unmapped());
    if (port == 0 || address.empty() ||
        (!ip && address.find(':') != address.npos) ||
        address.find_first_not_of(host_characters) != address.npos)
      continue;
    auto suffix = "." + view.sni_of(view.site.datacenter, service);
    if (suffix.size() > sni_bytes_max)
      break;
    auto label = "destination." + address;
    std::replace_if(
        label.end() - std::ssize(address), label.end(),
        [](char c) { return c == '.' || c == ':'; }, '-');
    // Consul's name, unless it is too long or "a.b" collides with "a-b".
    if (label.size() + suffix.size() > sni_bytes_max ||
        !labels.insert(label).second)
      label = "destination-" + std::to_string(addresses.size());
    addresses.push_back({label + suffix, address, port});
  }
  return addresses;
}

} // namespace praetor::http::xds
