#include "http/doctor/migration.hpp"

#include "http/json/members.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/public_text.hpp"

#include <algorithm>
#include <array>

namespace praetor::http::doctor {
namespace json = boost::json;
namespace {

// A working copy confirms itself every few seconds.
constexpr auto migration_lag_max = std::chrono::seconds(30);

constexpr std::array<std::pair<const char*, const char*>, 3> migration_copies =
    {{{"FromConsul", "Catalog from Consul"},
      {"ToConsul", "Catalog to Consul"},
      {"Replica", "ACLs and configuration"}}};

std::vector<std::string> printable_items(const json::value& report,
                                         const char* member) {
  std::vector<std::string> texts;
  for (auto item : strings_of(member_of(report, member))) {
    std::ranges::replace(item, '\n', ' ');
    texts.push_back(printable(item));
  }
  return texts;
}

// "2 (a, b)". The JSON format has the complete list.
std::string summarize_hosts(const json::value& report, const char* member) {
  constexpr std::size_t names_max = 10;
  auto names = printable_items(report, member);
  auto text = std::to_string(names.size());
  for (std::size_t i = 0; i < names.size() && i <= names_max; ++i)
    text += (i == 0 ? " (" : ", ") + (i < names_max ? names[i] : "...");
  return names.empty() ? text : text + ")";
}

span duration_in(const json::value& object, const char* member) {
  const auto* fraction = member_of(object, member).if_double();
  std::chrono::duration<double> seconds(
      fraction ? *fraction : static_cast<double>(number_of(object, member)));
  return std::chrono::round<std::chrono::milliseconds>(seconds);
}

std::string describe_copy(const json::value& copy) {
  auto text =
      "synced " + format_duration(duration_in(copy, "LagSeconds")) + " ago";
  if (auto errors = number_of(copy, "Errors"); errors > 0)
    text += ", errors so far: " + std::to_string(errors);
  auto failure = printable(text_of(copy, "Error"));
  return failure.empty() ? text : text + ", failing: " + failure;
}

constexpr const char* split_keys_text =
    "Hosts on Consul no longer share keys and locks with praetor";

bool has_split_keys(const json::value& report) {
  return text_of(report, "Phase") == "cut-over" &&
         !items_of(member_of(report, "ConsulHosts")).empty();
}

const char* next_migration_step(const json::value& report) {
  auto phase = text_of(report, "Phase");
  if (phase != "coexisting" && phase != "cut-over")
    return "wait for this step to end";
  if (!text_of(member_of(report, "FromConsul"), "Error").empty() ||
      !text_of(member_of(report, "Replica"), "Error").empty())
    return "correct the failure above";
  for (const auto* copy : {"FromConsul", "Replica"})
    if (!items_of(member_of(member_of(report, copy), "Skipped")).empty())
      return "change or delete the records in Consul that are not copied";
  auto hosts = printable_items(report, "ConsulHosts");
  auto servers = printable_items(report, "ConsulServers");
  for (const auto& host : hosts)
    if (std::ranges::count(servers, host) == 0)
      return "run 'praetor migrate host' on each host that is on Consul";
  if (!hosts.empty())
    return "move the services and sessions of Consul's servers to other hosts";
  if (items_of(member_of(report, "MissingHosts")).empty())
    return phase == "cut-over" ? "run 'praetor migrate finish'"
                               : "run 'praetor migrate cutover'";
  return phase == "cut-over" ? "move or retire the hosts on neither side, then "
                               "run 'praetor migrate finish'"
                             : "move or retire the hosts on neither side, then "
                               "run 'praetor migrate cutover'";
}

} // namespace

std::vector<std::string> printable_lines(std::string_view text) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    lines.push_back(printable(line));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return lines;
}

