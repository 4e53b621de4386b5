#include "actors/sim/command.hpp"

#include "actors/base/host_limits.hpp"
#include "actors/sim/faults/fault_sequences.hpp"
#include "actors/sim/hunt.hpp"
#include "actors/sim/option_names.hpp"
#include "actors/sim/scenario/shrink.hpp"
#include "protocol/base/duration.hpp"

#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <cctype>
#include <charconv>
#include <chrono>
#include <cstring>
#include <fstream>
#include <iomanip>
#include <iostream>

#include <unistd.h>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t nodes_max = 9;
constexpr std::uint64_t minutes_max = 24 * 60;

struct wishes {
  std::uint64_t seed = 1;
  std::uint64_t nodes = 5;
  std::uint64_t seconds = 60;
  std::uint64_t hunt = 0;
  std::uint64_t jobs = 0;
  const profile* faults = nullptr;
  std::string trace_file;
  std::string script;
  std::string picture;
  std::string coverage_file;
  picture_options closer;
  bool shrinks = false;
  bool help = false;
};

void print_help(std::ostream& out) {
  out << "Usage: praetor sim [options]\n\n"
         "  Simulates a cluster in one process and in virtual time, injects "
         "random\n"
         "  faults, and checks invariants such as linearizability. The same "
         "seed always\n"
         "  produces the same run. For the scenario language, see "
         "fault-testing.md in\n"
         "  the manual (installed in /usr/share/doc/praetor).\n\n"
         "Options:\n\n"
         "  --seed N        Random seed. The default is 1.\n"
         "  --nodes N       Number of servers, from 1 to 9. The default is 5.\n"
         "  --minutes M     Virtual minutes of fault injection. The default is "
         "1.\n"
         "  --seconds S     Like --minutes, but in seconds.\n"
         "  --profile NAME  Set of faults to inject. See Profiles below.\n"
         "  --hunt K        Run K seeds, starting at --seed, until one fails.\n"
         "  --jobs N        Parallel runs for --hunt. The default is one per "
         "core.\n"
         "  --script FILE   Run a scenario file instead of random faults.\n"
         "  --shrink        Reduce a failing seed or scenario to a minimal "
         "scenario.\n"
         "  --coverage FILE With --hunt, write a Markdown table of the cluster "
         "states\n"
         "                  in which each fault was injected.\n"
         "  --picture FILE  Write a timeline diagram: FILE.svg, or "
         "interactive\n"
         "                  FILE.html. --hunt always writes one for a failed "
         "seed.\n"
         "  --from T        Start time of the timeline, such as 12.5s.\n"
         "  --until T       End time of the timeline.\n"
         "  --only LIST     Nodes and event kinds to show, such as "
         "0,2,votes,faults.\n"
         "                  The kinds are votes, heartbeats, appends, "
         "snapshots,\n"
         "                  forwards, faults and clients.\n"
         "  --trace FILE    Write a text log of all events.\n\n"
         "Profiles:\n\n";
  for (auto& one : profiles())
    out << "  " << std::left << std::setw(14) << one.name << one.about
        << (&one == &profiles()[0] ? " (default)" : "") << "\n";
  out << "\nExample:\n\n"
         "  $ praetor sim --seed 7 --seconds 30 --picture run.html\n"
         "  $ praetor sim --hunt 1000 --seconds 5\n";
}

bool read_number(const std::string& text, std::uint64_t least,
                 std::uint64_t most, std::uint64_t& into) {
  auto end = text.data() + text.size();
  auto [at, failed] = std::from_chars(text.data(), end, into);
  return failed == std::errc{} && at == end && into >= least && into <= most;
}

// A time of the run, as pictures and traces print it, or with a unit.
std::string read_time(const std::string& name, const std::string& value,
                      span& into) {
  auto has_unit = !value.empty() && !std::isdigit(value.back());
  auto time = parse_duration(has_unit ? value : value + "s");
  if (!time || *time < span{})
    return "--" + name + ": invalid value \"" + value +
           "\": must be a time such as 12.5 or 800ms";
  into = *time;
  return {};
}

std::vector<std::string> words_of(std::string_view list) {
  std::vector<std::string> words;
  while (!list.empty()) {
    auto length = std::min(list.find(','), list.size());
    words.emplace_back(list.substr(0, length));
    list.remove_prefix(std::min(length + 1, list.size()));
  }
  return words;
}

