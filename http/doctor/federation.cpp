#include "http/doctor/federation.hpp"

#include "http/doctor/features.hpp"
#include "http/json/members.hpp"
#include "http/uri.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/gossip/gateway_address.hpp"
#include "protocol/model/mesh/federation_state.hpp"

#include <algorithm>

namespace praetor::http::doctor {
namespace {

bool carries_server_traffic(const boost::json::value& gateway) {
  const auto& meta = member_of(member_of(gateway, "Service"), "Meta");
  return text_of(meta, model::wan_federation_meta) == "1" &&
         std::ranges::none_of(items_of(member_of(gateway, "Checks")),
                              [](const auto& check) {
                                return text_of(check, "Status") == "critical";
                              });
}

} // namespace

health::federation_facts
gather_federation(const api_reader& api, const boost::json::value& members,
                  const std::function<boost::json::value()>& read_states) {
  health::federation_facts facts;
  std::string local_datacenter;
  for (const auto& member : items_of(members)) {
    const auto& tags = member_of(member, "Tags");
    if (text_of(tags, "role") != "consul" ||
        number_of(member, "Status") == left_status)
      continue;
    if (text_of(tags, gossip::gateway_federation_tag).empty())
      facts.direct_servers.push_back(text_of(member, "Name"));
    else
      local_datacenter = text_of(tags, "dc");
  }
  if (local_datacenter.empty())
    return {};
  auto states = read_states();
  facts.lacks_own_state = states.is_array();
  for (const auto& state : items_of(states)) {
    auto datacenter = printable(text_of(state, "Datacenter"));
    if (datacenter == local_datacenter)
      facts.lacks_own_state = false;
    if (std::ranges::none_of(items_of(member_of(state, "MeshGateways")),
                             carries_server_traffic))
      facts.without_gateway.push_back(datacenter);
    else if (auto response =
                 api("/v1/status/leader?dc=" + encode_query(datacenter));
             !response || response->status >= 500)
      facts.unreachable.push_back(datacenter);
  }
  return facts;
}

} // namespace praetor::http::doctor
