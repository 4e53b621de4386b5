#include "actors/host/unit.hpp"

#include "actors/config/files.hpp"
#include "actors/config/flags.hpp"
#include "actors/migration/host/units.hpp"
#include "http/file.hpp"
#include "http/json/format.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"
#include "storage/disk/posix_disk.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <grp.h>
#include <iomanip>
#include <pwd.h>
#include <sstream>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

error unit_system_error(const std::string& action) {
  return fail(errc::io,
              "failed to " + action + ": " + health::system_error_text(errno));
}

result<host_move::unit_properties> show_loaded_unit() {
  auto unit = host_move::show_unit(agent_unit_name);
  auto state = unit ? (*unit)["LoadState"] : "not-found";
  if (state == "masked")
    return fail(errc::conflict,
                "praetor.service is masked; run: systemctl unmask praetor");
  if (state == "not-found")
    return fail(errc::not_found,
                "this host has no systemd unit praetor.service; install the "
                "package, or add -foreground and -data-dir=DIRECTORY");
  if (::geteuid() != 0)
    return fail(errc::denied, "only root can configure praetor.service; use "
                              "sudo, or add -foreground");
  return unit;
}

int work_as_unit_user(const agent_unit& unit,
                      const std::function<int()>& work) {
  // Certificate files may belong to a supplementary group.
  const auto& [user, group, groups] = unit.account;
  if (::setgroups(groups.size(), groups.data()) != 0 || ::setgid(group) != 0 ||
      ::setuid(user) != 0) {
    std::perror("Failed to switch to the user of praetor.service");
    return 1;
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const int code = work();
  static_cast<void>(std::fflush(stdout));
  return code;
}

result<int> wait_for_unit_work(pid_t child, const sigset_t& signals) {
  int state = 0;
  for (pid_t ended = 0; ended != child;) {
    const int number = ::sigwaitinfo(&signals, nullptr);
    if (number > 0 && number != SIGCHLD)
      ::kill(child, SIGTERM);
    ended = ::waitpid(child, &state, WNOHANG);
    if (ended < 0)
      return unit_system_error("wait for the enrollment");
  }
  if (!WIFEXITED(state))
    return fail(errc::unavailable, "interrupted by a signal");
  return WEXITSTATUS(state);
}

} // namespace

result<agent_unit> parse_unit_command(const std::string& exec_start) {
  agent_unit unit;
  std::istringstream words(exec_start);
  std::string word;
  while (words >> word && word != "agent") {
  }
  while (words >> word && word != ";")
    unit.flags.push_back(word);
  std::error_code ignored;
  if (auto flags = parse_agent_flags(unit.flags))
    for (const auto& path : flags->config_paths)
      if (std::filesystem::is_directory(path, ignored))
        unit.config_dir = path;
  if (unit.config_dir.empty())
    return bad_input("ExecStart of praetor.service must run 'praetor agent' "
                     "with an existing -config-dir, and without variables or "
                     "quoted spaces");
  return unit;
}

result<agent_unit> open_agent_unit() {
  auto properties = show_loaded_unit();
  if (!properties)
    return properties.failure();
  auto unit = parse_unit_command((*properties)["ExecStart"]);
  if (!unit)
    return unit;
  auto account = host_move::resolve_unit_account(*properties);
  if (!account)
    return fail(errc::not_found,
                account.failure().text + "; run: systemd-sysusers");
  unit->account = *std::move(account);
  unit->properties = *std::move(properties);
  const int lock = ::open(unit->config_dir.c_str(), O_RDONLY | O_CLOEXEC);
  if (lock < 0)
    return unit_system_error("open " + unit->config_dir);
  if (::flock(lock, LOCK_EX | LOCK_NB) != 0)
    return fail(errc::conflict, "another command is setting up this host; if "
                                "that is a join of the boot, "
                                "end it with: systemctl stop praetor-join");
  return unit;
}

std::map<std::string, std::string> unit_environment(const agent_unit& unit) {
  std::map<std::string, std::string> variables;
  auto assign = [&](std::string_view line) {
    const auto equals = line.find('=');
    if (equals == std::string_view::npos || line[0] == '#' || line[0] == ';')
      return;
    auto value = trimmed(line.substr(equals + 1));
    if (value.size() >= 2 && value.front() == value.back() &&
        (value.front() == '"' || value.front() == '\''))
      value = value.substr(1, value.size() - 2);
    variables[std::string(trimmed(line.substr(0, equals)))] = value;
  };
  if (const auto* user = ::getpwuid(unit.account.user))
    variables["HOME"] = user->pw_dir;
  std::istringstream words(unit.properties["Environment"]);
  for (std::string word; words >> std::quoted(word);)
    assign(word);
  for (const auto& file : split_on(unit.properties["EnvironmentFiles"], '\n'))
    if (auto text = http::read_file(file.substr(0, file.rfind(" ("))))
      for (const auto& line : split_on(*text, '\n'))
        assign(trimmed(line));
  return variables;
}

result<boost::json::object> read_unit_settings(const agent_unit& unit) {
  auto path = unit.settings_path();
  if (::access(path.c_str(), F_OK) != 0)
    return boost::json::object();
  auto text = http::read_file(path);
  if (!text)
    return text.failure();
  return parse_source({path, "json", *text});
}

status write_unit_settings(const agent_unit& unit,
                           const boost::json::object& settings) {
  storage::posix_disk disk;
  auto path = unit.settings_path();
  if (settings.empty()) {
    if (::unlink(path.c_str()) != 0 && errno != ENOENT)
      return unit_system_error("remove " + path);
    return disk.sync_directory(unit.config_dir);
  }
  auto draft = path + ".new";
  auto text = http::indented(settings, "  ") + "\n";
  ::unlink(draft.c_str());
  // Cloud auto-join settings can contain credentials.
  constexpr mode_t mode = S_IRUSR | S_IWUSR | S_IRGRP;
  const int file =
      ::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (file < 0)
    return unit_system_error("create " + draft);
  errno = ENOSPC; // the cause of a short write
  const bool is_written =
      ::fchown(file, 0, unit.account.group) == 0 && ::fchmod(file, mode) == 0 &&
      ::write(file, text.data(), text.size()) == std::ssize(text) &&
      ::fsync(file) == 0;
  auto ok = is_written ? disk.rename(draft, path)
                       : status(unit_system_error("write " + draft));
  ::close(file);
  return ok ? disk.sync_directory(unit.config_dir) : ok;
}

void merge_unit_settings(boost::json::object& into,
                         const boost::json::object& changes) {
  for (const auto& change : changes) {
    auto& value = into[change.key()];
    if (value.is_object() && change.value().is_object())
      merge_unit_settings(value.get_object(), change.value().get_object());
    else
      value = change.value();
  }
}

result<int> run_as_unit_user(const agent_unit& unit,
                             const std::function<int()>& work) {
  sigset_t signals;
  sigset_t previous;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGCHLD})
    sigaddset(&signals, number);
  ::pthread_sigmask(SIG_BLOCK, &signals, &previous);
  static_cast<void>(std::fflush(stdout));
  const pid_t child = ::fork();
  if (child == 0)
    ::_exit(work_as_unit_user(unit, work));
  auto code = child < 0 ? unit_system_error("start a process")
                        : wait_for_unit_work(child, signals);
  ::pthread_sigmask(SIG_SETMASK, &previous, nullptr);
  return code;
}

} // namespace praetor::actors
