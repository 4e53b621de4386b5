#include "http/cli/watchdog.hpp"

#include "http/cli/process_tree.hpp"
#include "protocol/health/wording.hpp"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

// Time between SIGTERM and SIGKILL. The session of a lock is no longer renewed,
// and may have as little as 5 s left.
constexpr std::chrono::seconds orphan_kill_grace(2);

bool has_controlling_terminal() {
  int terminal = ::open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (terminal >= 0)
    ::close(terminal);
  return terminal >= 0;
}

// The pipe delivers the ID of the command, and ends when the parent has died.
[[noreturn]] void run_command_watchdog(int pipe, bool has_own_group) {
  ::prctl(PR_SET_NAME, "lock-watchdog"); // so that `killall praetor` spares it
  int command = 0;
  while (true) {
    auto count = ::read(pipe, &command, sizeof command);
    if (count == 0)
      break;
    if (count < 0 && errno != EINTR)
      ::_exit(1);
  }
  if (command > 0) {
    process_tree processes(command);
    if (has_own_group)
      processes.assume_root_terminated();
    processes.stop(orphan_kill_grace);
  }
  ::_exit(0);
}

} // namespace

result<std::unique_ptr<command_watchdog>> command_watchdog::start() {
  auto failure = [](int code) {
    return fail(errc::io, "failed to start the watchdog process: " +
                              health::system_error_text(code));
  };
  // Outside the foreground process group, a command could neither read from
  // the terminal nor receive Ctrl-Z.
  bool has_own_group = !has_controlling_terminal();
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    return failure(errno);
  int pid = ::fork();
  int fork_error = errno;
  if (pid == 0) {
    ::close(ends[1]);
    run_command_watchdog(ends[0], has_own_group);
  }
  ::close(ends[0]);
  if (pid < 0) {
    ::close(ends[1]);
    return failure(fork_error);
  }
  ::setpgid(pid, pid); // it must survive a signal to our process group
  return std::unique_ptr<command_watchdog>(
      new command_watchdog(pid, ends[1], has_own_group));
}

command_watchdog::~command_watchdog() {
  ::kill(pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR)
    continue;
  ::close(pipe_);
}

void command_watchdog::enroll() const {
  if (has_own_group_) {
    ::setpgid(0, 0);
    // This works even if the watchdog is killed as well. Without a group, the
    // children of a command that exits early could no longer be found.
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  }
  int pid = ::getpid();
  if (::write(pipe_, &pid, sizeof pid) < 0)
    ::_exit(127);
}

} // namespace praetor::http::cli
