#include "protocol/doctor/failure_groups.hpp"

#include "protocol/model/stored_types.hpp"

#include <algorithm>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

namespace praetor::health {
namespace grouping {
namespace {

using model::health_subject;
using subject_list = std::vector<const health_subject*>;
using kind = attribute::kind;

constexpr std::size_t common_attributes_max = 3;
// Bounds the memory for failing instances with many unique tags.
constexpr std::size_t candidates_max = 200'000;

// Points into the catalog, or into `attribute_source`.
struct attribute_view {
  kind type;
  std::string_view key;
  std::string_view value;
  friend auto operator<=>(const attribute_view&,
                          const attribute_view&) = default;
};

struct attribute_hash {
  std::size_t operator()(const attribute_view& view) const {
    const std::hash<std::string_view> hash;
    return hash(view.key) * 31 + hash(view.value);
  }
};

class attribute_source {
public:
  /// The result is valid until the next call.
  const std::vector<attribute_view>& of(const health_subject& subject) {
    views_.clear();
    const auto& node = *subject.node;
    add_all(kind::node_meta, node.meta);
    if (!node.later_json.empty()) {
      auto [entry, is_new] = localities_.try_emplace(&node);
      if (is_new)
        entry->second = or_empty(node.later_json.decode().locality);
      add(kind::locality, "region", entry->second.region);
      add(kind::locality, "zone", entry->second.zone);
    }
    if (const auto* instance = subject.instance) {
      add(kind::node, "", node.name);
      add(kind::service, "", instance->name);
      add_all(kind::service_meta, instance->meta);
      for (const auto& tag : instance->tags)
        add(kind::tag, "", tag);
    }
    return views_;
  }

private:
  void add(kind type, std::string_view key, std::string_view value) {
    if (!value.empty())
      views_.push_back({type, key, value});
  }
  void add_all(kind type, const std::optional<model::string_map>& meta) {
    if (meta)
      for (const auto& [key, value] : *meta)
        // The agent's own record of a container explains nothing to a reader.
        if (!key.starts_with("praetor-container"))
          add(type, key, value);
  }

