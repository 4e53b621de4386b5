#include "http/cli/connect/envoy_version.hpp"

#include "http/xds/versions.hpp"
#include "protocol/base/public_text.hpp"

#include <cstdlib>
#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::http::cli {

// From "envoy  version: COMMIT/1.40.0/Clean/RELEASE"; empty if it says nothing
// of the kind.
std::string installed_envoy_version(std::string binary) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0)
    return {};
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, ends[1], STDOUT_FILENO);
  char flag[] = "--version";
  char* words[] = {binary.data(), flag, nullptr};
  pid_t child = 0;
  bool runs =
      ::posix_spawnp(&child, words[0], &files, nullptr, words, environ) == 0;
  ::posix_spawn_file_actions_destroy(&files);
  ::close(ends[1]);
  std::string said;
  for (char c = 0; said.size() < 1024 && ::read(ends[0], &c, 1) == 1;)
    said += c;
  ::close(ends[0]);
  if (runs)
    ::waitpid(child, nullptr, 0);
  auto at = said.find("/1.");
  return at == said.npos ? ""
                         : said.substr(at + 1, said.find('/', at + 1) - at - 1);
}

envoy_support envoy_support_of(const std::string& version) {
  auto minor_of = [](const std::string& text) {
    return std::strtol(text.c_str() + (text.find('.') + 1), nullptr, 10);
  };
  auto newest = minor_of(xds::envoy_versions[0]);
  auto oldest = minor_of(*std::rbegin(xds::envoy_versions));
  if (minor_of(version) >= oldest && minor_of(version) <= newest)
    return {};
  return {"Envoy " + printable(version) +
              " is outside the supported versions, 1." +
              std::to_string(oldest) + " to 1." + std::to_string(newest),
          minor_of(version) < oldest};
}

} // namespace praetor::http::cli
