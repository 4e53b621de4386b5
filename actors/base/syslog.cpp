#include "actors/base/syslog.hpp"

#include "protocol/base/strings.hpp"

#include <syslog.h>

#include <array>

namespace praetor::actors {
namespace {

/// What filters in a syslog daemon's configuration look for.
constexpr const char* program_name = "consul";

/// In the order of their numbers (RFC 3164, 4.1.1).
constexpr std::array<std::string_view, 24> facilities = {
    "KERN",   "USER",   "MAIL",   "DAEMON", "AUTH",     "SYSLOG",
    "LPR",    "NEWS",   "UUCP",   "CRON",   "AUTHPRIV", "FTP",
    "",       "",       "",       "",       "LOCAL0",   "LOCAL1",
    "LOCAL2", "LOCAL3", "LOCAL4", "LOCAL5", "LOCAL6",   "LOCAL7"};

} // namespace

int syslog_facility_number(std::string_view name) {
  auto upper = upper_case(name);
  for (std::size_t i = 0; i < facilities.size(); ++i)
    if (!upper.empty() && facilities[i] == upper)
      return static_cast<int>(i);
  return -1;
}

result<std::unique_ptr<log_queue>> start_syslog(const std::string& facility) {
  const int number = syslog_facility_number(facility);
  if (number < 0)
    return bad_input("syslog_facility: invalid syslog facility: " + facility);
  ::openlog(program_name, LOG_PID, number * LOG_USER);
  return log_queue::start("syslog", [](std::string_view line) {
    ::syslog(line.front(), "%.*s", static_cast<int>(line.size() - 1),
             &line.front() + 1);
  });
}

} // namespace praetor::actors
