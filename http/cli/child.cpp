#include "http/cli/child.hpp"

#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/query.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

/// Opens the child's standard input. Data goes through an unnamed file and not
/// through a pipe, so that a child that does not read it blocks nobody.
int open_input(const child_options& options) {
  if (!options.input)
    return options.pass_input ? ::dup(STDIN_FILENO)
                              : ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  char name[] = "/tmp/praetor-input-XXXXXX";
  int file = ::mkstemp(name);
  if (file < 0)
    return -1;
  ::unlink(name);
  std::string_view left = *options.input;
  while (!left.empty()) {
    auto count = ::write(file, left.data(), left.size());
    if (count < 0 && errno == EINTR)
      continue;
    if (count <= 0) {
      ::close(file);
      return -1;
    }
    left.remove_prefix(static_cast<std::size_t>(count));
  }
  ::lseek(file, 0, SEEK_SET);
  return file;
}

std::string ending(int status) {
  // "signal: killed", in the words that Consul's log has for it.
  if (WIFSIGNALED(status)) {
    auto name = model::fold(::strsignal(WTERMSIG(status)));
    return "signal: " + name + (WCOREDUMP(status) ? " (core dumped)" : "");
  }
  auto code = WEXITSTATUS(status);
  return code == 0 ? "" : "exit status " + std::to_string(code);
}

/// Checks that the program exists and may be executed.
status check_program(const std::string& program) {
  if (program.find('/') != std::string::npos) {
    if (::access(program.c_str(), X_OK) == 0)
      return {};
    return fail(errc::io, health::spawn_error(program, errno));
  }
  const char* path = std::getenv("PATH");
  std::string places = path != nullptr ? path : "";
  std::size_t at = 0;
  while (at <= places.size()) {
    auto end = std::min(places.find(':', at), places.size());
    auto name = places.substr(at, end - at) + "/" + program;
    if (::access(name.c_str(), X_OK) == 0)
      return {};
    at = end + 1;
  }
  return fail(errc::io,
              "exec: \"" + program + "\": executable file not found in $PATH");
}

} // namespace

result<child> child::start(const child_options& options) {
  PRAETOR_ASSERT(!options.words.empty());
  auto words = options.words;
  if (options.shell) {
    const char* shell = std::getenv("SHELL");
    words = {shell != nullptr && *shell != '\0' ? shell : "/bin/sh", "-c",
             join_with(options.words, " ")};
  }
  if (auto ok = check_program(words[0]); !ok)
    return ok.failure();
  int input = open_input(options);
  if (input < 0)
    return fail(errc::io,
                "failed to open the standard input of the child process: " +
                    health::system_error_text(errno));
  std::vector<char*> raw;
  for (auto& word : words)
    raw.push_back(word.data());
  raw.push_back(nullptr);
  int pid = ::fork();
  if (pid < 0) {
    auto reason = health::system_error_text(errno);
    ::close(input);
    return fail(errc::io, "failed to start the child process: " + reason);
  }
  if (pid == 0) {
    if (options.before_exec)
      options.before_exec();
    ::dup2(input, STDIN_FILENO);
    if (options.output_descriptor >= 0)
      ::dup2(options.output_descriptor, STDOUT_FILENO);
    if (options.error_descriptor >= 0)
      ::dup2(options.error_descriptor, STDERR_FILENO);
    for (const auto& [name, value] : options.environment)
      ::setenv(name.c_str(), value.c_str(), 1);
    ::execvp(raw[0], raw.data());
    ::_exit(127);
  }
  ::close(input);
  return child(pid);
}

std::optional<std::string> child::ended() {
  int status = 0;
  auto got = ::waitpid(pid_, &status, WNOHANG);
  if (got == 0 || (got < 0 && errno == EINTR))
    return std::nullopt;
  return got < 0 ? "failed to get the exit status of the child process"
                 : ending(status);
}

std::string child::wait() {
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0)
    if (errno != EINTR)
      return "failed to get the exit status of the child process";
  return ending(status);
}

void child::send(int signal_number) const {
  ::kill(pid_, signal_number);
}

} // namespace praetor::http::cli
