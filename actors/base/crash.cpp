#include "actors/base/crash.hpp"

#include "actors/base/log_queue.hpp"
#include "actors/base/stack_walk.hpp"
#include "actors/base/version.hpp"

#include <backtrace.h>

#include <algorithm>
#include <atomic>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

// Everything here may run after the heap is damaged or while its lock is held:
// it writes from the stack, and libbacktrace maps the memory that it needs.

constexpr std::size_t path_bytes_max = 4096;
constexpr std::size_t function_bytes_max = 200;
constexpr int frames_max = 64;
// Reading the symbols of a program takes far less; a report that hangs must
// not keep a dead node alive.
constexpr unsigned report_seconds_max = 10;

char log_path[path_bytes_max];
std::atomic<bool> is_reporting{false};
volatile std::sig_atomic_t fatal_signal = SIGABRT;

// Drops the text if standard error stays full, and then waits no more until a
// write has succeeded.
ssize_t write_standard_error(void*, const char* text, std::size_t size) {
  constexpr int wait_ms_max = 500;
  static std::atomic<bool> is_blocked{false};
  for (std::size_t done = 0; done < size;) {
    pollfd output{STDERR_FILENO, POLLOUT, 0};
    is_blocked = ::poll(&output, 1, is_blocked ? 0 : wait_ms_max) == 0;
    if (is_blocked)
      break;
    const auto written = ::write(STDERR_FILENO, text + done,
                                 std::min<std::size_t>(size - done, PIPE_BUF));
    if (written <= 0)
      break;
    done += static_cast<std::size_t>(written);
  }
  return static_cast<ssize_t>(size);
}

struct report {
  int file = -1;
  int frame = 0;

  void write(const char* text) const {
    write_standard_error(nullptr, text, std::strlen(text));
    if (file >= 0 && ::write(file, text, std::strlen(text)) < 0)
      return; // nobody is left to be told
  }
};

[[noreturn]] void end_by(int signal) {
  std::signal(signal, SIG_DFL);
  sigset_t one;
  sigemptyset(&one);
  sigaddset(&one, signal);
  pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
  ::raise(signal);
  ::_exit(128 + signal);
}

const char* words_for(int signal) {
  switch (signal) {
  case SIGSEGV:
    return "segmentation fault";
  case SIGBUS:
    return "bus error";
  case SIGFPE:
    return "arithmetic error";
  case SIGILL:
    return "illegal instruction";
  default:
    return "aborted: an assertion failed, or an exception was not caught";
  }
}

int on_frame(void* data, std::uintptr_t at, const char* file, int line,
             const char* function) {
  auto& to = *static_cast<report*>(data);
  char name[function_bytes_max] = "?";
  if (function)
    short_function_name(function, name, sizeof name);
  char text[function_bytes_max + path_bytes_max / 8];
  if (file)
    std::snprintf(text, sizeof text, "    #%-2d %s (%.300s:%d)\n", to.frame,
                  name, file, line);
  else
    std::snprintf(text, sizeof text, "    #%-2d %s (0x%llx)\n", to.frame, name,
                  static_cast<unsigned long long>(at));
  to.write(text);
  return ++to.frame >= frames_max;
}

// Without debug information, names come from the table of symbols.
void on_symbol(void* data, std::uintptr_t at, const char* name, std::uintptr_t,
               std::uintptr_t) {
  on_frame(data, at, nullptr, 0, name);
}

void on_problem(void* data, const char* what, int) {
  auto& to = *static_cast<report*>(data);
  to.write("    no backtrace: ");
  to.write(what);
  to.write("\n");
}

struct walk {
  report* to;
  backtrace_state* state;
};

int on_address(void* data, std::uintptr_t at) {
  auto& now = *static_cast<walk*>(data);
  backtrace_syminfo(now.state, at, on_symbol, on_problem, now.to);
  return now.to->frame >= frames_max;
}