// Returns an error message, or an empty text.
std::string read_option(const std::string& name, const std::string& value,
                        wishes& into) {
  auto number = [&](std::uint64_t least, std::uint64_t most,
                    std::uint64_t& to) -> std::string {
    if (read_number(value, least, most, to))
      return {};
    return "--" + name + ": invalid value \"" + value +
           "\": must be an integer from " + std::to_string(least) + " to " +
           std::to_string(most);
  };
  if (name == "seed")
    return number(0, UINT64_MAX, into.seed);
  if (name == "nodes")
    return number(1, nodes_max, into.nodes);
  if (name == "seconds")
    return number(1, minutes_max * 60, into.seconds);
  if (name == "minutes") {
    auto why = number(1, minutes_max, into.seconds);
    into.seconds *= 60;
    return why;
  }
  if (name == "hunt")
    return number(1, UINT32_MAX, into.hunt);
  if (name == "jobs")
    return number(1, 1024, into.jobs);
  for (auto& [known, to] : {std::pair("trace", &into.trace_file),
                            {"script", &into.script},
                            {"picture", &into.picture},
                            {"coverage", &into.coverage_file}})
    if (name == known) {
      *to = value;
      return {};
    }
  if (name == "from")
    return read_time(name, value, into.closer.from);
  if (name == "until")
    return read_time(name, value, into.closer.upto.emplace());
  if (name == "only") {
    into.closer.only = words_of(value);
    return {};
  }
  if (name == "profile") {
    into.faults = find_profile(value);
    return into.faults ? "" : "unknown profile \"" + value + "\"";
  }
  return "unknown option --" + name;
}

std::string read_options(const std::vector<std::string>& args, wishes& into) {
  for (std::size_t i = 0; i < args.size(); ++i) {
    auto name = args[i];
    if (name == "-h" || name == "-help" || name == "--help") {
      into.help = true;
      return {};
    }
    if (!name.starts_with("-"))
      return "unexpected argument \"" + name + "\"";
    name.erase(0, name.starts_with("--") ? 2 : 1);
    if (auto why = check_option_name(name); !why.empty())
      return why;
    if (name == "shrink") {
      into.shrinks = true;
      continue;
    }
    std::string value;
    if (auto at = name.find('='); at != std::string::npos) {
      value = name.substr(at + 1);
      name.erase(at);
    } else if (++i < args.size()) {
      value = args[i];
    } else {
      return "--" + name + " requires a value";
    }
    if (auto why = read_option(name, value, into); !why.empty())
      return why;
  }
  if (into.shrinks &&
      (into.hunt > 0 || !into.picture.empty() || !into.trace_file.empty()))
    return "--shrink cannot be combined with --hunt, --picture or --trace";
  if (!into.coverage_file.empty() && into.hunt == 0)
    return "--coverage requires --hunt";
  return {};
}

run_options to_run(const wishes& from) {
  run_options each;
  each.world.seed = from.seed;
  each.world.nodes = from.nodes;
  each.storm_time = 1s * from.seconds;
  each.faults = from.faults;
  return each;
}

std::string replay_command(const wishes& from, std::uint64_t seed) {
  auto text = "praetor sim --seed " + std::to_string(seed) + " --nodes " +
              std::to_string(from.nodes) + " --seconds " +
              std::to_string(from.seconds);
  if (from.faults)
    text += std::string(" --profile ") + from.faults->name;
  return text;
}

void print_summary(const wishes& from, const run_result& result, double took,
                   std::ostream& out) {
  auto& c = result.counts;
  auto& u = result.users;
  out << std::fixed << std::setprecision(1) << "seed " << from.seed << ", "
      << from.nodes << " servers, profile "
      << (from.faults ? from.faults : &profiles()[0])->name
      << ", fault sequence "
      << (result.fault_sequence.empty() ? "none" : result.fault_sequence)
      << "\n"
      << "  time        " << in_seconds(result.time) << " s virtual in "
      << std::setprecision(2) << took << " s, "
      << static_cast<long>(in_seconds(result.time) / std::max(took, 1e-6))
      << " times as fast\n"
      << "  messages    " << c.messages << " sent, " << c.delivered
      << " delivered, " << c.dropped << " lost, " << c.doubled
      << " duplicated; actor messages: " << c.steps << "\n"
      << "  log         " << result.entries << " entries, " << c.elections
      << " elections, " << c.snapshots_taken << " snapshots installed\n"
      << "  clients     " << u.asked << " requests, " << u.done
      << " completed, " << u.refused << " rejected, " << u.in_doubt
      << " indeterminate; " << u.locks << " locks, " << u.watched
      << " watch responses\n"
      << "  agents      " << result.deeds << " service and check updates, "
      << result.renewals << " session renewals\n"
      << "  checked     " << result.operations << " operations in "
      << result.states << " states"
      << (result.is_undecided ? ", inconclusive\n" : "\n") << "  faults     ";
  for (auto& [name, count] : c.faults)
    out << " " << name << " " << count;
  out << "\n  trace hash  " << std::hex << std::setfill('0') << std::setw(16)
      << result.hash << std::dec << std::setfill(' ') << "\n"
      << (result.passed() ? "passed" : "FAILED: " + result.violation) << "\n";
}

