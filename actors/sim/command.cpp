#include "actors/sim/command.hpp"

#include "actors/base/host_limits.hpp"
#include "actors/sim/command_options.hpp"
#include "actors/sim/faults/fault_sequences.hpp"
#include "actors/sim/hunt.hpp"
#include "actors/sim/scenario/shrink.hpp"
#include "protocol/base/duration.hpp"

#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <cstring>
#include <fstream>
#include <iomanip>
#include <iostream>

#include <unistd.h>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

run_options to_run(const command_options& from) {
  run_options each;
  each.world.seed = from.seed;
  each.world.nodes = from.nodes;
  each.storm_time = 1s * from.seconds;
  each.faults = from.faults;
  return each;
}

std::string replay_command(const command_options& from, std::uint64_t seed) {
  auto text = "praetor sim --seed " + std::to_string(seed) + " --nodes " +
              std::to_string(from.nodes) + " --seconds " +
              std::to_string(from.seconds);
  if (from.faults)
    text += std::string(" --profile ") + from.faults->name;
  return text;
}

void print_summary(const command_options& from, const run_result& result,
                   double took, std::ostream& out) {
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
      << " elections, " << c.snapshots_taken << " snapshots installed\n";
  if (result.callers.answers == 0) // applications replace these clients
    out << "  clients     " << u.asked << " requests, " << u.done
        << " completed, " << u.refused << " rejected, " << u.in_doubt
        << " indeterminate; " << u.locks << " locks, " << u.watched
        << " watch responses\n"
        << "  agents      " << result.deeds << " service and check updates, "
        << result.renewals << " session renewals\n"
        << "  checked     " << result.operations << " operations in "
        << result.states << " states"
        << (result.is_undecided ? ", inconclusive\n" : "\n");
  out << "  faults     ";
  for (auto& [name, count] : c.faults)
    out << " " << name << " " << count;
  out << "\n  trace hash  " << std::hex << std::setfill('0') << std::setw(16)
      << result.hash << std::dec << std::setfill(' ') << "\n"
      << result.callers.summary()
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
std::optional<trace::line_sink> open_trace(const command_options& from,
                                           std::ofstream& lines,
                                           std::ostream& err) {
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
std::string check_picture(const command_options& from,
                          const std::vector<std::string>& nodes) {
  auto& closer = from.timeline;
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

int run_one(const command_options& from, std::ostream& out, std::ostream& err) {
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
    auto why = write_picture(result.recorded, from.picture, from.timeline);
    if (!why.empty()) {
      err << why << "\n";
      return 1;
    }
  }
  return result.passed() ? 0 : 1;
}

int run_script(const command_options& from, std::ostream& out,
               std::ostream& err) {
  auto story = read_script(from.script);
  if (!story) {
    err << story.failure().text << "\n";
    return 1;
  }
  auto setup = setup_of(*story);
  if (from.faults)
    err << "praetor sim: --profile has no effect with --script; use the steps "
           "\"profile\" and \"storm\"\n";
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
  out << done.callers << from.script << ": " << done.steps << " steps, "
      << std::fixed << std::setprecision(1) << in_seconds(done.time)
      << " s virtual, "
      << (done.passed() ? "passed" : "FAILED: " + done.failure) << "\n";
  if (!from.picture.empty()) {
    done.recorded.title = from.script;
    auto why = write_picture(done.recorded, from.picture, from.timeline);
    if (!why.empty()) {
      err << why << "\n";
      return 1;
    }
  }
  return done.passed() ? 0 : 1;
}

int run_shrink(const command_options& from, std::ostream& out,
               std::ostream& err) {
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

bool write_coverage(const command_options& from, const coverage& covered,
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

int run_many(const command_options& from, std::ostream& out,
             std::ostream& err) {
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
  caller_report callers;
  auto began = std::chrono::steady_clock::now();
  auto failed = hunt(chosen, [&](const hunted& one) {
    ++done;
    undecided += one.is_undecided;
    time += one.time;
    covered.add(one.covered);
    callers.add(one.callers);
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
  out << callers.summary();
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
    return write_picture(run, path, from.timeline).empty();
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
  auto parsed = parse_command_options(args);
  if (!parsed) {
    err << "praetor sim: " << parsed.failure().text << "\n";
    return 1;
  }
  const auto& from = *parsed;
  if (from.help) {
    out << command_help();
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
