#include "actors/base/syslog.hpp"

#include "actors/base/log_queue.hpp"
#include "protocol/base/strings.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <utility>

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

std::string header_of(int priority) {
  auto now = std::time(nullptr);
  std::tm parts{};
  localtime_r(&now, &parts);
  char stamp[32];
  std::strftime(stamp, sizeof stamp, "%b %e %H:%M:%S", &parts);
  return "<" + std::to_string(priority) + ">" + stamp + " " + program_name +
         "[" + std::to_string(::getpid()) + "]: ";
}

} // namespace

int syslog_facility_number(std::string_view name) {
  auto upper = upper_case(name);
  for (std::size_t i = 0; i < facilities.size(); ++i)
    if (!upper.empty() && facilities[i] == upper)
      return static_cast<int>(i);
  return -1;
}

syslog_writer::syslog_writer(int facility, std::string socket)
    : facility_(facility), socket_(std::move(socket)) {}

syslog_writer::syslog_writer(syslog_writer&& other) noexcept
    : facility_(other.facility_), socket_(std::move(other.socket_)),
      descriptor_(std::exchange(other.descriptor_, -1)) {}

syslog_writer::~syslog_writer() {
  if (descriptor_ >= 0)
    ::close(descriptor_);
}

result<syslog_writer> syslog_writer::open(const std::string& facility,
                                          const std::string& socket) {
  int number = syslog_facility_number(facility);
  if (number < 0)
    return fail(errc::bad_input,
                "syslog_facility: invalid syslog facility: " + facility);
  syslog_writer made(number, socket);
  if (auto ok = made.connect(); !ok)
    return ok.failure();
  return made;
}

status syslog_writer::connect() {
  if (descriptor_ >= 0)
    ::close(descriptor_);
  sockaddr_un where{};
  where.sun_family = AF_UNIX;
  if (socket_.size() >= sizeof where.sun_path)
    return fail(errc::bad_input,
                "the path of the syslog socket is too long: " + socket_);
  std::memcpy(where.sun_path, socket_.data(), socket_.size());
  descriptor_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor_ < 0 ||
      ::connect(descriptor_, reinterpret_cast<const sockaddr*>(&where),
                sizeof where) != 0)
    return fail(errc::io,
                "enable_syslog: failed to connect to the syslog daemon at " +
                    socket_ + ": " + std::strerror(errno));
  return {};
}

void syslog_writer::write(int severity, std::string_view line) {
  auto text = header_of(facility_ * 8 + severity);
  text.append(line);
  auto send = [&] {
    return ::send(descriptor_, text.data(), text.size(),
                  MSG_NOSIGNAL | MSG_DONTWAIT) >= 0;
  };
  // A daemon that is busy loses the line: the node must not wait for it.
  if (!send() && (errno == EAGAIN || !connect() || !send()))
    count_dropped_log_line("syslog");
}

} // namespace praetor::actors
