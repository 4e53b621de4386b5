#include "http/cli/process_tree.hpp"

#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>

namespace praetor::http::cli {
namespace {

constexpr std::chrono::milliseconds process_tree_poll(20);

struct process_relatives {
  int parent = 0;
  int group = 0;
};

// The processes that have not exited, by their IDs.
std::map<int, process_relatives> read_running_processes() {
  std::map<int, process_relatives> running;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry("/proc", failure), last;
       !failure && entry != last; entry.increment(failure)) {
    int pid = 0;
    if (!(std::istringstream(entry->path().filename().string()) >> pid))
      continue;
    std::string line; // PID (NAME) STATE PARENT GROUP ...
    std::getline(std::ifstream(entry->path() / "stat"), line, '\0');
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    char state = 0;
    process_relatives relatives;
    if (fields >> state >> relatives.parent >> relatives.group && state != 'Z')
      running.emplace(pid, relatives);
  }
  return running;
}

} // namespace

process_tree::process_tree(int root) : root_(root), parents_{{root, 0}} {
  refresh();
  parents_.emplace(root, 0); // /proc may not be mounted
}

void process_tree::refresh() {
  const auto running = read_running_processes();
  std::erase_if(parents_,
                [&](auto& entry) { return !running.contains(entry.first); });
  for (bool has_grown = true; has_grown;) {
    has_grown = false;
    for (const auto& [pid, relatives] : running)
      if (relatives.group == root_ || parents_.contains(relatives.parent))
        has_grown |= parents_.emplace(pid, relatives.parent).second;
  }
}

void process_tree::terminate() {
  for (const auto& [pid, parent] : parents_)
    if (!parents_.contains(parent) && terminated_.insert(pid).second)
      ::kill(pid, SIGTERM);
}

void process_tree::stop(std::chrono::nanoseconds grace) {
  auto deadline = std::chrono::steady_clock::now() + grace;
  do {
    terminate();
    std::this_thread::sleep_for(process_tree_poll);
    refresh();
  } while (!parents_.empty() && std::chrono::steady_clock::now() < deadline);
  // The signal to the group also reaches processes that are being forked.
  ::kill(-root_, SIGKILL);
  for (const auto& [pid, parent] : parents_)
    ::kill(pid, SIGKILL);
}

} // namespace praetor::http::cli
