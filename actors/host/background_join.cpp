#include "actors/host/background_join.hpp"

#include "actors/base/wall_clock.hpp"
#include "http/cli/systemd.hpp"
#include "storage/disk/posix_disk.hpp"

#include <filesystem>
#include <iostream>
#include <thread>

namespace praetor::actors {
namespace {

constexpr const char* join_unit_name = "praetor-join";
constexpr span background_join_wait = std::chrono::seconds(10);

// systemd replaces variables in the words of a command.
std::string with_literal_dollars(const std::string& word) {
  std::string escaped;
  for (const char letter : word)
    escaped.append(letter == '$' ? 2 : 1, letter);
  return escaped;
}

bool start_join_unit(const http::cli::host_setup& setup) {
  // An earlier attempt may have another token, or have failed.
  for (const auto* verb : {"stop", "reset-failed"})
    static_cast<void>(http::cli::systemctl({verb, join_unit_name}));
  // All users can read the command line and the environment of a unit.
  const std::string directory = "/run";
  const std::string name = "praetor-join.token";
  const auto path = directory + "/" + name;
  storage::posix_disk disk;
  if (!storage::replace_file(disk, directory, name,
                             model::format_join_token(*setup.token)))
    return false;
  std::error_code ignored;
  std::vector<std::string> words{
      "systemd-run",
      std::string("--unit=") + join_unit_name,
      std::string("--property=SyslogIdentifier=") + join_unit_name,
      "--property=ExecStopPost=/bin/rm -f " + path,
      "--description=praetor cluster join",
      std::filesystem::read_symlink("/proc/self/exe", ignored),
      "cluster",
      "join",
      "-timeout=0",
      "-token-file=" + path};
  for (const auto& flag : setup.agent_flags)
    words.push_back(with_literal_dollars(flag));
  const auto started = http::cli::run_program(words, background_join_wait);
  if (started && started->failure.empty())
    return true;
  static_cast<void>(disk.remove(path));
  return false;
}

// "inactive" after a success, "failed", or a state in which it still runs.
std::string await_join_unit() {
  const auto deadline = std::chrono::steady_clock::now() + background_join_wait;
  for (;;) {
    const auto state = http::cli::systemctl(
        {"show", "--value", "--property=ActiveState", join_unit_name});
    if ((state && (*state == "inactive" || *state == "failed")) ||
        std::chrono::steady_clock::now() >= deadline)
      return state ? *state : std::string();
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

} // namespace

std::optional<int> join_in_background(const http::cli::host_setup& setup) {
  const auto since = "--since=@" + std::to_string(wall_seconds());
  if (!start_join_unit(setup))
    return std::nullopt;
  const auto state = await_join_unit();
  if (const auto log =
          http::cli::run_program({"journalctl", "--quiet", "--output=cat", "-t",
                                  join_unit_name, since},
                                 background_join_wait);
      log && !log->output.empty())
    (state == "inactive" ? std::cout : std::cerr) << log->output << '\n';
  if (state == "inactive")
    return 0;
  std::cerr << (state == "failed"
                    ? "This host has not joined."
                    : "This host has not joined yet, and keeps trying.")
            << " See: journalctl -u " << join_unit_name << '\n';
  return state == "failed" ? 1 : 0;
}

} // namespace praetor::actors
