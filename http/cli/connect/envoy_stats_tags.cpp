// The labels of Envoy's metrics, named as Consul's dashboards expect.

#include "http/cli/connect/envoy_bootstrap.hpp"
#include "http/json/members.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <set>

namespace praetor::http::cli {
namespace {

// Envoy removes a pattern's first group from the metric's name, and takes the
// second as the label's value. "{LABEL:...}" marks where each label's group is.
constexpr std::string_view cluster_name_pattern =
    R"(^cluster\.(?:passthrough~)?({full_target:{target:)"
    R"((?:{custom_hash:[^.]+}~)?(?:{service_subset:[^.]+}\.)?{service:[^.]+}\.)"
    R"({namespace:default}\.{partition:}{datacenter:[^.]+}}\.)"
    R"({routing_type:internal|query}(?:\.{trust_domain:[^.]+}(?=\.consul\.))?})"
    R"((?:\.consul)?\.))";
constexpr std::string_view upstream_name_pattern =
    R"(^(?:tcp|http)\.upstream\.({service:[^.]+}\.{namespace:default}\.)"
    R"({partition:default}\.{datacenter:[^.]+}\.))";

std::string pattern_capturing(std::string_view marked, std::string_view label) {
  std::string pattern;
  for (std::size_t i = 0; i < marked.size(); ++i) {
    if (marked[i] != '{') {
      pattern += marked[i] == '}' ? ')' : marked[i];
      continue;
    }
    auto colon = marked.find(':', i);
    pattern += marked.substr(i + 1, colon - i - 1) == label ? "(" : "(?:";
    i = colon;
  }
  return pattern;
}

} // namespace

boost::json::object stats_config_of(const envoy_bootstrap& proxy) {
  boost::json::array tags;
  std::set<std::string> names;
  // The user's tags come first, and so replace those of the same name.
  auto add = [&](const std::string& name, const char* key,
                 const std::string& value) {
    if (value.empty() || !names.insert(name).second)
      return;
    auto& tag = tags.emplace_back(nullptr).emplace_object();
    tag["tag_name"] = name;
    tag[key] = value;
  };
  auto& listed = member_of(proxy.config, "envoy_stats_tags");
  for (auto& item :
       listed.is_array() ? items_of(listed) : std::vector(1, listed)) {
    std::string text(item.is_string() ? item.get_string().subview() : "");
    auto name = text.substr(0, text.find('='));
    std::ranges::transform(name, name.begin(), to_lower);
    if (!name.empty())
      add(name, "fixed_value",
          name.size() == text.size() ? "1" : text.substr(name.size() + 1));
  }
  for (std::string label :
       {"custom_hash", "service_subset", "service", "namespace", "partition",
        "datacenter", "routing_type", "trust_domain", "target",
        "full_target"}) {
    auto pattern = pattern_capturing(cluster_name_pattern, label);
    add("consul.destination." + label, "regex", pattern);
    if (!proxy.omits_deprecated_tags && label != "partition")
      add("consul." + label, "regex", pattern);
  }
  for (std::string label : {"service", "namespace", "partition", "datacenter"})
    add("consul.upstream." + label, "regex",
        pattern_capturing(upstream_name_pattern, label));
  add("local_cluster", "fixed_value", proxy.service);
  add("consul.source.service", "fixed_value", proxy.service);
  add("consul.source.namespace", "fixed_value", "default");
  add("consul.source.partition", "fixed_value", "default");
  add("consul.source.datacenter", "fixed_value", proxy.datacenter);
  boost::json::object config;
  config["stats_tags"] = std::move(tags);
  config["use_all_default_tags"] = true;
  return config;
}

} // namespace praetor::http::cli
