#include "actors/lab/agent_process.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::actors::lab {
namespace {

// Where the child finds its machine's memory.
constexpr int machine_descriptor = 3;

error call_failed(const std::string& call) {
  return fail(errc::io, call + ": " + std::strerror(errno));
}

result<void*> map_machine(int memory) {
  auto* at = ::mmap(nullptr, sizeof(lab_machine), PROT_READ | PROT_WRITE,
                    MAP_SHARED, memory, 0);
  if (at == MAP_FAILED)
    return call_failed("failed to map the lab's shared memory");
  return at;
}

} // namespace

result<agent_process> agent_process::make(std::vector<std::string> flags,
                                          std::string log) {
  agent_process made;
  made.flags_ = std::move(flags);
  made.log_ = std::move(log);
  made.memory_ = ::memfd_create("lab-machine", MFD_CLOEXEC);
  if (made.memory_ < 0 || ::ftruncate(made.memory_, sizeof(lab_machine)) != 0)
    return call_failed("failed to create the lab's shared memory");
  auto at = map_machine(made.memory_);
  if (!at)
    return at.failure();
  made.machine_ = new (*at) lab_machine;
  made.machine_->forget_agent();
  return made;
}

status agent_process::start() {
  std::vector<const char*> words = {"praetor", "lab", "agent"};
  for (auto& one : flags_)
    words.push_back(one.c_str());
  words.push_back(nullptr);
  return start_child([&] {
    ::dup2(memory_, machine_descriptor);
    ::execv("/proc/self/exe", const_cast<char**>(words.data()));
    return 127;
  });
}

status agent_process::start_as_copy(const agent_main& run) {
  return start_child([&] {
    ::closefrom(STDERR_FILENO + 1);
    own_lab_machine = machine_;
    return run(flags_);
  });
}

status agent_process::start_child(const std::function<int()>& run) {
  if (is_up())
    return {};
  auto child = ::fork();
  if (child < 0)
    return call_failed("failed to start an agent process");
  if (child > 0) {
    pid_ = child;
    return {};
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setpgid(0, 0); // an interrupt at the terminal is for the lab
  int log = ::open(log_.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  ::dup2(log, STDOUT_FILENO);
  ::dup2(log, STDERR_FILENO);
  _exit(run());
}

void agent_process::kill() {
  if (!is_up())
    return;
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
  on_end();
}

// As with a simulated node, only a slow disk outlasts the agent.
void agent_process::on_end() {
  pid_ = 0;
  is_paused_ = false;
  machine_->is_disk_full = machine_->do_syncs_fail = false;
  machine_->forget_agent();
}

void agent_process::set_paused(bool on) {
  if (!is_up())
    return;
  ::kill(pid_, on ? SIGSTOP : SIGCONT);
  is_paused_ = on;
  // Signals are asynchronous, so a thread could still answer the next request.
  siginfo_t stopped{};
  while (on &&
         ::waitid(P_PID, static_cast<id_t>(pid_), &stopped,
                  WSTOPPED | WEXITED | WNOWAIT) != 0 &&
         errno == EINTR) {
  }
}

bool agent_process::is_up() {
  if (pid_ != 0 && ::waitpid(pid_, nullptr, WNOHANG) == pid_)
    on_end();
  return pid_ != 0;
}

status enter_machine() {
  struct stat facts {};
  if (::fcntl(machine_descriptor, F_GET_SEALS) < 0 ||
      ::fstat(machine_descriptor, &facts) != 0 ||
      facts.st_size != sizeof(lab_machine))
    return bad_input("\"praetor lab agent\" is an internal command; use "
                     "\"praetor lab -processes\"");
  auto at = map_machine(machine_descriptor);
  if (!at)
    return at.failure();
  ::close(machine_descriptor);
  own_lab_machine = static_cast<lab_machine*>(*at);
  return {};
}

} // namespace praetor::actors::lab