// Writes the servers' logs between the lines of the trace.
class line_log final
    : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
public:
  explicit line_log(std::ostream& to) : to_(to) {}

protected:
  void sink_it_(const spdlog::details::log_msg& what) override {
    to_ << "  log: "
        << std::string_view(what.payload.data(), what.payload.size()) << "\n";
  }
  void flush_() override {}

private:
  std::ostream& to_;
};

// Nothing when the file cannot be written; an empty sink without `--trace`.
std::optional<trace::line_sink>
open_trace(const wishes& from, std::ofstream& lines, std::ostream& err) {
  if (from.trace_file.empty())
    return trace::line_sink{};
  lines.open(from.trace_file);
  if (!lines) {
    err << "failed to open the trace file: " << from.trace_file << ": "
        << std::strerror(errno) << "\n";
    return std::nullopt;
  }
  spdlog::set_default_logger(std::make_shared<spdlog::logger>(
      "sim", std::make_shared<line_log>(lines)));
  spdlog::set_level(spdlog::level::info);
  return [&lines](std::string_view line) { lines << line; };
}

// Empty, or what is wrong with the options for the picture.
std::string check_picture(const wishes& from,
                          const std::vector<std::string>& nodes) {
  auto& closer = from.closer;
  auto is_part = closer.from > span{} || closer.upto || !closer.only.empty();
  if (is_part && from.picture.empty() && from.hunt == 0)
    return "--from, --until and --only require --picture";
  if (closer.upto && *closer.upto <= closer.from)
    return "--until must be later than --from";
  auto why = check_only(closer.only, nodes);
  return why.empty() ? "" : "--only: " + why;
}

// Returns an error message, or an empty text.
std::string write_picture(const recorded_run& run, const std::string& path,
                          const picture_options& closer) {
  if (closer.from >= run.end - run.begin)
    return "failed to draw the timeline: --from is past the end of the run, "
           "which lasted " +
           format_duration(run.end - run.begin);
  auto is_page = path.ends_with(".html") || path.ends_with(".htm");
  std::ofstream file(path, std::ios::binary);
  file << (is_page ? draw_page(run, closer) : draw(run, closer));
  return file.flush() ? ""
                      : "failed to write the timeline: " + path + ": " +
                            std::strerror(errno);
}

int run_one(const wishes& from, std::ostream& out, std::ostream& err) {
  auto chosen = to_run(from);
  std::ofstream lines;
  auto sink = open_trace(from, lines, err);
  if (!sink)
    return 1;
  chosen.world.lines = *sink;
  chosen.records = !from.picture.empty();
  auto began = std::chrono::steady_clock::now();
  auto result = run(chosen);
  auto took =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - began)
          .count();
  print_summary(from, result, took, out);
  if (!from.picture.empty()) {
    result.recorded.title = replay_command(from, from.seed);
    auto why = write_picture(result.recorded, from.picture, from.closer);
    if (!why.empty()) {
      err << why << "\n";
      return 1;
    }
  }
  return result.passed() ? 0 : 1;
}

int run_script(const wishes& from, std::ostream& out, std::ostream& err) {
  auto story = read_script(from.script);
  if (!story) {
    err << story.failure().text << "\n";
    return 1;
  }
  auto setup = setup_of(*story);
  auto nodes = server_names(setup.nodes, !setup.has_storm);
  if (auto why = check_picture(from, nodes); !why.empty()) {
    err << "praetor sim: " << why << "\n";
    return 1;
  }
  std::ofstream lines;
  auto sink = open_trace(from, lines, err);
  if (!sink)
    return 1;
  auto done = play(*story, {*sink, !from.picture.empty()});
  out << from.script << ": " << done.steps << " steps, " << std::fixed
      << std::setprecision(1) << in_seconds(done.time) << " s virtual, "
      << (done.passed() ? "passed" : "FAILED: " + done.failure) << "\n";
  if (!from.picture.empty()) {
    done.recorded.title = from.script;
    auto why = write_picture(done.recorded, from.picture, from.closer);
    if (!why.empty()) {
      err << why << "\n";
      return 1;
    }
  }
  return done.passed() ? 0 : 1;
}

