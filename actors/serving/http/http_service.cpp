#include "actors/serving/http/http_service.hpp"

#include "actors/base/descriptors.hpp"
#include "actors/base/log_line.hpp"
#include "actors/serving/http/admin_socket.hpp"
#include "actors/serving/http/bind_order.hpp"
#include "actors/serving/http/excess_connection.hpp"
#include "http/records/operator/client_limits.hpp"

#include <caf/send.hpp>

#include <cerrno>
#include <charconv>
#include <cstring>
#include <grp.h>
#include <optional>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace praetor::actors {
namespace {

std::optional<unsigned> parse_number(const std::string& text, int base) {
  unsigned number = 0;
  auto* end = text.data() + text.size();
  auto [at, why] = std::from_chars(text.data(), end, number, base);
  if (at != end || why != std::errc())
    return {};
  return number;
}

// A name or a number; empty text is the process's own.
std::optional<uid_t> find_user(const std::string& name) {
  if (name.empty())
    return ::getuid();
  if (auto number = parse_number(name, 10))
    return *number;
  auto* found = ::getpwnam(name.c_str());
  return found ? std::optional(found->pw_uid) : std::nullopt;
}

std::optional<gid_t> find_group(const std::string& name) {
  if (name.empty())
    return ::getgid();
  if (auto number = parse_number(name, 10))
    return *number;
  auto* found = ::getgrnam(name.c_str());
  return found ? std::optional(found->gr_gid) : std::nullopt;
}

// A program that connects to an address of its own host also has it as its
// source.
bool is_from_own_host(int socket, const std::string& peer) {
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  auto* address = reinterpret_cast<sockaddr*>(&own);
  return http::remote_address(peer).empty() ||
         (::getsockname(socket, address, &size) == 0 &&
          io::address_text(address) == peer);
}

status set_owner(const std::string& path, const unix_socket_settings& to) {
  auto refuse = [](const std::string& why) {
    return fail(errc::io, "Failed setting up socket: " + why);
  };
  auto user = find_user(to.user);
  if (!user)
    return refuse("failed to look up user " + to.user +
                  ": user: unknown user " + to.user);
  auto group = find_group(to.group);
  if (!group)
    return refuse("invalid group specified: " + to.group);
  if (::chown(path.c_str(), *user, *group) != 0)
    return refuse("failed setting ownership to " + std::to_string(*user) + ":" +
                  std::to_string(*group) + " on \"" + path +
                  "\": " + std::strerror(errno));
  if (to.mode.empty())
    return {};
  auto mode = parse_number(to.mode, 8);
  if (!mode)
    return refuse("invalid mode specified: " + to.mode);
  if (::chmod(path.c_str(), *mode) != 0)
    return refuse("failed setting permissions to " + to.mode + " on \"" + path +
                  "\": " + std::strerror(errno));
  return {};
}

} // namespace

result<std::vector<std::string>>
open_listeners(const std::vector<endpoint>& addresses, int port,
               const unix_socket_settings& owner,
               const io::listener::accepted& accept,
               std::vector<std::unique_ptr<io::listener>>& listeners) {
  std::vector<std::string> descriptions;
  for (auto& where : in_bind_order(addresses)) {
    auto made = where.is_unix_socket
                    ? io::listener::local(where.host, accept)
                    : io::listener::tcp(where.host, port, accept);
    if (!made)
      return made.failure();
    listeners.push_back(*std::move(made));
    if (where.is_unix_socket)
      if (auto ok = set_owner(where.host, owner); !ok)
        return ok.failure();
    descriptions.push_back(where.is_unix_socket
                               ? where.host + " network=unix"
                               : where.host + ":" + std::to_string(port) +
                                     " network=tcp");
  }
  return descriptions;
}

status http_service::open(const agent_config& config) {
  raise_descriptors_max(); // each watch, agent and proxy has a connection
  counts_ = std::make_shared<io::connection_counts>(0);
  limit_connections(config.limits);
  excess_counts_ = std::make_shared<io::connection_counts>(
      excess_connections_per_client_max);
  const auto& templates = config.addresses.listener_templates;
  has_https_ =
      !config.addresses.https.empty() || templates.contains("addresses.https");
  has_grpc_tls_ = !config.addresses.grpc_tls.empty() ||
                  templates.contains("addresses.grpc_tls");
  if (auto ok = configure(config.tls); !ok)
    return ok;
  if (auto ok = open_some(config, false); !ok)
    return ok;
  if (auto admin = open_admin_socket(config, [this](int socket, const auto&) {
        on_socket(socket, admin_socket_peer, false);
      }))
    listeners_.push_back(std::move(admin));
  return open_some(config, true);
}

