// lock: runs a command while it holds a key or a place of a semaphore.

#include "http/cli/child.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/lock_holder.hpp"
#include "http/cli/process_tree.hpp"
#include "http/cli/session.hpp"
#include "http/cli/watchdog.hpp"

#include <csignal>
#include <ostream>
#include <thread>

namespace praetor::http::cli {
namespace {

using clock = std::chrono::steady_clock;

// How often the child is checked for its end.
constexpr std::chrono::milliseconds child_poll(20);
// Time between SIGTERM and SIGKILL.
constexpr std::chrono::seconds kill_grace(5);
// SIGKILL is sent this long before the session can expire.
constexpr std::chrono::seconds kill_margin(1);

// A failed agent invalidates the session before its TTL, but the lock delay of
// 15 s then blocks other contenders for at least as long.
bool is_expiring(const kept_session& session) {
  return session.time_left() <= kill_grace;
}

struct lock_options {
  bool child_exit_code = false;
  bool pass_stdin = false;
  bool shell = true;
  bool verbose = false;
  std::int64_t monitor_retry = 3;
  std::int64_t holders = 1;
  std::string name;
  span timeout{};

  void declare(flag_set& to) {
    to.boolean("child-exit-code", child_exit_code,
               "Exit with code 2 if the child process fails.");
    to.boolean("pass-stdin", pass_stdin,
               "Pass standard input to the child process.");
    to.boolean("shell", shell,
               "Run the command with $SHELL, or /bin/sh if it is unset. "
               "Defaults to true.");
    to.boolean("verbose", verbose, "Enable verbose output.");
    to.number("monitor-retry", monitor_retry,
              "Number of times to retry a failed request while monitoring the "
              "lock before the lock is considered lost. Defaults to 3.");
    to.number("n", holders,
              "Maximum number of lock holders. A value above 1 creates a "
              "semaphore. Defaults to 1.");
    to.text("name", name, "Name of the session that holds the lock.");
    to.duration("timeout", timeout,
                "Maximum time to wait for the lock. Defaults to 0, which waits "
                "forever.");
    to.duration("try", timeout, "Deprecated: use -timeout.");
  }

  const char* problem() const {
    if (holders <= 0)
      return "Lock holder limit must be positive";
    if (timeout < span::zero())
      return "Timeout must be positive";
    if (monitor_retry < 0)
      return "Number for 'monitor-retry' must be >= 0";
    return nullptr;
  }
};

/// Waits for the lock. False: the timeout passed, or a signal came.
result<bool> acquire(lock_holder& wanted, const kept_session& session,
                     span timeout) {
  auto start = clock::now();
  while (!stop_requested() && !session.lost()) {
    auto used = clock::now() - start;
    if (timeout > span::zero() && used >= timeout)
      return false;
    span wait = block_for;
    if (timeout > span::zero())
      wait = std::min<span>(wait, timeout - used);
    auto got = wanted.attempt(wait);
    if (stop_requested())
      return false;
    // After an outage, the command starts only once the session is renewed.
    if (!got || (*got && !is_expiring(session)))
      return got;
    if (*got)
      std::this_thread::sleep_for(std::min<span>(delay_pause, wait));
  }
  return false;
}

/// Checks on a thread of its own that the lock is still held.
class guard {
public:
  guard(lock_holder& held, std::int64_t retries)
      : held_(held), retries_(retries), thread_([this] { look(); }) {}
  ~guard() {
    stop();
    thread_.join();
  }
  guard(const guard&) = delete;
  guard& operator=(const guard&) = delete;

  /// Ends the thread after its current query, which a release wakes.
  void stop() { stopping_.store(true); }
  bool lost() const { return lost_; }
  /// Once the lock is lost: the error that caused it, or empty.
  const std::string& failure() const { return failure_; }

private:
  void look() {
    auto left = retries_;
    while (!stopping_) {
      auto ours = held_.still_ours(stopping_);
      if (stopping_)
        return;
      if (!ours && left-- > 0) {
        std::this_thread::sleep_for(delay_pause);
        continue;
      }
      if (!ours || !*ours) {
        failure_ = ours ? "" : ours.failure().text;
        lost_.store(true);
        return;
      }
      left = retries_;
    }
  }

  lock_holder& held_;
  std::int64_t retries_;
  std::atomic<bool> stopping_ = false;
  std::string failure_; // written before lost_ is set
  std::atomic<bool> lost_ = false;
  std::thread thread_;
};

/// Ends the child, gently and then not, and returns how it ended.
std::string end(child& process, span grace) {
  process_tree tree(process.pid());
  // A child may know the signal that ended us, such as Ctrl-C's.
  if (stop_requested())
    process.send(stop_signal());
  tree.stop(grace);
  process.send(SIGKILL); // the tree is empty if /proc is not mounted
  return process.wait();
}

struct runner {
  call& c;
  client::client& api;
  const lock_options& options;
  std::string prefix;
  std::vector<std::string> words;
  bool is_cut_off = false; // the session could not be renewed
  // Canceling its query takes up to a second, so it outlives the release.
  std::optional<guard> monitor = std::nullopt;

  void note(const std::string& text) {
    if (options.verbose)
      c.say(text);
  }

