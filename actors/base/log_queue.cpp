#include "actors/base/log_queue.hpp"

#include <pthread.h>

#include <atomic>
#include <condition_variable>
#include <csignal>
#include <cstring>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

namespace praetor::actors {

struct log_queue::shared {
  const char* name = "";
  writer write;
  std::mutex mutex; // never held during a write
  std::condition_variable has_work;
  std::deque<std::string> lines;
  std::size_t bytes = 0;
  bool is_dropping = false;
  bool is_closed = false;
};

namespace {

using log_clock = std::chrono::steady_clock;

std::atomic<std::size_t> unwritten_log_lines{0};

struct log_health {
  struct destination {
    std::uint64_t dropped = 0;
    log_clock::time_point last_drop;
    std::optional<log_clock::time_point> writing_since;
  };
  std::mutex mutex;
  std::map<std::string_view, destination> destinations;
};

// Never destroyed, because the threads run until the process has ended.
log_health& health_of_log() {
  static auto* health = new log_health;
  return *health;
}

void set_writing_since(const char* name,
                       std::optional<log_clock::time_point> since) {
  auto& health = health_of_log();
  const std::scoped_lock guard(health.mutex);
  health.destinations[name].writing_since = since;
}

std::size_t queued_size(std::string_view line) {
  return line.size() + sizeof(std::string);
}

void* drain_log_queue(void* argument) {
  const std::unique_ptr<std::shared_ptr<log_queue::shared>> owner(
      static_cast<std::shared_ptr<log_queue::shared>*>(argument));
  auto& queue = **owner;
  ::pthread_setname_np(::pthread_self(), "praetor-log");
  for (;;) {
    std::unique_lock guard(queue.mutex);
    queue.has_work.wait(
        guard, [&] { return queue.is_closed || !queue.lines.empty(); });
    if (queue.lines.empty())
      return nullptr;
    const auto line = std::move(queue.lines.front());
    queue.lines.pop_front();
    queue.bytes -= queued_size(line);
    guard.unlock();
    set_writing_since(queue.name, log_clock::now());
    queue.write(line);
    set_writing_since(queue.name, std::nullopt);
    --unwritten_log_lines;
  }
}

} // namespace

log_queue::log_queue(std::shared_ptr<shared> state)
    : state_(std::move(state)) {}

result<std::unique_ptr<log_queue>> log_queue::start(const char* name,
                                                    writer write) {
  constexpr std::size_t stack_bytes = 512U << 10; // counts against RLIMIT_DATA
  auto state = std::make_shared<shared>();
  state->name = name;
  state->write = std::move(write);
  // The thread must not receive the signals that the main thread waits for.
  sigset_t blocked;
  sigset_t previous;
  sigemptyset(&blocked);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGUSR1, SIGCHLD})
    sigaddset(&blocked, number);
  ::pthread_sigmask(SIG_BLOCK, &blocked, &previous);
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  ::pthread_attr_setstacksize(&attributes, stack_bytes);
  ::pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  auto* owner = new std::shared_ptr<shared>(state);
  pthread_t thread{};
  const int failure =
      ::pthread_create(&thread, &attributes, drain_log_queue, owner);
  ::pthread_attr_destroy(&attributes);
  ::pthread_sigmask(SIG_SETMASK, &previous, nullptr);
  if (failure == 0)
    return std::make_unique<log_queue>(std::move(state));
  delete owner;
  return fail(errc::io, std::string("failed to start a thread for the log: ") +
                            std::strerror(failure));
}

log_queue::~log_queue() {
  const std::scoped_lock guard(state_->mutex);
  state_->is_closed = true;
  state_->has_work.notify_one();
}

bool log_queue::push(std::string_view line) {
  auto& queue = *state_;
  std::unique_lock guard(queue.mutex);
  queue.is_dropping = queue.bytes >= bytes_max / (queue.is_dropping ? 2 : 1);
  if (queue.is_dropping) {
    count_dropped_log_line(queue.name);
    return false;
  }
  queue.lines.emplace_back(line);
  queue.bytes += queued_size(line);
  ++unwritten_log_lines;
  guard.unlock();
  queue.has_work.notify_one();
  return true;
}

void count_dropped_log_line(const char* destination) {
  auto& health = health_of_log();
  const std::scoped_lock guard(health.mutex);
  auto& losses = health.destinations[destination];
  ++losses.dropped;
  losses.last_drop = log_clock::now();
}

status log_output_status() {
  constexpr auto write_time_max = std::chrono::seconds(5);
  constexpr auto drop_report_time = std::chrono::minutes(1);
  auto& health = health_of_log();
  const auto now = log_clock::now();
  const std::scoped_lock guard(health.mutex);
  for (const auto& [name, output] : health.destinations) {
    if (output.dropped > 0 && now - output.last_drop < drop_report_time)
      return fail(errc::io, "lines dropped for " + std::string(name) + ": " +
                                std::to_string(output.dropped));
    if (now - output.writing_since.value_or(now) >= write_time_max)
      return fail(errc::io, std::string(name) + " is blocked");
  }
  return {};
}

// It polls, because a thread that has crashed may hold any lock.
void flush_log(span limit) {
  const auto deadline = log_clock::now() + limit;
  while (unwritten_log_lines > 0 && log_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

} // namespace praetor::actors
