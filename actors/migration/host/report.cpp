#include "actors/migration/host/report.hpp"

#include "protocol/base/public_text.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <ostream>

namespace praetor::actors::host_move {

bool move_report::skips(const char* check) const {
  return std::ranges::count(options_.skipped_checks, check) > 0;
}

void move_report::pass(const char* check, const std::string& detail) {
  add("ok", check, detail);
}

void move_report::warn(const char* check, const std::string& detail) {
  if (options_.strict)
    return reject(check, detail);
  add("warning", check, detail);
}

void move_report::reject(const char* check, const std::string& detail) {
  has_failure_ = has_failure_ || !skips(check);
  add(skips(check) ? "skipped" : "failed", check, detail);
}

void move_report::add(const char* verdict, const char* check,
                      const std::string& detail) {
  checks_.push_back({{"Name", check}, {"Status", verdict}, {"Detail", detail}});
  // Configuration errors are indented lists.
  auto line = detail;
  std::erase(line, '\t');
  std::ranges::replace(line, '\n', ' ');
  progress(fmt::format("{:9}{:15}{}", verdict, check, line));
}

void move_report::progress(const std::string& line) {
  if (!command_.wants_json())
    command_.to.out << printable(line) << '\n' << std::flush;
}

int move_report::conclude(const model::move_outcome& outcome,
                          model::host_agent selected) {
  struct ending {
    const char* name;
    int exit_code;
    bool has_changed;
    std::string text;
  };
  auto agent = agent_title(selected);
  const std::array<ending, 6> endings{{
      {"unchanged", 0, false, "This host already runs " + agent + "."},
      {"ready", 0, false, "This host is ready to move. Nothing was changed."},
      {"moved", 0, true, "This host now runs " + agent + "."},
      {"refused", 2, false, "This host stays on " + agent + "."},
      {"returned", 3, true, "This host has returned to " + agent + "."},
      {"unhealthy", 4, true,
       "This host is on " + agent +
           " and needs attention. Read the agent's journal, and run the "
           "command again."},
  }};
  const auto& end = endings.at(static_cast<std::size_t>(outcome.result));
  command_.report(
      {{"Result", end.name},
       {"Changed", end.has_changed},
       {"Agent", selected == model::host_agent::consul ? "consul" : "praetor"},
       {"Error", outcome.cause},
       {"Checks", checks_}});
  if (end.exit_code == 0)
    return command_.say(end.text);
  command_.refuse("Failed to move the host: " + printable(outcome.cause) +
                  "\n" + end.text);
  return end.exit_code;
}

} // namespace praetor::actors::host_move