  std::vector<attribute_view> views_;
  std::unordered_map<const model::node*, model::locality> localities_;
};

struct candidate {
  attribute_view view = {};
  subject_list failing;
  std::size_t healthy = 0;
};

// At least 80 % of the subjects with the attribute fail, and at most half of
// the others. One failure among several would match any unique attribute.
bool separates(const candidate& with, std::size_t failing, std::size_t total) {
  const auto count = with.failing.size();
  const auto others = total - count - std::min(with.healthy, total - count);
  return (count > 1 || failing == 1) && count >= 4 * with.healthy &&
         others > 0 && 2 * (failing - count) <= others;
}

// The best explanation comes first.
std::vector<candidate> separating_attributes(const subject_list& subjects,
                                             attribute_source& attributes) {
  std::unordered_map<attribute_view, candidate, attribute_hash> all;
  std::size_t failing = 0;
  for (const auto* subject : subjects) {
    if (!subject->cause)
      continue;
    ++failing;
    for (const auto& view : attributes.of(*subject))
      if (all.size() < candidates_max || all.contains(view))
        if (auto& list = all[view].failing;
            list.empty() || list.back() != subject) // tags can repeat
          list.push_back(subject);
  }
  for (const auto* subject : subjects)
    if (!subject->cause && failing > 0)
      for (const auto& view : attributes.of(*subject))
        if (auto found = all.find(view); found != all.end())
          ++found->second.healthy;
  std::vector<candidate> ranked;
  for (auto& [view, with] : all)
    if (separates(with, failing, subjects.size()))
      ranked.push_back({view, std::move(with.failing), with.healthy});
  std::ranges::sort(ranked, [](const auto& a, const auto& b) {
    // Of a deploy's tags, the shortest is most likely its version.
    auto order = [](const attribute_view& view) {
      return std::tuple(view.type, view.key, view.value.size(), view.value);
    };
    return std::pair(b.failing.size() - b.healthy, order(a.view)) <
           std::pair(a.failing.size() - a.healthy, order(b.view));
  });
  return ranked;
}

// The last group has the failures that no attribute explains, if there are any.
std::vector<failure_group> separate(const subject_list& subjects,
                                    attribute_source& attributes) {
  std::vector<failure_group> groups;
  std::unordered_map<const health_subject*, std::size_t> group_of;
  for (const auto& with : separating_attributes(subjects, attributes)) {
    const attribute named{with.view.type, std::string(with.view.key),
                          std::string(with.view.value)};
    auto members = with.failing;
    std::erase_if(members, [&](auto* one) { return group_of.contains(one); });
    if (members.empty()) {
      auto& same = groups[group_of[with.failing.front()]];
      if (same.members == with.failing &&
          same.holders == with.failing.size() + with.healthy &&
          same.common.size() < common_attributes_max)
        same.common.push_back(named);
    } else if (2 * members.size() > with.failing.size()) {
      for (const auto* member : members)
        group_of[member] = groups.size();
      groups.push_back({{named}, members, members.size() + with.healthy});
    }
  }
  failure_group rest{.holders = subjects.size()};
  for (const auto* subject : subjects)
    if (subject->cause && !group_of.contains(subject))
      rest.members.push_back(subject);
  if (!rest.members.empty())
    groups.push_back(std::move(rest));
  return groups;
}

bool spans_services(const failure_group& group) {
  const auto& first = group.members.front()->instance->name;
  return std::ranges::any_of(
      group.members, [&](auto* one) { return one->instance->name != first; });
}

// An attribute that fails across services comes first. Each service's other
// failures are then compared with its own healthy instances.
void group_instances(const subject_list& instances,
                     attribute_source& attributes,
                     std::vector<failure_group>& groups) {
  // An instance without checks passes even on a broken node.
  auto checked = instances;
  std::erase_if(checked, [](auto* one) { return !one->has_checks; });
  std::unordered_set<const health_subject*> explained;
  for (auto& group : separate(checked, attributes))
    if (!group.common.empty() && spans_services(group)) {
      explained.insert(group.members.begin(), group.members.end());
      groups.push_back(std::move(group));
    }
  std::map<std::string_view, subject_list> by_service;
  for (const auto* subject : instances)
    if (!explained.contains(subject))
      by_service[subject->instance->name].push_back(subject);
  for (const auto& [name, list] : by_service)
    for (auto& group : separate(list, attributes))
      groups.push_back(std::move(group));
}

double share_of(const affected_service& service) {
  return static_cast<double>(service.healthy) /
         static_cast<double>(service.total);
}

using service_counts = std::unordered_map<std::string_view, affected_service>;

void set_impact(failure_group& group, const subject_list& lost,
                service_counts& counts) {
  group.lost_instances = lost.size();
  std::unordered_set<std::string_view> seen;
  for (const auto* subject : lost)
    if (const auto& name = subject->instance->name; seen.insert(name).second)
      group.services.emplace_back(counts[name]).name = name;
  std::ranges::sort(group.services, {}, [](const auto& service) {
    return std::pair(share_of(service), std::string_view(service.name));
  });
}

} // namespace
} // namespace grouping

double failure_group::healthy_share() const {
  return services.empty() ? 1 : grouping::share_of(services.front());
}

// In a large fleet some instance always fails, which needs no attention.
severity failure_group::level() const {
  constexpr double error_below = 0.5;
  constexpr double note_above = 0.95;
  const auto share = healthy_share();
  if (share < error_below)
    return severity::error;
  const bool is_scattered = common.empty() || members.size() == 1;
  return share > note_above && is_scattered && !is_of_nodes()
             ? severity::note
             : severity::warning;
}

std::vector<failure_group>
group_failures(const std::vector<model::health_subject>& subjects) {
  using namespace grouping;
  subject_list nodes;
  std::unordered_map<const model::node*, subject_list> on_failing_node;
  for (const auto& subject : subjects)
    if (!subject.instance) {
      nodes.push_back(&subject);
      if (subject.cause)
        on_failing_node[subject.node];
    }
  subject_list instances;
  service_counts counts;
  for (const auto& subject : subjects)
    if (subject.instance) {
      auto host = on_failing_node.find(subject.node);
      (host == on_failing_node.end() ? instances : host->second)
          .push_back(&subject);
      auto& service = counts[subject.instance->name];
      ++service.total;
      service.healthy += subject.cause ? 0 : 1;
    }
  attribute_source attributes;
  auto groups = separate(nodes, attributes);
  group_instances(instances, attributes, groups);
  for (auto& group : groups) {
    subject_list lost;
    for (const auto* member : group.members)
      if (member->instance)
        lost.push_back(member);
      else
        std::ranges::copy(on_failing_node[member->node],
                          std::back_inserter(lost));
    set_impact(group, lost, counts);
  }
  std::ranges::stable_sort(groups, [](const auto& a, const auto& b) {
    return std::tuple(a.level(), b.lost_instances, a.healthy_share()) <
           std::tuple(b.level(), a.lost_instances, b.healthy_share());
  });
  return groups;
}

std::vector<const failure_group*>
most_harmful(const std::vector<failure_group>& groups, std::size_t count) {
  std::vector<const failure_group*> chosen;
  chosen.reserve(groups.size());
  for (const auto& group : groups)
    chosen.push_back(&group);
  if (chosen.size() <= count)
    return chosen;
  const auto by_rank = static_cast<std::ptrdiff_t>(count - (count / 3));
  std::ranges::stable_sort(chosen.begin() + by_rank, chosen.end(),
                           std::greater(), [](const auto* group) {
                             return group->level() == severity::note
                                        ? 0
                                        : group->lost_instances;
                           });
  chosen.resize(count);
  std::ranges::sort(chosen);
  return chosen;
}

} // namespace praetor::health
