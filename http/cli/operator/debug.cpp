// debug: collects an agent's state, metrics and log into one archive.

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/doctor/features.hpp"
#include "http/gzip.hpp"
#include "http/tar.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <ctime>
#include <deque>
#include <filesystem>
#include <ostream>
#include <thread>
#include <utility>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

using steady_clock = std::chrono::steady_clock;

constexpr span duration_min = std::chrono::seconds(10);
constexpr span interval_min = std::chrono::seconds(5);
constexpr long long profile_seconds_max = 600; // that agents allow
// The longest delay before an interrupt is noticed between requests.
constexpr std::chrono::milliseconds pause(100);

struct debug_options {
  bool archive = true;
  std::vector<std::string> capture;
  span duration = std::chrono::minutes(2);
  span interval = std::chrono::seconds(30);
  std::string output;

  bool wants(const char* what) const {
    return std::find(capture.begin(), capture.end(), what) != capture.end();
  }

  std::string problem() {
    if (duration < duration_min)
      return "duration must be longer than 10s";
    // Consul's message says 10s although its limit is 5s.
    if (interval < interval_min)
      return "interval must be longer than 10s";
    if (duration < interval)
      return "duration (" + format_duration(duration) +
             ") must be longer than interval (" + format_duration(interval) +
             ")";
    const std::vector<std::string> known{"metrics", "logs",  "pprof",
                                         "host",    "agent", "cluster"};
    if (wants("ports"))
      return "the target ports is not supported: use troubleshoot ports";
    // Current Consul calls the target "cluster" "members".
    for (const auto& what : capture)
      if (what != "members" && std::ranges::count(known, what) == 0)
        return "target not found: " + what;
    if (capture.empty())
      capture = known;
    return "";
  }
};

/// "2020-01-02 03:04:05 +0000 UTC"
std::string utc_now() {
  auto now = static_cast<std::time_t>(doctor::seconds_now());
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  char out[64]; // twice what the format needs
  return {out, std::strftime(out, sizeof out, "%Y-%m-%d %H:%M:%S +0000 UTC",
                             &parts)};
}

std::string indented_json(const std::string& text) {
  auto parsed = parse_json_document(text);
  return parsed ? indented(*parsed, "\t") : text;
}

struct collector {
  call& c;
  client::client& api;
  debug_options& options;
  std::string version;
  std::vector<std::pair<std::string, std::string>> files; // name, content
  result<std::string> profile = std::string();            // of the round
  result<std::string> trace = std::string(); // of agents that have one

  void report(const std::string& name, const error& failure) {
    c.refuse("==> Capture of " + name + " failed: " + failure.text);
  }

  void fetch(const std::string& name, const std::string& path, bool wan) {
    client::request ask{.path = path};
    ask.add_if(wan, "wan", "1");
    auto got = api.call_ok(ask);
    if (!got)
      report(name, got.failure());
    else
      files.emplace_back(name, indented_json(got->body));
  }

  /// Nothing if the agent has no such profile. 0 seconds: it is of one moment.
  result<std::string> read_profile(const char* name, long long seconds = 0) {
    client::request ask{.path = std::string("/debug/pprof/") + name};
    ask.stop = &stop_requested();
    ask.add_if(seconds > 0, "seconds", std::to_string(seconds));
    auto got = api.call(ask);
    if (got && got->status == 200)
      return std::move(got->body);
    if (stop_requested() || (got && (got->status == 404 || got->status == 501)))
      return std::string();
    return got ? client::unexpected(*got) : got.failure();
  }

  void add_profile(const std::string& name, result<std::string> bytes) {
    if (!bytes)
      report(name, bytes.failure());
    else if (!bytes->empty())
      files.emplace_back(name, *std::move(bytes));
  }

  void capture_static() {
    if (options.wants("host"))
      fetch("host.json", "/v1/agent/host", false);
    if (options.wants("agent"))
      fetch("agent.json", "/v1/agent/self", false);
    if (options.wants("cluster"))
      fetch("cluster.json", "/v1/agent/members", true);
    if (options.wants("members"))
      fetch("members.json", "/v1/agent/members", true);
  }

