#include "protocol/gossip/gateway_address.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/query.hpp"

namespace praetor::gossip {

std::string to_text(const gateway_address& address) {
  PRAETOR_ASSERT(!address.datacenter.empty());
  return address.datacenter + "/" + address.node;
}

std::optional<gateway_address> parse_gateway_address(std::string_view text) {
  auto slash = text.find('/');
  if (slash == std::string_view::npos || slash == 0)
    return std::nullopt;
  return gateway_address{.datacenter = std::string(text.substr(0, slash)),
                         .node = std::string(text.substr(slash + 1))};
}

std::string server_name_of(const gateway_address& address,
                           std::string_view domain) {
  if (domain.ends_with('.'))
    domain.remove_suffix(1);
  return model::fold(address.node + ".server." + address.datacenter + "." +
                     std::string(domain));
}

std::optional<gateway_address>
gateway_address_of(const member& server, std::string_view local_datacenter) {
  auto datacenter = tag_of(server.tags, "dc");
  auto suffix = "." + datacenter;
  if (datacenter.empty() || datacenter == local_datacenter ||
      !server.name.ends_with(suffix) ||
      tag_of(server.tags, gateway_federation_tag).empty())
    return std::nullopt;
  return gateway_address{
      .datacenter = datacenter,
      .node = server.name.substr(0, server.name.size() - suffix.size())};
}

endpoint route_to(const member& self, const member& target) {
  // This search is cheaper than decoding the tags for each packet.
  if (self.tags.find(gateway_federation_tag) == std::string::npos ||
      tag_of(self.tags, gateway_federation_tag).empty())
    return target.at;
  auto address = gateway_address_of(target, tag_of(self.tags, "dc"));
  return address ? endpoint{.host = to_text(*address), .port = target.at.port}
                 : target.at;
}

} // namespace praetor::gossip
