#include "http/cli/systemd.hpp"

#include "http/cli/child.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <memory>
#include <thread>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

/// Longer than systemd's default time limits for a stop and a start together.
constexpr span systemctl_timeout = std::chrono::seconds(200);
constexpr std::size_t captured_bytes_max = 65536;

using capture_file = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

std::string read_captured(const capture_file& file) {
  std::string text(captured_bytes_max, '\0');
  auto size = ::pread(::fileno(file.get()), text.data(), text.size(), 0);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return std::string(trimmed(text));
}

} // namespace

result<program_result> run_program(const std::vector<std::string>& words,
                                   span timeout) {
  auto context = "failed to run " + join_with(words, " ") + ": ";
  const capture_file output(std::tmpfile(), std::fclose);
  const capture_file errors(std::tmpfile(), std::fclose);
  if (!output || !errors)
    return fail(errc::io, context + "cannot create a temporary file");
  child_options options;
  options.words = words;
  options.shell = false;
  options.output_descriptor = ::fileno(output.get());
  options.error_descriptor = ::fileno(errors.get());
  auto process = child::start(options);
  if (!process)
    return fail(errc::io, context + process.failure().text);
  auto deadline = std::chrono::steady_clock::now() + timeout;
  while (std::chrono::steady_clock::now() < deadline) {
    if (auto failure = process->ended())
      return program_result{*failure, read_captured(output),
                            read_captured(errors)};
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  process->send(SIGKILL);
  process->wait();
  return fail(errc::unavailable, context + "timed out");
}

result<std::string> systemctl(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "systemctl");
  auto ran = run_program(arguments, systemctl_timeout);
  if (!ran)
    return ran.failure();
  if (ran->failure.empty())
    return ran->output;
  return fail(errc::io, "failed to run " + join_with(arguments, " ") + ": " +
                            (ran->errors.empty() ? ran->failure : ran->errors));
}

} // namespace praetor::http::cli
