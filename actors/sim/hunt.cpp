#include "actors/sim/hunt.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <malloc.h>
#include <sstream>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::actors::sim {
namespace {

// The limit of a failed run's output.
constexpr std::size_t words_max = 32 * 1024;
constexpr std::uint64_t process_seeds_max = 32;
constexpr int kept_heap_bytes = 128 << 20;
// Follows what a process tells of a seed that has passed.
constexpr char passed_mark = '\f';

// A run in a child process. It writes to files in memory, which never make it
// wait for its parent.
class child_run {
public:
  explicit child_run(const apart_run& work) {
    PRAETOR_ASSERT(words_ >= 0 && told_ >= 0);
    std::fflush(nullptr);
    pid_ = fork();
    PRAETOR_ASSERT(pid_ >= 0);
    if (pid_ > 0)
      return;
    std::signal(SIGABRT, SIG_DFL);
    rlimit none{0, 0};
    setrlimit(RLIMIT_CORE, &none);
    dup2(words_, STDERR_FILENO);
    // Each run frees all its memory, and the next one needs as much.
    mallopt(M_TRIM_THRESHOLD, kept_heap_bytes);
    mallopt(M_MMAP_THRESHOLD, kept_heap_bytes / 8);
    auto failure = work([this](std::string_view text) { write(told_, text); });
    write(words_, failure);
    _exit(failure.empty() ? 0 : 1);
  }

  // Waits only for this child, as the caller may have others.
  run_output finish() {
    int state = 0;
    PRAETOR_ASSERT(waitpid(pid_, &state, 0) == pid_);
    run_output out{take(words_).substr(0, words_max), take(told_)};
    if (WIFSIGNALED(state))
      out.failure +=
          std::string("terminated by signal: ") + strsignal(WTERMSIG(state));
    else if (WEXITSTATUS(state) == 0)
      out.failure.clear();
    else if (out.failure.empty())
      out.failure = "exited with status " + std::to_string(WEXITSTATUS(state));
    return out;
  }

private:
  static void write(int file, std::string_view text) {
    if (::write(file, text.data(), text.size()) < 0)
      _exit(3);
  }
  static std::string take(int file) {
    std::string text(static_cast<std::size_t>(lseek(file, 0, SEEK_END)), '\0');
    PRAETOR_ASSERT(pread(file, text.data(), text.size(), 0) >= 0);
    ::close(file);
    return text;
  }

  int words_ = memfd_create("words", 0);
  int told_ = memfd_create("told", 0);
  pid_t pid_ = 0;
};

// Runs seeds one after the other, until one fails.
child_run begin_seeds(run_options chosen, std::uint64_t first,
                      std::uint64_t count) {
  return child_run([&](const trace::line_sink& tell) {
    for (std::uint64_t i = 0; i < count; ++i) {
      chosen.world.seed = first + i;
      auto result = run(chosen);
      tell(std::to_string(result.hash) + " " +
           std::to_string(result.time.count()) + " " +
           std::to_string(result.counts.messages) + " " +
           std::to_string(result.is_undecided) + " " + result.callers.encode() +
           "\n" + result.counts.covered.encode());
      if (!result.passed())
        return result.violation;
      tell({&passed_mark, 1});
    }
    return std::string();
  });
}

// A new process is slow for a while, so a hunt that lasts gives each more
// seeds. After a failure, the others of that process are never run.
std::uint64_t seeds_at_once(const hunt_options& chosen, std::uint64_t begun) {
  auto share = std::min(begun, (chosen.seeds - begun) / chosen.jobs);
  return chosen.goes_on
             ? 1
             : std::clamp<std::uint64_t>(share / 2, 1, process_seeds_max);
}

hunted hunted_of(std::uint64_t seed, run_output said) {
  hunted found{seed, said.failure.empty(), std::move(said.failure)};
  std::int64_t time = 0;
  std::istringstream line(said.told);
  line >> found.hash >> time >> found.messages >> found.is_undecided;
  found.callers = caller_report::decode(line);
  found.time = span{time};
  found.covered = coverage::decode(said.told.substr(said.told.find('\n') + 1));
  return found;
}

std::vector<hunted> all_hunted(std::uint64_t seed, run_output said) {
  std::vector<hunted> all;
  for (std::size_t end; (end = said.told.find(passed_mark)) != said.told.npos;
       said.told.erase(0, end + 1))
    all.push_back(hunted_of(seed++, {{}, said.told.substr(0, end)}));
  if (!said.failure.empty())
    all.push_back(hunted_of(seed, std::move(said)));
  return all;
}

// Of the child process that draws; its signal handler needs them.
recording* filmed = nullptr;
std::function<bool(recorded_run)> draw_film;

[[noreturn]] void draw_and_exit(recorded_run run) {
  _exit(draw_film(std::move(run)) ? 0 : 1);
}

} // namespace

bool film(run_options chosen, std::function<bool(recorded_run)> draw) {
  std::fflush(nullptr);
  auto child = fork();
  PRAETOR_ASSERT(child >= 0);
  if (child == 0) {
    constexpr unsigned film_seconds_max = 300;
    alarm(film_seconds_max);
    // The hunt has printed why the run failed.
    PRAETOR_ASSERT(std::freopen("/dev/null", "w", stderr));
    draw_film = std::move(draw);
    chosen.records = true;
    chosen.on_record = [](recording& one) { filmed = &one; };
    // An assertion failed in this very thread, between two allocations, so that
    // the handler may do more than signal handlers otherwise may.
    std::signal(SIGABRT, [](int) {
      std::signal(SIGABRT, SIG_DFL);
      if (filmed)
        draw_and_exit(filmed->take({}, {}));
    });
    draw_and_exit(run(chosen).recorded);
  }
  int state = 0;
  PRAETOR_ASSERT(waitpid(child, &state, 0) == child);
  return WIFEXITED(state) && WEXITSTATUS(state) == 0;
}

std::optional<hunted> hunt(const hunt_options& chosen,
                           const std::function<void(const hunted&)>& report) {
  std::map<std::uint64_t, child_run> running; // by their first seeds
  std::optional<hunted> first;
  auto next = chosen.first_seed;
  auto end = chosen.first_seed + chosen.seeds;
  while (next < end || !running.empty()) {
    auto stops = first && !chosen.goes_on;
    if (next < end && running.size() < chosen.jobs && !stops) {
      auto count = seeds_at_once(chosen, next - chosen.first_seed);
      running.emplace(next, begin_seeds(chosen.each, next, count));
      next += count;
      continue;
    }
    if (running.empty())
      break;
    auto oldest = running.extract(running.begin());
    for (auto& found : all_hunted(oldest.key(), oldest.mapped().finish())) {
      report(found);
      if (!found.passed && !first)
        first = found;
    }
  }
  return first;
}

run_output run_apart(const apart_run& work) {
  return child_run(work).finish();
}

} // namespace praetor::actors::sim
