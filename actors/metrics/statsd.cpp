#include "actors/metrics/statsd.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace praetor::actors {
namespace {

const char* type_of(metric_kind kind) {
  switch (kind) {
  case metric_kind::gauge:
    return "g";
  case metric_kind::counter:
    return "c";
  case metric_kind::timer:
    return "ms";
  }
  return "";
}

// In this format a colon ends the name, so the name must not contain one.
std::string clean(std::string name) {
  for (auto& letter : name)
    if (letter == ':' || letter == ' ' || letter == '|' || letter == '\n')
      letter = '_';
  return name;
}

// The name that statsd gets, to which the prefix rules apply as well.
std::string full_name(const statsd_naming& naming, const measurement& one) {
  auto& rules = naming.rules;
  std::string name = rules.metrics_prefix;
  if (one.kind == metric_kind::gauge && !rules.disable_hostname &&
      !naming.host.empty())
    name += "." + naming.host;
  return name + "." + one.name;
}

std::string tags_of(const telemetry_settings& rules,
                    const metric_labels& labels) {
  std::string text;
  for (auto& one : rules.dogstatsd_tags)
    text += (text.empty() ? "|#" : ",") + one;
  for (auto& [name, value] : labels)
    text += (text.empty() ? "|#" : ",") + name + ":" + clean(value);
  return text;
}

// Plain statsd has no tags, so the values of labels extend the name.
std::string with_label_values(std::string name, const metric_labels& labels) {
  for (auto& [label, value] : labels)
    if (!value.empty())
      name += "." + value;
  return name;
}

} // namespace

std::vector<std::string> statsd_lines(const statsd_naming& naming,
                                      const std::vector<measurement>& given) {
  std::vector<std::string> lines;
  for (auto& one : given)
    if (auto name = full_name(naming, one); is_shown(naming.rules, name))
      lines.push_back(
          fmt::format("{}:{:.6f}|{}\n",
                      clean(with_label_values(std::move(name), one.labels)),
                      one.value, type_of(one.kind)));
  return lines;
}

std::vector<std::string>
dogstatsd_lines(const statsd_naming& naming,
                const std::vector<measurement>& given) {
  std::vector<std::string> lines;
  for (auto& one : given) {
    if (!is_shown(naming.rules, full_name(naming, one)))
      continue;
    auto value = one.kind == metric_kind::counter
                     ? fmt::format("{:.0f}", one.value)
                     : fmt::format("{:.6f}", one.value);
    lines.push_back(fmt::format("{}.{}:{}|{}{}", naming.rules.metrics_prefix,
                                clean(one.name), value, type_of(one.kind),
                                tags_of(naming.rules, one.labels)));
  }
  return lines;
}

std::vector<std::string> to_packets(const std::vector<std::string>& lines) {
  std::vector<std::string> packets;
  for (auto& line : lines) {
    if (packets.empty() ||
        packets.back().size() + line.size() > statsd_packet_max)
      packets.emplace_back();
    packets.back() += line;
  }
  return packets;
}

} // namespace praetor::actors