  /// Reads the agent's log until `end`. A timer stops the request, because an
  /// agent that logs nothing would keep it open.
  std::string log_until(steady_clock::time_point end) {
    std::string text;
    std::atomic<bool> over = false;
    std::thread timer([&] {
      while (steady_clock::now() < end && !stop_requested())
        std::this_thread::sleep_for(pause);
      over.store(true);
    });
    client::request ask{.path = "/v1/agent/monitor"};
    ask.query.emplace_back("loglevel", "DEBUG");
    ask.stop = &over;
    ask.sink = [&](std::string_view bytes) {
      text += bytes;
      return true;
    };
    // The timer cancels the call; the text that arrived is the result.
    if (auto ended = api.call_ok(ask); !ended && !over)
      report("logs", ended.failure());
    timer.join();
    return text;
  }

  /// Metrics, log and profiles up to `end`.
  void capture_round(steady_clock::time_point end) {
    auto place = std::to_string(doctor::seconds_now()) + "/";
    std::vector<std::thread> profilers;
    if (options.wants("pprof")) {
      add_profile(place + "heap.prof", read_profile("heap"));
      add_profile(place + "goroutine.prof", read_profile("goroutine"));
      auto left =
          std::chrono::floor<std::chrono::seconds>(end - steady_clock::now());
      auto seconds =
          std::clamp<long long>(left.count(), 1, profile_seconds_max);
      profilers.emplace_back(
          [=, this] { profile = read_profile("profile", seconds); });
      profilers.emplace_back(
          [=, this] { trace = read_profile("trace", seconds); });
    }
    if (options.wants("metrics"))
      fetch(place + "metrics.json", "/v1/agent/metrics", false);
    if (options.wants("logs"))
      files.emplace_back(place + "consul.log", log_until(end));
    while (!stop_requested() && steady_clock::now() < end)
      std::this_thread::sleep_for(pause);
    for (auto& one : profilers)
      one.join();
    add_profile(place + "profile.prof", std::exchange(profile, std::string()));
    add_profile(place + "trace.out", std::exchange(trace, std::string()));
  }

  /// False when a signal ended it before its time.
  bool capture_dynamic() {
    if (!options.wants("metrics") && !options.wants("logs") &&
        !options.wants("pprof"))
      return true;
    auto end = steady_clock::now() + options.duration;
    int rounds = 0;
    c.say("==> Beginning capture interval " + utc_now() + " (" +
          std::to_string(rounds) + ")");
    while (!stop_requested() && steady_clock::now() < end) {
      capture_round(std::min(end, steady_clock::now() + options.interval));
      ++rounds;
    }
    if (stop_requested())
      return false;
    c.say("==> Capture successful " + utc_now() + " (" +
          std::to_string(rounds) + ")");
    return true;
  }

  void index() {
    json::array targets(options.capture.begin(), options.capture.end());
    json::value about{{"Version", 1},
                      {"AgentVersion", version},
                      {"Interval", format_duration(options.interval)},
                      {"Duration", format_duration(options.duration)},
                      {"Targets", targets}};
    files.emplace_back("index.json", indented(about, "\t"));
  }

  status write_file(const std::string& name, const std::string& bytes) {
    std::error_code ignored;
    auto folder = std::filesystem::path(name).parent_path();
    if (!folder.empty())
      std::filesystem::create_directories(folder, ignored);
    return write_secret_file(name, bytes, if_there::replace);
  }

  // The files are in a directory of the archive that is named after -output.
  status write_bundle(const std::string& archive_path) {
    auto directory = std::filesystem::path(options.output).filename().string();
    std::deque<std::string> paths; // owns the names that `entries` points to
    std::vector<tar_entry> entries;
    for (const auto& [name, content] : files) {
      auto& path = paths.emplace_back(directory).append("/").append(name);
      entries.push_back({path, content});
    }
    auto tar =
        write_tar(entries, {.mode = 0644,
                            .modified_unix_seconds = doctor::seconds_now()});
    return write_file(archive_path, gzip(tar));
  }

