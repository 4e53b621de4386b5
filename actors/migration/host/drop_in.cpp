#include "actors/migration/host/drop_in.hpp"

#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::actors::host_move {
namespace {

constexpr const char* drop_in_head =
    "# Written by \"praetor migrate host\".\n[Unit]\n";

// These include every restriction of the packaged unit.
constexpr const char* inherited_values =
    "User Group UMask StateDirectoryMode LogsDirectoryMode "
    "RuntimeDirectoryMode RuntimeDirectoryPreserve TasksMax NoNewPrivileges "
    "ProtectSystem ProtectHome PrivateTmp PrivateDevices ProtectClock "
    "ProtectControlGroups ProtectHostname ProtectKernelLogs "
    "ProtectKernelModules ProtectKernelTunables LockPersonality RemoveIPC "
    "RestrictRealtime RestrictSUIDSGID";
// An assignment adds to these, unless it is empty.
constexpr const char* inherited_lists =
    "SupplementaryGroups Environment StateDirectory LogsDirectory "
    "RuntimeDirectory ReadWritePaths ReadOnlyPaths InaccessiblePaths "
    "AmbientCapabilities CapabilityBoundingSet RestrictAddressFamilies "
    "RestrictNamespaces SystemCallArchitectures SystemCallFilter";

std::string unit_line(const std::string& name, std::string_view value) {
  auto line = name + "=";
  for (char c : value)
    line.append(c == '%' ? 2 : 1, c);
  return line + "\n";
}

std::string exec_word(const std::string& word) {
  std::string text = "\"";
  for (char c : word) {
    if (c == '\n' || c == '\r')
      text += c == '\n' ? "\\n" : "\\r";
    else if (c == '"' || c == '\\')
      text += {'\\', c};
    else
      text.append(c == '$' ? 2 : 1, c);
  }
  return text + '"';
}

// systemctl quotes for a shell, with two escapes that unit files do not have.
std::string without_shell_escapes(std::string value) {
  for (auto at = value.find('\\');
       at != std::string::npos && at + 1 < value.size();
       at = value.find('\\', at + 1)) {
    if (value[at + 1] == '$' || value[at + 1] == '`')
      value.erase(at, 1);
    else
      ++at;
  }
  return value;
}

std::string selection_condition(const std::string& negation) {
  return unit_line("ConditionPathExists",
                   negation + praetor_drop_ins + "/" + selection_file);
}

// Such as a unit that fetches certificates, or the data directory's mount.
std::string inherited_dependencies(const unit_properties& consul) {
  std::string text;
  for (const auto* name : {"Requires", "Wants", "After"}) {
    auto units = split_on(consul[name], ' ');
    std::erase_if(units, [](const std::string& unit) {
      return unit.empty() || unit == praetor_unit || unit.starts_with('"');
    });
    std::ranges::sort(units);
    if (!units.empty())
      text += unit_line(name, join_with(units, " "));
  }
  return text;
}

} // namespace

unit_properties::unit_properties(std::string_view text) {
  for (const auto& line : split_on(text, '\n')) {
    auto equals = line.find('=');
    if (equals == std::string::npos)
      continue;
    auto& value = values_[line.substr(0, equals)];
    value += (value.empty() ? "" : "\n") + line.substr(equals + 1);
  }
}

std::string unit_properties::operator[](const std::string& name) const {
  auto found = values_.find(name);
  return found == values_.end() ? "" : found->second;
}

std::string unit_properties::program() const {
  constexpr std::string_view prefix = "{ path=";
  auto start = (*this)["ExecStart"];
  return start.starts_with(prefix)
             ? start.substr(prefix.size(), start.find(" ;") - prefix.size())
             : "";
}

bool unit_properties::has_process() const {
  auto pid = (*this)["MainPID"];
  return !pid.empty() && pid != "0";
}

std::string praetor_drop_in(const unit_properties& consul,
                            const std::vector<std::string>& command,
                            const std::string& directory) {
  std::vector<std::string> words(command.size());
  std::ranges::transform(command, words.begin(), exec_word);
  auto text = drop_in_head + selection_condition("") +
              inherited_dependencies(consul) + "\n[Service]\nExecStart=\n" +
              unit_line("ExecStart", join_with(words, " ")) +
              unit_line("WorkingDirectory", directory);
  // They are optional, because a purge of Consul's package deletes them.
  for (const auto& file : split_on(consul["EnvironmentFiles"], '\n'))
    if (!file.empty())
      text +=
          unit_line("EnvironmentFile", "-" + file.substr(0, file.rfind(" (")));
  text += unit_line("LimitNOFILE", consul["LimitNOFILE"]); // the hard limit
  for (const auto& name : split_on(inherited_values, ' '))
    text += unit_line(name, consul[name]);
  for (const auto& name : split_on(inherited_lists, ' ')) {
    text += unit_line(name, "");
    // "~" is a deny list without entries.
    if (auto value = consul[name]; !value.empty() && value != "~")
      text += unit_line(name, without_shell_escapes(value));
  }
  // `start_join` names Consul's agents, so it would fail and stop the agent.
  text += unit_line("Environment", "PRAETOR_RETRY_START_JOIN=1");
  return text;
}

// Unlike a mask, a condition does not fail the units that require Consul's.
std::string consul_drop_in() {
  return drop_in_head + selection_condition("!") +
         unit_line("Wants", praetor_unit) + unit_line("After", praetor_unit);
}

} // namespace praetor::actors::host_move
