#include "actors/sim/command_options.hpp"

#include "http/cli/flags.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <iomanip>
#include <sstream>

namespace praetor::actors::sim {
namespace {

constexpr std::uint64_t nodes_max = 9;
constexpr std::uint64_t minutes_max = std::uint64_t{24} * 60;
constexpr std::uint64_t jobs_max = 1024;

constexpr const char* command_usage = R"(Usage: praetor sim [options]

  Simulates a cluster in one process and in virtual time, injects random
  faults, and checks invariants such as linearizability. The same seed always
  produces the same run. For the scenario language, see reference/scenarios.md
  in the manual (installed in /usr/share/doc/praetor).
)";

constexpr const char* command_example = R"(
Example:

  $ praetor sim --seed=7 --seconds=30 --picture=run.html
  $ praetor sim --hunt=1000 --seconds=5
)";

struct integer_range {
  std::uint64_t min;
  std::uint64_t max;
};

http::cli::flag value_flag(const char* placeholder, const char* help,
                           std::function<status(const std::string&)> set) {
  return {.help = help, .placeholder = placeholder, .set = std::move(set)};
}

/// A flag that stores its value, multiplied by `scale`, in `target`.
http::cli::flag ranged_flag(std::uint64_t& target, integer_range range,
                            const char* help, std::uint64_t scale = 1) {
  return value_flag("uint", help,
                    [&target, range, scale](auto& text) -> status {
                      std::uint64_t number = 0;
                      const auto* end = text.data() + text.size();
                      auto parsed = std::from_chars(text.data(), end, number);
                      if (parsed.ec != std::errc{} || parsed.ptr != end ||
                          number < range.min || number > range.max)
                        return bad_input("must be an integer from " +
                                         std::to_string(range.min) + " to " +
                                         std::to_string(range.max));
                      target = number * scale;
                      return {};
                    });
}

/// A number without a unit is in seconds, as timelines and traces print it.
status parse_run_time(const std::string& text, span& target) {
  bool has_unit = !text.empty() && !is_digit(text.back());
  auto time = parse_duration(has_unit ? text : text + "s");
  if (!time || *time < span{})
    return bad_input("must be a time such as 12.5 or 800ms");
  target = *time;
  return {};
}

std::vector<std::string> split_at_commas(std::string_view list) {
  std::vector<std::string> items;
  while (!list.empty()) {
    auto length = std::min(list.find(','), list.size());
    items.emplace_back(list.substr(0, length));
    list.remove_prefix(std::min(length + 1, list.size()));
  }
  return items;
}

void declare_run_flags(http::cli::flag_set& flags, command_options& options) {
  flags.add("seed", ranged_flag(options.seed, {0, UINT64_MAX},
                                "Random seed. Defaults to 1."));
  flags.add("nodes",
            ranged_flag(options.nodes, {1, nodes_max},
                        "Number of servers, from 1 to 9. Defaults to 5."));
  flags.add("minutes",
            ranged_flag(options.seconds, {1, minutes_max},
                        "Virtual minutes of fault injection. Defaults to 1.",
                        60));
  flags.add("seconds", ranged_flag(options.seconds, {1, minutes_max * 60},
                                   "Like --minutes, but in seconds."));
  flags.add(
      "hunt",
      ranged_flag(options.hunt, {1, UINT32_MAX},
                  "Run this many seeds, starting at --seed, until one fails."));
  flags.add(
      "jobs",
      ranged_flag(
          options.jobs, {1, jobs_max},
          "Number of parallel runs for --hunt. Defaults to one per core."));
  flags.add("profile",
            value_flag("name", "Set of faults to inject. See Profiles below.",
                       [&options](auto& name) -> status {
                         options.faults = find_profile(name);
                         if (options.faults == nullptr)
                           return bad_input("unknown profile");
                         return {};
                       }));
  flags.text("script", options.script,
             "Run the scenario in this file instead of random faults.");
  flags.boolean("shrink", options.shrinks,
                "Reduce a failing seed or scenario to a minimal scenario.");
}

void declare_output_flags(http::cli::flag_set& flags,
                          command_options& options) {
  auto& timeline = options.timeline;
  flags.text("trace", options.trace_file,
             "Write a text log of all events to this file.");
  flags.text("coverage", options.coverage_file,
             "With --hunt, write a Markdown table of the cluster states in "
             "which each fault was injected to this file.");
  flags.text("picture", options.picture,
             "Write a timeline diagram to this file: FILE.svg, or interactive "
             "FILE.html. --hunt always writes one for a failed seed.");
  flags.add("from",
            value_flag("time", "Start time of the timeline, such as 12.5s.",
                       [&timeline](auto& text) {
                         return parse_run_time(text, timeline.from);
                       }));
  flags.add(
      "until",
      value_flag("time", "End time of the timeline.", [&timeline](auto& text) {
        return parse_run_time(text, timeline.upto.emplace());
      }));
  flags.add("only",
            value_flag("list",
                       "Nodes and event kinds to show, such as "
                       "0,2,votes,faults. The kinds are votes, heartbeats, "
                       "appends, snapshots, forwards, faults and clients.",
                       [&timeline](auto& list) -> status {
                         timeline.only = split_at_commas(list);
                         return {};
                       }));
}

} // namespace

result<command_options>
parse_command_options(const std::vector<std::string>& args) {
  command_options options;
  http::cli::flag_set flags;
  declare_run_flags(flags, options);
  declare_output_flags(flags, options);
  for (const auto* name : {"h", "help"})
    flags.boolean(name, options.help, "Print this help.");
  auto ok = flags.parse(args);
  if (options.help)
    return options;
  if (!ok)
    return ok.failure();
  if (!flags.arguments().empty())
    return bad_input("unexpected argument \"" + flags.arguments()[0] + "\"");
  if (options.shrinks && (options.hunt > 0 || !options.picture.empty() ||
                          !options.trace_file.empty()))
    return bad_input(
        "--shrink cannot be combined with --hunt, --picture or --trace");
  if (!options.coverage_file.empty() && options.hunt == 0)
    return bad_input("--coverage requires --hunt");
  return options;
}

std::string command_help() {
  command_options unused;
  http::cli::flag_set flags;
  declare_run_flags(flags, unused);
  declare_output_flags(flags, unused);
  std::ostringstream help;
  help << command_usage << flags.help("--") << "\nProfiles:\n\n";
  for (const auto& listed : profiles())
    help << "  " << std::left << std::setw(14) << listed.name << listed.about
         << (&listed == &profiles()[0] ? " (default)" : "") << "\n";
  help << command_example;
  return help.str();
}

} // namespace praetor::actors::sim