  int save() {
    if (!options.archive) {
      for (const auto& [name, bytes] : files)
        if (auto ok = write_file(options.output + "/" + name, bytes); !ok)
          return c.refuse("==> Failed to write the debug directory", ok);
      return c.say("Saved debug directory: " + options.output);
    }
    auto name = options.output + ".tar.gz";
    if (auto ok = write_bundle(name); !ok)
      return c.refuse("==> Archive creation failed", ok);
    return c.say("    Saved debug archive: " + name);
  }
};

void announce(const collector& work) {
  const auto& o = work.options;
  auto output = o.output + (o.archive ? ".tar.gz" : "");
  work.c.say("==> Starting debugger and capturing static information...");
  work.c.say("     Agent Version: '" + work.version + "'");
  work.c.say("          Interval: '" + format_duration(o.interval) + "'");
  work.c.say("          Duration: '" + format_duration(o.duration) + "'");
  work.c.say("            Output: '" + output + "'");
  work.c.say("           Capture: '" + join_with(o.capture, ", ") + "'");
}

} // namespace

int debug(call& c) {
  debug_options options;
  c.flags.boolean("archive", options.archive,
                  "Write a .tar.gz archive. Set to false to write a directory. "
                  "Defaults to true.");
  c.flags.texts(
      "capture", options.capture,
      "Data to capture: agent, host, cluster (or members), metrics, logs or "
      "pprof. Defaults to all.");
  c.flags.duration("duration", options.duration,
                   "Total capture time, at least 10s. Defaults to 2m.");
  c.flags.duration("interval", options.interval,
                   "Interval between captures of metrics, logs and profiles, "
                   "at least 5s. Defaults to 30s.");
  c.flags.text("output", options.output,
               "Path of the archive, without the extension. Defaults to a "
               "timestamped name in the current directory.");
  auto api = c.begin([&] {
    return !c.arguments().empty()
               ? "==> debug: Too many arguments provided, expected 0"
               : "";
  });
  if (!api)
    return api.exit_code();
  const std::string failed = "==> Capture validation failed: ";
  if (auto problem = options.problem(); !problem.empty())
    return c.refuse(failed + problem);
  auto self = api->call_ok({.path = "/v1/agent/self"});
  if (!self)
    return c.refuse(failed +
                    "error querying target agent: " + self.failure().text +
                    ". verify connectivity and agent address");
  auto parsed = parse_json_document(self->body);
  if (!parsed)
    return c.refuse(failed + parsed.failure().text);
  auto& allowed = member_of(member_of(*parsed, "DebugConfig"), "EnableDebug");
  if (options.wants("pprof") && allowed != json::value(true)) {
    std::erase(options.capture, "pprof");
    c.refuse("[WARN] Unable to capture pprof. Set enable_debug to true on "
             "target agent to enable profiling.");
  }
  if (options.output.empty())
    options.output =
        c.self.command + "-debug-" + std::to_string(doctor::seconds_now());
  // Each entry of a tar has 100 bytes for its path, the folder included.
  constexpr std::size_t folder_max = 60;
  if (std::filesystem::path(options.output).filename().string().size() >
      folder_max)
    return c.refuse(failed + "the file name of -output is longer than " +
                    std::to_string(folder_max) + " bytes");
  collector work{
      c, *api, options, text_of(member_of(*parsed, "Config"), "Version"), {}};
  stop_requested(); // from here on a signal ends the work in good order
  announce(work);
  work.capture_static();
  if (!work.capture_dynamic())
    c.refuse("==> Error encountered during collection: stopping collection due "
             "to shutdown signal");
  work.index();
  return work.save();
}

} // namespace praetor::http::cli
