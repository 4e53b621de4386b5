#include "http/client/local_admin.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/enrollment/identity.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <thread>
#include <unistd.h>

namespace praetor::http::client {
namespace {

error admin_access_error(int number) {
  if (number == EACCES)
    return fail(errc::denied, "permission denied; run the command as root or "
                              "as the owner of the directory");
  if (number == ENOENT || number == ECONNREFUSED)
    return fail(
        errc::unavailable,
        "no server or client that was set up with 'praetor cluster' is running "
        "there; start it, or use -http-addr and an ACL token");
  return fail(errc::io, health::system_error_text(number));
}

result<ucred> listener_process(const std::string& socket_path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  socket_path.copy(std::data(address.sun_path), sizeof address.sun_path - 1);
  const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket < 0)
    return admin_access_error(errno);
  ucred peer{};
  socklen_t size = sizeof peer;
  const bool is_known =
      ::connect(socket, reinterpret_cast<sockaddr*>(&address),
                sizeof address) == 0 &&
      ::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0;
  const int number = errno;
  ::close(socket);
  if (!is_known)
    return admin_access_error(number);
  return peer;
}

// "ns/net" is inaccessible if the process has more capabilities than the
// caller. The inodes below "net" also differ between namespaces.
bool shares_network_namespace(pid_t process) {
  auto is_shared = [&](const std::string& entry) {
    struct stat own {};
    struct stat other {};
    return ::stat(("/proc/self" + entry).c_str(), &own) == 0 &&
           ::stat(("/proc/" + std::to_string(process) + entry).c_str(),
                  &other) == 0 &&
           own.st_ino == other.st_ino;
  };
  return is_shared("/ns/net") || is_shared("/net/unix");
}

// The listener must be able to read the file itself. Otherwise a link could
// make root send it another user's secret.
result<std::string> read_owned_file(const std::string& directory,
                                    const std::string& name, uid_t listener,
                                    std::size_t bytes_max) {
  const int file = ::open((directory + "/" + name).c_str(),
                          O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (file < 0)
    return named(name, admin_access_error(errno));
  struct stat info {};
  std::string text(bytes_max, '\0');
  const bool is_own =
      ::fstat(file, &info) == 0 && (info.st_uid == listener || listener == 0);
  auto size = ::read(file, text.data(), text.size());
  ::close(file);
  if (!is_own)
    return fail(errc::denied,
                "the socket and " + name + " belong to different users");
  if (size <= 0)
    return fail(errc::corrupt, name + " is empty or unreadable");
  return text.substr(0, static_cast<std::size_t>(size));
}

bool is_servers_address(const std::string& directory,
                        const settings& resolved) {
  auto lines = read_file(directory + "/" + admin_addresses_name);
  auto address = resolved.socket_path.empty()
                     ? resolved.scheme + "://" + resolved.host
                     : "unix://" + resolved.socket_path;
  return lines && std::ranges::count(split_on(*lines, '\n'), address) > 0;
}

status use_admin_socket(const std::optional<std::string>& data_dir,
                        bool has_address, bool is_for_agent,
                        settings& resolved) {
  auto directory = pin_admin_directory(data_dir.value_or(packaged_data_dir));
  if (!directory)
    return directory.failure();
  auto socket_path = *directory + "/" + admin_socket_name;
  auto listener = listener_process(socket_path);
  if (!listener)
    return listener.failure();
  // In another namespace, the same address belongs to a different agent.
  if (!data_dir && !shares_network_namespace(listener->pid))
    return fail(errc::unavailable,
                "the server is in another network namespace");
  if (has_address && !is_servers_address(*directory, resolved))
    return bad_input(
        "-http-addr is not an address of that server or client; omit it, "
        "or use an ACL token instead of -data-dir");
  const bool is_client =
      ::access((*directory + "/" + owner_token_name).c_str(), F_OK) == 0;
  if (is_client && !is_for_agent)
    return bad_input("the owner of a client agent can run only doctor, info, "
                     "leave, maint, members, monitor and reload; run this "
                     "command on a server, or use an ACL token instead");
  constexpr std::size_t token_bytes_max = 256;
  auto token =
      read_owned_file(*directory, is_client ? owner_token_name : "admin-token",
                      listener->uid, token_bytes_max);
  if (!token)
    return token.failure();
  resolved.scheme = "http";
  resolved.socket_path = socket_path;
  resolved.path_prefix.clear();
  resolved.tls_server_name.clear();
  resolved.admin_token = trimmed(*token);
  resolved.is_client_owner = is_client;
  return {};
}

bool is_missing_path(const std::string& path) {
  return ::access(path.c_str(), F_OK) != 0 && errno == ENOENT;
}

// Without the wait, a command could miss the socket of a starting agent, and
// then reach its HTTP port without a token. Other agents' commands must not
// wait.
void await_admin_socket(const overrides& flags, const environment& env,
                        bool has_address, const settings& resolved) {
  using namespace std::chrono_literals;
  const auto data_dir = local_data_dir(flags, env);
  const auto directory = data_dir + "/" + admin_directory_name;
  auto patience = [&]() -> std::chrono::milliseconds {
    if (flags.data_dir)
      return 5s;
    if (is_missing_path(directory))
      return data_dir != packaged_data_dir && !data_dir.empty() &&
                     is_missing_path(data_dir)
                 ? 500ms
                 : 0ms;
    return !has_address || is_servers_address(directory, resolved) ||
                   is_missing_path(directory + "/" + admin_addresses_name)
               ? 3s
               : 0s;
  };
  auto pinned = pin_admin_directory(data_dir);
  for (auto waited = 0ms; waited < patience(); waited += 50ms) {
    if (!pinned)
      pinned = pin_admin_directory(data_dir);
    auto listener = pinned ? listener_process(*pinned + "/" + admin_socket_name)
                           : pinned.failure();
    if (listener || listener.failure().code != errc::unavailable)
      return;
    std::this_thread::sleep_for(50ms);
  }
}

} // namespace

std::string local_data_dir(const overrides& flags, const environment& env) {
  return flags.data_dir.value_or(
      env("PRAETOR_DATA_DIR").value_or(packaged_data_dir));
}

result<std::string> pin_admin_directory(const std::string& data_dir) {
  auto path = data_dir + "/" + admin_directory_name;
  const int directory =
      ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0)
    return admin_access_error(errno);
  struct stat info {};
  if (::fstat(directory, &info) != 0 ||
      (info.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
    ::close(directory);
    return fail(errc::denied,
                "other users can replace the socket; run: chmod 700 " + path);
  }
  return "/proc/self/fd/" + std::to_string(directory);
}

status select_local_admin(const overrides& flags, const environment& env,
                          settings& resolved, bool is_for_agent) {
  bool has_address = !flags.address.value_or("").empty();
  const bool has_token_flag = flags.token || flags.token_file;
  if (flags.data_dir) {
    await_admin_socket(flags, env, has_address, resolved);
    if (auto ok = use_admin_socket(flags.data_dir, has_address, is_for_agent,
                                   resolved);
        !ok)
      return named("data directory " + *flags.data_dir, ok.failure());
    (has_token_flag ? resolved.admin_token : resolved.token).clear();
    return {};
  }
  if (has_token_flag || !resolved.token.empty() ||
      !look_up(env, "HTTP_TOKEN_FILE").value_or("").empty())
    return {};
  has_address = has_address || !look_up(env, "HTTP_ADDR").value_or("").empty();
  await_admin_socket(flags, env, has_address, resolved);
  // After a failure, the command runs without a token, as on any other host.
  static_cast<void>(use_admin_socket(env("PRAETOR_DATA_DIR"), has_address,
                                     is_for_agent, resolved));
  return {};
}

std::string read_host_dns_token(const settings& selected) {
  constexpr std::size_t identity_bytes_max = std::size_t{1} << 20U;
  const auto& socket = selected.socket_path;
  auto listener = listener_process(socket);
  auto bytes =
      listener ? read_owned_file(socket.substr(0, socket.rfind('/')),
                                 "identity", listener->uid, identity_bytes_max)
               : listener.failure();
  auto identity = bytes ? model::decode_host_identity(*bytes) : bytes.failure();
  return identity ? identity->host.dns_token.secret : "";
}

} // namespace praetor::http::client