status http_service::open_some(const agent_config& config, bool is_secure) {
  auto& addresses = is_secure ? config.addresses.https : config.addresses.http;
  auto port = is_secure ? config.ports.https : config.ports.http;
  auto accept = [this, is_secure](int socket, std::string peer) {
    on_socket(socket, std::move(peer), is_secure);
  };
  auto opened =
      open_listeners(addresses, port, config.unix_sockets, accept, listeners_);
  if (!opened)
    return opened.failure();
  for (const auto& shown : *opened)
    greetings_.push_back((is_secure ? "HTTPS" : "HTTP") +
                         (" server: address=" + shown));
  return {};
}

status http_service::configure(const tls_settings& files,
                               const signed_identity& more) {
  using serves = io::tls_server::serves;
  auto make_server = [&](bool is_enabled, const tls_protocol_settings& settings,
                         serves protocol) -> result<secure_ptr> {
    if (!is_enabled)
      return secure_ptr();
    auto own = read_tls_files(settings, files.requests_certificate() ||
                                            files.enrollment.enabled);
    if (!own)
      return own.failure();
    // The mesh's roots are left out: they sign every service's certificate, and
    // API clients must present one from the CA in ca_file.
    if (auto ok = add_signed({more.certificate, more.key, {}, false}, *own);
        !ok)
      return ok.failure();
    return io::tls_server::make(*own, settings, protocol);
  };
  auto made = make_server(has_https_, files.https, serves::https);
  if (!made)
    return made.failure();
  auto grpc = make_server(has_grpc_tls_, files.grpc, serves::grpc);
  if (!grpc)
    return grpc.failure();
  std::lock_guard guard(mutex_);
  secure_ = *std::move(made);
  secure_grpc_ = *std::move(grpc);
  return {};
}

http_service::secure_ptr http_service::secure_for_grpc() {
  std::lock_guard guard(mutex_);
  return secure_grpc_;
}

http_service::secure_ptr http_service::secure() {
  std::lock_guard guard(mutex_);
  return secure_;
}

void http_service::start(caf::actor_system& system,
                         std::vector<http_loop> loops, std::size_t for_few) {
  PRAETOR_ASSERT(for_few > 0 && for_few <= loops.size());
  loops_for_few_ = for_few;
  system_ = &system;
  loops_ = std::move(loops);
  for (auto& one : greetings_)
    log::info("agent: Started {}", one);
  for (auto& one : listeners_)
    one->start(*loops_.front().on);
}

status http_service::listen(const std::string& address, int port,
                            bool is_secure) {
  auto listener = io::listener::tcp(
      address, port, [this, is_secure](int socket, std::string peer) {
        on_socket(socket, std::move(peer), is_secure);
      });
  if (!listener)
    return listener.failure();
  listeners_.emplace_back(*std::move(listener))->start(*loops_.front().on);
  return {};
}

void http_service::stop() {
  for (auto& one : listeners_)
    one->stop();
}

// Called on the first loop's thread; sessions are dealt out in turn.
void http_service::on_socket(int socket, std::string peer, bool is_secure) {
  bool are_few = counts_->total() < few_connections_max * loops_for_few_;
  auto& where =
      loops_[next_loop_++ % (are_few ? loops_for_few_ : loops_.size())];
  auto work = [this, &where, socket, peer = std::move(peer),
               secure = is_secure ? secure() : nullptr] {
    begin(where, socket, peer, secure);
  };
  if (where.on->on_thread())
    work();
  else
    where.on->post(std::move(work));
}

void http_service::begin(const http_loop& where, int socket,
                         const std::string& peer, const secure_ptr& secure) {
  // The programs of this host share an address, so `client_memory` limits them
  // by their tokens instead.
  bool is_excess =
      !counts_->add(peer, !limits_own_host_ && is_from_own_host(socket, peer));
  if (is_excess)
    symptoms::count(
        symptoms::channel::http, symptoms::outcome::rejected,
        "status 429 (more connections than limits.http_max_conns_per_client)",
        peer);
  auto& counts = is_excess ? excess_counts_ : counts_;
  if (is_excess &&
      (counts->total() >= excess_connections_max || !counts->add(peer))) {
    if (!secure) {
      auto response = excess_connection_response();
      ::send(socket, response.data(), response.size(),
             MSG_NOSIGNAL | MSG_DONTWAIT);
    }
    ::close(socket);
    return;
  }
  std::unique_ptr<io::tls_pipe> pipe;
  if (secure) {
    auto ssl = secure->accept();
    if (!ssl) { // no memory
      counts->remove(peer);
      ::close(socket);
      return;
    }
    pipe = std::make_unique<io::tls_pipe>(std::move(ssl));
  }
  auto session =
      is_excess
          ? io::spawn_on(*system_, where.on, excess_connection, where.services)
          : io::spawn_on(*system_, where.on, http_session, where.services);
  auto stream =
      std::make_shared<std::unique_ptr<io::byte_stream>>(io::make_stream(
          *where.on, socket, peer, counts, session, std::move(pipe)));
  caf::anon_send(session, at::adopt::value, stream_handover{stream});
}

} // namespace praetor::actors