std::vector<row> migration_rows(const json::value& report) {
  std::vector<row> rows = {
      {"Phase:", text_of(report, "Phase")},
      {"Keys, sessions and ACLs:",
       text_of(report, "Home") == "consul" ? "in Consul" : "in praetor"},
      {"Hosts on Consul:", summarize_hosts(report, "ConsulHosts")},
      {"Hosts on praetor:", summarize_hosts(report, "PraetorHosts")},
      {"Hosts on neither side:", summarize_hosts(report, "MissingHosts")},
      {"Consul servers:", summarize_hosts(report, "ConsulServers")},
      {"praetor servers:", summarize_hosts(report, "PraetorServers")}};
  for (const auto& [member, label] : migration_copies)
    rows.push_back(
        {std::string(label) + ":", describe_copy(member_of(report, member))});
  if (auto fence = text_of(report, "Fence"); fence == "failing")
    rows.push_back({"Consul's fence:",
                    "failing: " + printable(text_of(report, "FenceError"))});
  else if (!fence.empty() && fence != "none")
    rows.push_back({"Consul's fence:", fence});
  for (const auto& [member, label] : migration_copies)
    for (const auto& record :
         printable_items(member_of(report, member), "Skipped"))
      rows.push_back({"Not copied:", record});
  if (auto pause = duration_in(report, "PauseSeconds"); pause > span{})
    rows.push_back({"Last pause of writes:", format_duration(pause)});
  if (auto failure = text_of(report, "Failure"); !failure.empty())
    rows.push_back({"Last failure:", printable(failure)});
  for (const auto& warning : strings_of(member_of(report, "Warnings"))) {
    const auto* label = "Warning:";
    for (const auto& line : printable_lines(warning))
      rows.push_back({std::exchange(label, " "), line});
  }
  if (has_split_keys(report))
    rows.push_back({"Warning:", split_keys_text});
  rows.push_back({"Next step:", next_migration_step(report)});
  return rows;
}

std::vector<health::finding> migration_findings(const json::value& report) {
  using health::severity;
  auto phase = text_of(report, "Phase");
  if (phase.empty() || phase == "none")
    return {};
  std::vector<health::finding> findings;
  auto add = [&](severity level, std::string problem, const char* advice,
                 const char* job = "") {
    findings.push_back({level, "migration", std::move(problem), advice, job});
  };
  const auto* see_status = "See: praetor migrate status";
  auto hosts = summarize_hosts(report, "ConsulHosts");
  add(severity::note,
      "A migration from Consul is in the phase " + phase +
          ". Hosts on Consul: " + hosts +
          ", on praetor: " + summarize_hosts(report, "PraetorHosts"),
      see_status);
  if (!items_of(member_of(report, "MissingHosts")).empty())
    add(severity::note,
        "Hosts that run neither Consul nor praetor: " +
            summarize_hosts(report, "MissingHosts"),
        "Unless they are retired, start their agents before the cut-over.");
  if (has_split_keys(report))
    add(severity::error, split_keys_text + (": " + hosts),
        "Move them to praetor, or run: praetor migrate rollback");
  for (const auto& [member, label] : migration_copies) {
    const auto& copy = member_of(report, member);
    // A skipped node is also the copy's error, but has a job of its own.
    if ((!text_of(copy, "Error").empty() &&
         items_of(member_of(copy, "Skipped")).empty()) ||
        duration_in(copy, "LagSeconds") > migration_lag_max)
      add(severity::error, label + (": " + describe_copy(copy)),
          "Check Consul's servers. To change their addresses or the token, "
          "run 'praetor migrate start' again.",
          member == std::string_view("Replica") ? "migration-replication"
                                                : "migration-mirror");
  }
  if (auto failure = text_of(report, "Failure"); !failure.empty())
    add(severity::warning,
        "The last cut-over or rollback failed: " + printable(failure),
        "Remove the cause and run the command again.");
  for (const auto& warning : printable_items(report, "Warnings"))
    add(severity::warning, warning, see_status);
  return findings;
}

} // namespace praetor::http::doctor