void on_fatal(int signal, siginfo_t* about, void*) {
  give_up_stack_walk();
  // One thread reports; others that fail meanwhile wait for its end.
  if (is_reporting.exchange(true))
    for (;;)
      ::pause();
  fatal_signal = signal;
  std::signal(SIGALRM, [](int) { end_by(fatal_signal); });
  ::alarm(report_seconds_max);
  flush_log();
  report to;
  if (log_path[0])
    to.file = ::open(log_path, O_WRONLY | O_APPEND | O_CLOEXEC);
  char when[32] = "";
  char thread[16] = "";
  auto now = std::time(nullptr);
  std::tm parts{};
  if (::gmtime_r(&now, &parts))
    std::strftime(when, sizeof when, "%Y-%m-%dT%H:%M:%S.000Z", &parts);
  ::pthread_getname_np(::pthread_self(), thread, sizeof thread);
  char text[512];
  std::snprintf(text, sizeof text,
                "    %s [ERROR] agent: this process crashed: signal=%d "
                "reason=\"%s\" address=%p thread=%s version=%s pid=%d\n",
                when, signal, words_for(signal), about->si_addr, thread,
                product_version, static_cast<int>(::getpid()));
  to.write(text);
  if (auto* state = backtrace_create_state(nullptr, 1, on_problem, &to)) {
    walk all{&to, state};
    backtrace_simple(state, 1, on_address, on_problem, &all);
  }
  end_by(signal);
}

} // namespace

void report_crashes(const std::string& log_file) {
#ifdef __SANITIZE_ADDRESS__
  return; // the sanitizer's own report says more
#endif
  if (log_file.size() < sizeof log_path)
    std::strcpy(log_path, log_file.c_str());
  if (auto* stream = ::fopencookie(
          nullptr, "w", {nullptr, write_standard_error, nullptr, nullptr})) {
    static_cast<void>(std::setvbuf(stream, nullptr, _IONBF, 0));
    stderr = stream;
  }
  // A stack that has overflown cannot carry the handler of the main thread.
  static char spare_stack[64 * 1024];
  stack_t spare{};
  spare.ss_sp = spare_stack;
  spare.ss_size = sizeof spare_stack;
  ::sigaltstack(&spare, nullptr);
  struct sigaction act {};
  act.sa_sigaction = on_fatal;
  act.sa_flags = SA_SIGINFO | SA_ONSTACK;
  sigemptyset(&act.sa_mask);
  for (int one : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT})
    ::sigaction(one, &act, nullptr);
}

// The grammar of names in the Itanium C++ ABI, section 5.1, as far as it takes
// to find the parts "3foo3bar" of a nested name.
void short_function_name(const char* mangled, char* out, std::size_t size) {
  std::size_t used = 0;
  auto put = [&](const char* text, std::size_t length) {
    length = std::min(length, size - 1 - used);
    std::memcpy(out + used, text, length);
    used += length;
  };
  const char* at = mangled;
  bool is_local = false; // a lambda, or something static, in a function
  if (at[0] == '_' && at[1] == 'Z') {
    at += 2;
    for (; *at && std::strchr("ZNLKVRO", *at); ++at)
      is_local = is_local || *at == 'Z';
    if (std::strncmp(at, "St", 2) == 0) {
      put("std", 3);
      at += 2;
    }
  }
  while (*at >= '0' && *at <= '9') {
    std::size_t length = 0;
    for (; *at >= '0' && *at <= '9'; ++at)
      length = std::min<std::size_t>(length * 10 + (*at - '0'), 1u << 16);
    if (::strnlen(at, length) < length)
      break;
    if (used > 0)
      put("::", 2);
    if (std::strncmp(at, "_GLOBAL__N_", 11) == 0)
      put("(anonymous)", 11);
    else
      put(at, length);
    at += length;
  }
  if (used == 0)
    put(mangled, std::strlen(mangled));
  else if (is_local)
    put("::{local}", 9);
  out[used] = '\0';
}

} // namespace praetor::actors