  /// Runs the command; returns our exit code.
  int run_child(lock_holder& mine, const kept_session& session) {
    note("Starting handler");
    child_options how;
    how.words = words;
    how.shell = options.shell;
    how.pass_input = options.pass_stdin;
    how.environment = {{"CONSUL_LOCK_HELD", "true"}};
    auto watchdog = command_watchdog::start();
    how.before_exec = [&] { (*watchdog)->enroll(); };
    auto started =
        watchdog ? child::start(how) : result<child>(watchdog.failure());
    int failed = options.child_exit_code ? 2 : 0;
    if (!started) {
      c.refuse("Error starting handler: " + started.failure().text);
      return options.child_exit_code ? failed : 1;
    }
    const auto& held = monitor.emplace(mine, options.monitor_retry);
    while (!stop_requested() && !held.lost() && !session.lost() &&
           !is_cut_off) {
      if (auto ending = started->ended()) {
        if (!ending->empty())
          c.refuse("Error running handler: " + *ending);
        note("Child terminated, releasing lock");
        return ending->empty() ? 0 : failed;
      }
      std::this_thread::sleep_for(child_poll);
      is_cut_off = is_expiring(session);
    }
    bool is_lost = held.lost() || session.lost() || is_cut_off;
    if (is_cut_off)
      c.refuse("Failed to renew the session in time; stopping the command "
               "before the lock can expire");
    if (held.lost() && !held.failure().empty())
      c.refuse("Failed to monitor the lock: " + held.failure());
    note(is_lost ? "Lock lost, killing child"
                 : "Shutdown triggered, killing child");
    note("Terminating child pid " + std::to_string(started->pid()));
    auto grace = std::min<span>(kill_grace, session.time_left() - kill_margin);
    if (auto ending = end(*started, grace); !ending.empty())
      c.refuse("Error running handler: " + ending);
    note("Child terminated");
    return is_lost ? 1 : 0;
  }

  /// Releases the lock, and deletes its key unless others wait for it.
  int give_back(lock_holder& mine, int code) {
    if (monitor)
      monitor->stop();
    if (is_cut_off)
      return code; // the requests could block indefinitely
    if (auto released = mine.release(); !released)
      return c.refuse("Lock release failed: " + released.failure().text);
    auto clean = mine.clean_up();
    if (!clean)
      return c.refuse("Lock cleanup failed: " + clean.failure().text);
    note(*clean ? "Cleanup succeeded" : "Cleanup aborted, lock in use");
    return code;
  }
};

int run_locked(runner& r, const std::string& session_name) {
  bool shared = r.options.holders > 1;
  auto key = r.prefix.empty() ? ".lock" : r.prefix + "/.lock";
  r.note(shared ? "Setting up semaphore (limit " +
                      std::to_string(r.options.holders) +
                      ") at prefix: " + r.prefix
                : "Setting up lock at path: " + key);
  kept_session::options how;
  how.name = session_name;
  // Semaphores have no lock delay, so only the TTL may free a slot.
  how.has_node_check = !shared;
  auto session = kept_session::create(r.api, how);
  if (!session)
    return r.c.refuse("Lock setup failed: failed to create session: " +
                      session.failure().text);
  auto id = (*session)->id();
  auto wanted = shared
                    ? hold_place(r.api, r.prefix, id,
                                 static_cast<std::uint64_t>(r.options.holders))
                    : hold_key(r.api, key, id);
  r.note("Attempting lock acquisition");
  auto ours = acquire(*wanted, **session, r.options.timeout);
  if (!ours)
    return r.c.refuse("Lock acquisition failed: " + ours.failure().text);
  if (!*ours)
    return r.c.refuse("Shutdown triggered or timeout during lock acquisition");
  int code = r.give_back(*wanted, r.run_child(*wanted, **session));
  r.monitor.reset();
  return code;
}

} // namespace

int lock(call& c) {
  lock_options options;
  options.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  if (const char* problem = options.problem())
    return c.refuse(problem);
  auto words = c.arguments();
  if (words.size() > 1 && words[1] == "--")
    words.erase(words.begin() + 1);
  if (words.size() < 2)
    return c.refuse("Key prefix and child command must be specified");
  auto prefix = words[0];
  while (!prefix.empty() && prefix.front() == '/')
    prefix.erase(0, 1);
  while (!prefix.empty() && prefix.back() == '/')
    prefix.pop_back();
  std::string line;
  for (std::size_t i = 1; i < words.size(); ++i)
    line += (line.empty() ? "" : " ") + words[i];
  auto session_name = options.name.empty()
                          ? "Consul lock for '" + line + "' at '" + prefix + "'"
                          : options.name;
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  // From here on a signal ends the work in good order: a command that outlived
  // the lock would work unguarded.
  stop_requested();
  stop_on_hangup();
  if (auto there = api->call_ok({.path = "/v1/agent/self"}); !there)
    return c.refuse("Error querying Consul agent: " + there.failure().text);
  runner r{c, *api, options, prefix, {words.begin() + 1, words.end()}};
  int code = run_locked(r, session_name);
  if (stop_requested() && stop_signal() == SIGHUP) {
    // The caller shall see the end that the signal has by itself.
    std::signal(SIGHUP, SIG_DFL);
    std::raise(SIGHUP);
  }
  return code;
}

} // namespace praetor::http::cli
