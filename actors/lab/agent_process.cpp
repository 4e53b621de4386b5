#include "actors/lab/agent_process.hpp"

#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <netinet/in.h>
#include <sstream>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::actors::lab {
namespace {

// An address as /proc/net/tcp writes it.
std::string proc_text(const sockaddr_in& at) {
  char text[16];
  std::snprintf(text, sizeof text, "%08X:%04X", at.sin_addr.s_addr,
                ntohs(at.sin_port));
  return text;
}

} // namespace

status agent_process::start() {
  if (is_up())
    return {};
  std::vector<char*> words;
  for (auto& one : arguments_)
    words.push_back(one.data());
  words.push_back(nullptr);
  auto child = ::fork();
  if (child < 0)
    return fail(errc::io, std::string("fork: ") + std::strerror(errno));
  if (child > 0) {
    pid_ = child;
    return {};
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setpgid(0, 0); // an interrupt at the terminal is for the lab
  int log = ::open(log_.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  ::dup2(log, STDOUT_FILENO);
  ::dup2(log, STDERR_FILENO);
  ::execv("/proc/self/exe", words.data());
  _exit(127);
}

void agent_process::kill() {
  if (!is_up())
    return;
  ::kill(pid_, SIGKILL);
  ::waitpid(std::exchange(pid_, 0), nullptr, 0);
  is_paused_ = false;
}

void agent_process::set_paused(bool on) {
  if (!is_up())
    return;
  ::kill(pid_, on ? SIGSTOP : SIGCONT);
  is_paused_ = on;
}

bool agent_process::is_up() {
  if (pid_ != 0 && ::waitpid(pid_, nullptr, WNOHANG) == pid_) {
    pid_ = 0;
    is_paused_ = false;
  }
  return pid_ != 0;
}

bool agent_process::has_socket(const std::string& inode) const {
  namespace fs = std::filesystem;
  std::error_code gone; // descriptors come and go meanwhile
  auto wanted = "socket:[" + inode + "]";
  fs::directory_iterator one("/proc/" + std::to_string(pid_) + "/fd", gone);
  for (; one != fs::directory_iterator(); one.increment(gone))
    if (fs::read_symlink(one->path(), gone) == wanted)
      return true;
  return false;
}

std::optional<std::string> inode_of_peer(int socket) {
  sockaddr_in here{}, there{};
  socklen_t size = sizeof here;
  if (::getsockname(socket, reinterpret_cast<sockaddr*>(&here), &size) != 0 ||
      ::getpeername(socket, reinterpret_cast<sockaddr*>(&there), &size) != 0)
    return {};
  auto wanted = proc_text(there) + " " + proc_text(here);
  std::ifstream table("/proc/net/tcp");
  for (std::string line; std::getline(table, line);) {
    if (line.find(wanted) == line.npos)
      continue;
    constexpr int inode_column = 10;
    std::istringstream columns(line);
    std::string word;
    for (int i = 0; i < inode_column; ++i)
      columns >> word;
    return word;
  }
  return {};
}

} // namespace praetor::actors::lab
