#include "http/records/catalog/failure_report.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/doctor/diagnosis.hpp"

#include <algorithm>
#include <set>

namespace praetor::http {
namespace failure_report {
namespace {

using health::attribute;
using health::failure_group;
using std::to_string;

constexpr std::size_t groups_max = 10;
constexpr std::size_t listed_max = 5; // names in one sentence
constexpr std::size_t name_bytes_max = 128;
constexpr std::size_t excerpt_bytes_max = 240;
// A longer tag or value is a setting for a proxy, not a version or a zone.
constexpr std::size_t label_bytes_max = 48;
constexpr std::size_t output_bytes_max = 4096;

// Omits the middle, because an output usually ends with the cause.
std::string shortened(std::string_view text,
                      std::size_t limit = name_bytes_max) {
  if (text.size() <= limit)
    return std::string(text);
  auto boundary = [&](std::size_t at) { // of a UTF-8 character
    while (at < text.size() && (static_cast<unsigned char>(text[at]) >> 6) == 2)
      ++at;
    return at;
  };
  return std::string(text.substr(0, std::min(boundary(limit / 3), limit))) +
         " ... " +
         std::string(text.substr(boundary(text.size() - limit * 2 / 3)));
}

std::string on_one_line(std::string_view text) {
  std::string line;
  for (const char letter : text)
    if (std::string_view(" \t\r\n").find(letter) == text.npos)
      line += letter;
    else if (!line.empty() && line.back() != ' ')
      line += ' ';
  return line.substr(0, line.find_last_not_of(' ') + 1);
}

// The status before an error page says as much as the page.
std::string excerpt_of(std::string_view output) {
  const auto folded = lower_case(output);
  auto page = std::string::npos;
  for (const auto* start :
       {"<!doctype", "<html", "<head", "<body", "<h1", "<div", "<p>"})
    page = std::min(page, folded.find(start));
  // A check retains only the end of a long response.
  constexpr std::string_view body_label = "Output: ";
  if (auto label = output.find(body_label);
      label < page && (page != std::string::npos ||
                       folded.find("</html>") != std::string::npos))
    page = label + body_label.size();
  return shortened(
      on_one_line(std::string(output.substr(0, page)) +
                  (page == std::string::npos ? "" : "(an HTML page)")),
      excerpt_bytes_max);
}

// Such as "v2" or "env=prod", unlike "traefik.enable=true" or "urlprefix-/".
bool is_label(std::string_view tag) {
  const auto equals = tag.find('=');
  return tag.size() <= label_bytes_max && consists_of(tag, "-_.:=+") &&
         (equals == std::string_view::npos || tag.find('.') > equals);
}

std::string selector_of(const failure_group& group) {
  std::vector<std::string> phrases;
  for (const auto& [type, key, value] : group.common) {
    if (type == attribute::kind::tag && (!is_label(value) || !phrases.empty()))
      continue;
    const auto* meta =
        type == attribute::kind::node_meta && !group.is_of_nodes()
            ? "on nodes with "
            : "with ";
    const auto prefix = type == attribute::kind::tag    ? "with tag "
                        : type == attribute::kind::node ? "on node "
                        : type == attribute::kind::locality
                            ? "in " + key + " "
                            : meta + shortened(key) + "=";
    phrases.push_back(prefix + shortened(value, label_bytes_max));
  }
  if (phrases.empty() && !group.common.empty())
    return " with the same tag";
  return phrases.empty() ? "" : " " + join_with(phrases, " and ");
}

std::vector<std::string> nodes_of(const failure_group& group) {
  std::set<std::string> names;
  for (const auto* member : group.members)
    names.insert(member->node->name);
  return {names.begin(), names.end()};
}

std::string summary_of(const failure_group& group) {
  const auto count = to_string(group.members.size());
  const auto share =
      group.members.size() == group.holders && !group.is_of_nodes()
          ? count
          : count + " of " + to_string(group.holders);
  const auto failing =
      share + (group.is_of_nodes() ? " node" : " instance") +
      (group.holders == 1 ? "" : "s") + selector_of(group) +
      (group.members.size() == 1 ? " is failing" : " are failing");
  const auto hosts = health::listed(nodes_of(group));
  if (!group.is_of_nodes() && group.services.size() == 1) {
    const auto& [name, healthy, total] = group.services.front();
    if (healthy == 0)
      return shortened(name) + " has no healthy instance (0 of " +
             to_string(total) + ").";
    return shortened(name) + " has " + to_string(healthy) + " of " +
           to_string(total) + " instances healthy" +
           (group.common.empty() ? "; it is failing on " + hosts
                                 : ": " + failing) +
           ".";
  }
  std::vector<std::string> services;
  services.reserve(group.services.size());
  for (const auto& [name, healthy, total] : group.services)
    services.push_back(shortened(name) + " " + to_string(healthy) + " of " +
                       to_string(total));
  return failing + (group.is_of_nodes() ? ": " + hosts : "") + "." +
         (services.empty()
              ? ""
              : " Healthy instances: " + health::listed(services) + ".");
}

template <class Record>
std::set<std::string> settings_of(const Record* record) {
  std::set<std::string> settings;
  if (!record)
    return settings;
  if (!record->address.empty())
    settings.insert("address " + record->address);
  if (record->meta)
    for (const auto& [key, value] : *record->meta)
      settings.insert(join_with({key, value}, "="));
  if constexpr (requires { record->tags; }) {
    for (const auto& tag : record->tags)
      if (is_label(tag))
        settings.insert("tag " + tag);
    if (record->port != 0)
      settings.insert("port " + to_string(record->port));
  }
  return settings;
}

template <class Record>
std::string difference_in(const model::change& change) {
  auto only_in = [](const auto& first, const auto& second) {
    std::vector<std::string> texts;
    for (const auto& text : first)
      if (!second.contains(text))
        texts.push_back(shortened(text, label_bytes_max));
    return texts.empty() ? "none" : health::listed(texts);
  };
  const auto before = settings_of(change.old<Record>());
  const auto after = settings_of(change.now<Record>());
  if (!change.before || !change.after || before == after)
    return "";
  return " (" + only_in(before, after) + " -> " + only_in(after, before) + ")";
}

// Omits the values of keys, because reports are pasted into tickets.
std::string describe_change(const model::failure_onset& onset) {
  if (!onset.preceding)
    return "";
  const auto& change = *onset.preceding;
  const auto delay = std::max<wall_ns>(onset.at - change.at, 0) / 1'000'000'000;
  auto text =
      (delay == 0 ? "Just before, " : to_string(delay) + " s earlier, ") +
      name_of(change.kind) + " " + shortened(name_of(change)) +
      (!change.before ? " was created"
       : change.after ? " was changed"
                      : " was deleted");
  if (change.kind == model::change_kind::service)
    text += difference_in<model::service>(change);
  if (change.kind == model::change_kind::node)
    text += difference_in<model::node>(change);
  if (!onset.token_description.empty())
    text += " by \"" + shortened(onset.token_description) + "\"";
  else if (change.by && !change.by->address.empty())
    text += " by " + change.by->address;
  return text + ".";
}

void write_names(json_writer& json, std::string_view field,
                 const std::vector<std::string>& names) {
  json.key_text(field);
  json.begin_array();
  for (std::size_t i = 0; i < std::min(names.size(), listed_max); ++i)
    json.string(names[i]);
  json.end_array();
}

void write_group(json_writer& json, const failure_group& group,
                 const onset_finder& find_onset) {
  // The oldest failure with an output: a new check has none until it has run.
  const auto& sample = *std::ranges::min(group.members, {}, [](auto* member) {
    return std::pair(member->cause->output.empty(), member->cause->modified);
  });
  const auto& check = *sample.cause;
  const auto output = without_secrets(check.output);
  const auto onset = find_onset(sample);
  json.begin_object();
  json.field("Level", std::string_view(to_text(group.level())));
  json.field("Topic",
             std::string_view(group.is_of_nodes() ? "nodes" : "services"));
  json.field("Summary", printable(summary_of(group)));
  json.field("Cause",
             printable("On " + shortened(check.node) + ", check \"" +
                       shortened(check.name.empty() ? check.id : check.name) +
                       "\" is critical" + (output.empty() ? "" : ": ") +
                       excerpt_of(output)));
  json.field("Output", shortened(output, output_bytes_max));
  json.field("CheckID", shortened(check.id));
  json.field("Since",
             onset.at == 0 ? "" : format_time(onset.at / 1'000'000'000));
  json.field("Change", printable(describe_change(onset)));
  std::vector<std::string> services;
  services.reserve(group.services.size());
  for (const auto& service : group.services)
    services.push_back(service.name);
  write_names(json, "Services", services);
  write_names(json, "Nodes", nodes_of(group));
  json.field("HasCommonAttribute", !group.common.empty());
  json.end_object();
}

} // namespace
} // namespace failure_report

void write_failure_report(json_writer& json,
                          const std::vector<health::failure_group>& groups,
                          const onset_finder& find_onset,
                          const std::vector<model::service_summary>& services,
                          bool is_filtered) {
  const auto shown = most_harmful(groups, failure_report::groups_max);
  json.begin_object();
  json.key("Groups");
  json.begin_array();
  for (const auto* group : shown)
    failure_report::write_group(json, *group, find_onset);
  json.end_array();
  json.field("Omitted", std::uint64_t{groups.size() - shown.size()});
  std::vector<std::string> drained;
  for (const auto& service : services)
    if (service.maintenance == service.total())
      drained.push_back(failure_report::shortened(service.name));
  json.field("Drained", printable(health::listed(drained)));
  json.field("FilteredByACLs", is_filtered);
  json.end_object();
}

} // namespace praetor::http
