#include "http/doctor/features.hpp"

#include "http/json/members.hpp"

#include <chrono>
#include <set>

namespace praetor::http::doctor {
namespace json = boost::json;

std::int64_t seconds_now() {
  return std::chrono::duration_cast<std::chrono::seconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

std::vector<known_feature> features_of(const json::value& members,
                                       const json::value& autopilot,
                                       const json::value& raft) {
  std::set<std::string> raft_ids;
  for (const auto& server : items_of(member_of(raft, "Servers")))
    raft_ids.insert(text_of(server, "ID"));
  std::map<std::string, gossip::tag_map> servers;
  for (const auto& one : items_of(members)) {
    const auto& tags = member_of(one, "Tags");
    if (text_of(tags, "role") != "consul" ||
        number_of(one, "Status") == left_status ||
        (!raft_ids.empty() && !raft_ids.contains(text_of(tags, "id"))))
      continue;
    auto& known = servers[text_of(one, "Name")];
    for (const auto& tag : tags.get_object())
      if (tag.value().is_string())
        known.emplace(tag.key(), tag.value().get_string());
  }
  bool has_way_back = !truth_of(autopilot, "DisableUpgradeMigration");
  std::vector<known_feature> found;
  found.reserve(std::size(gossip::features));
  for (const auto& which : gossip::features)
    found.push_back({which, use_of(which, servers, has_way_back)});
  auto& release =
      found.at(static_cast<std::size_t>(gossip::feature_id::release_0_7));
  release.is_final = !release.use.without.empty() &&
                     std::ranges::any_of(servers, [](const auto& server) {
                       return server.second.contains(gossip::generation_tag);
                     });
  return found;
}

} // namespace praetor::http::doctor
