#include "http/cli/process_tree.hpp"

#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

namespace praetor::http::cli {
namespace {

// The parent of each process that has not exited.
std::map<int, int> read_process_parents() {
  std::map<int, int> parents;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry("/proc", failure), last;
       !failure && entry != last; entry.increment(failure)) {
    int pid = 0;
    if (!(std::istringstream(entry->path().filename().string()) >> pid))
      continue;
    std::string line; // PID (NAME) STATE PARENT ...
    std::getline(std::ifstream(entry->path() / "stat"), line, '\0');
    std::istringstream fields(line.substr(line.rfind(')') + 1));
    char state = 0;
    int parent = 0;
    if (fields >> state >> parent && state != 'Z')
      parents.emplace(pid, parent);
  }
  return parents;
}

} // namespace

process_tree::process_tree(int root) : parents_{{root, 0}} {
  refresh();
  parents_.emplace(root, 0); // /proc may not be mounted
}

void process_tree::refresh() {
  const auto running = read_process_parents();
  std::erase_if(parents_,
                [&](auto& entry) { return !running.contains(entry.first); });
  for (bool has_grown = true; has_grown;) {
    has_grown = false;
    for (const auto& [pid, parent] : running)
      if (parents_.contains(parent))
        has_grown |= parents_.emplace(pid, parent).second;
  }
}

void process_tree::terminate() {
  for (const auto& [pid, parent] : parents_)
    if (!parents_.contains(parent) && terminated_.insert(pid).second)
      ::kill(pid, SIGTERM);
}

void process_tree::kill() const {
  for (const auto& [pid, parent] : parents_)
    ::kill(pid, SIGKILL);
}

} // namespace praetor::http::cli