int run_shrink(const wishes& from, std::ostream& out, std::ostream& err) {
  auto story = from.script.empty() ? parse_script(story_of(to_run(from)))
                                   : read_script(from.script);
  auto found = story ? shrink(*story) : shrunk();
  if (found.failure.empty()) {
    err << (story ? "nothing to shrink: the run passes" : story.failure().text)
        << "\n";
    return 1;
  }
  out << "# " << found.failure.substr(0, found.failure.find('\n')) << "\n"
      << found.story;
  err << story->size() << " steps reduced to "
      << std::ranges::count(found.story, '\n') << " in " << found.tries
      << " runs\n";
  return 0;
}

bool write_coverage(const wishes& from, const coverage& covered,
                    std::uint64_t seeds, span time) {
  auto& faults = from.faults ? *from.faults : profiles()[0];
  std::vector<std::string> possible;
  for (auto kind : faults.kinds)
    possible.emplace_back(name_of(kind));
  for (auto* one : sequences_of(faults))
    possible.emplace_back(one->name);
  auto title = "`" + replay_command(from, from.seed) + " --hunt " +
               std::to_string(seeds) + "` ran for " +
               std::to_string(time / 1min) + " virtual minutes.";
  std::ofstream file(from.coverage_file);
  return !(file << covered.page(title, possible) << std::flush).fail();
}

int run_many(const wishes& from, std::ostream& out, std::ostream& err) {
  hunt_options chosen;
  chosen.each = to_run(from);
  chosen.first_seed = from.seed;
  chosen.seeds = from.hunt;
  chosen.jobs =
      from.jobs > 0 ? static_cast<unsigned>(from.jobs) : usable_cores();
  std::uint64_t done = 0;
  std::uint64_t undecided = 0;
  span time{};
  coverage covered;
  auto began = std::chrono::steady_clock::now();
  auto failed = hunt(chosen, [&](const hunted& one) {
    ++done;
    undecided += one.is_undecided;
    time += one.time;
    covered.add(one.covered);
    // Progress is for terminals; a file gets only the last line.
    if (done < from.hunt && ::isatty(STDERR_FILENO) == 0)
      return;
    auto took =
        std::chrono::duration<double>(std::chrono::steady_clock::now() - began)
            .count();
    err << "\r" << done << " of " << from.hunt << " seeds, " << std::fixed
        << std::setprecision(0) << in_seconds(time) / 60 << " virtual minutes, "
        << in_seconds(time) / std::max(took, 1e-6) << " times real time   "
        << std::flush;
  });
  err << "\n";
  if (undecided > 0)
    err << undecided
        << " runs were inconclusive: the linearizability check reached its "
           "search limit\n";
  bool is_written =
      from.coverage_file.empty() || write_coverage(from, covered, done, time);
  if (!is_written)
    err << "failed to write the coverage report: " << from.coverage_file << ": "
        << std::strerror(errno) << "\n";
  if (!failed) {
    out << from.hunt << " seeds passed\n";
    return is_written ? 0 : 1;
  }
  out << "seed " << failed->seed << " FAILED: " << failed->why << "\n"
      << "replay it: " << replay_command(from, failed->seed) << "\n";
  auto path = from.picture.empty()
                  ? "sim-seed-" + std::to_string(failed->seed) + ".html"
                  : from.picture;
  auto again = chosen.each;
  again.world.seed = failed->seed;
  auto drawn = film(again, [&](recorded_run run) {
    run.title = replay_command(from, failed->seed);
    run.failure = failed->why;
    return write_picture(run, path, from.closer).empty();
  });
  if (drawn)
    out << "timeline: " << path << "\n";
  else
    err << "failed to write the timeline: " << path << "\n";
  return 1;
}

} // namespace

int command(const std::vector<std::string>& args, std::ostream& out,
            std::ostream& err) {
  wishes from;
  if (auto why = read_options(args, from); !why.empty()) {
    err << "praetor sim: " << why << "\n";
    return 1;
  }
  if (from.help) {
    print_help(out);
    return 0;
  }
  // The servers' logs would disturb the output.
  spdlog::set_level(spdlog::level::off);
  if (from.shrinks)
    return run_shrink(from, out, err);
  if (!from.script.empty())
    return run_script(from, out, err);
  if (auto why = check_picture(from, server_names(from.nodes, false));
      !why.empty()) {
    err << "praetor sim: " << why << "\n";
    return 1;
  }
  return from.hunt > 0 ? run_many(from, out, err) : run_one(from, out, err);
}

} // namespace praetor::actors::sim
