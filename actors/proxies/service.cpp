#include "actors/proxies/service.hpp"

#include "actors/base/descriptors.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/grpc/grpc_api.hpp"
#include "actors/proxies/session.hpp"

#include <caf/send.hpp>

#include <utility>

namespace praetor::actors {
namespace {

constexpr job_kind grpc_accept_job{.name = "grpc-connections",
                                   .problem = "Rejected gRPC connections",
                                   .advice =
                                       "Raise the limit that the error names.",
                                   .expiry = std::chrono::seconds(45),
                                   .must_recur = true};

bool has_few_open(const std::vector<caf::weak_actor_ptr>& sessions) {
  constexpr int open_max = 16;
  int open = 0;
  for (const auto& session : sessions)
    if (session.lock() && ++open == open_max)
      return false;
  return true;
}

} // namespace

status proxy_service::open(const agent_config& config, http_service& https) {
  https_ = &https;
  address_ = config.addresses.advertise;
  counts_ = std::make_shared<io::connection_counts>(
      config.limits.grpc_max_conns_per_client);
  datacenter_ = config.datacenter;
  domain_ = config.domain;
  location_ = {config.locality_region, config.locality_zone};
  allows_by_default_ = !intentions_deny_by_default(config);
  checks_tokens_ = config.acl.enabled;
  is_server_ = config.server;
  balances_streams_ = config.performance.enable_xds_load_balancing;
  if (auto ok = open_some(config, false); !ok)
    return ok;
  return open_some(config, true);
}

status proxy_service::open_some(const agent_config& config, bool is_secure) {
  auto port = is_secure ? config.ports.grpc_tls : config.ports.grpc;
  auto accept = std::bind_front(&proxy_service::on_accept, this, is_secure);
  may_listen_ |= config.addresses.listener_templates.contains(
      is_secure ? "addresses.grpc_tls" : "addresses.grpc");
  auto opened = open_listeners(is_secure ? config.addresses.grpc_tls
                                         : config.addresses.grpc,
                               port, config.unix_sockets, accept, listeners_);
  if (!opened)
    return opened.failure();
  std::ranges::move(*opened, std::back_inserter(greetings_));
  return {};
}

void proxy_service::start(caf::actor_system& system,
                          std::vector<http_loop> loops,
                          const dns_responder_actor& dns) {
  PRAETOR_ASSERT(!loops.empty());
  system_ = &system;
  loops_ = std::move(loops);
  sessions_.resize(loops_.size());
  may_listen_ |= !listeners_.empty();
  auto api_of = [&system](http_loop where) -> own_api::opener {
    return [&system, where] {
      return io::spawn_on(system, where.on, http_session, where.services);
    };
  };
  http::xds::proxy_site site{datacenter_, address_, allows_by_default_};
  site.domain = domain_;
  site.location = location_;
  site.has_acls = checks_tokens_;
  catalog_proxies_actor catalog;
  if (auto& last = loops_.back(); is_server_ && may_listen_)
    catalog = spawn_catalog_proxies(
        system, {last.on, last.services, api_of(last), site, board_,
                 balances_streams_, last.services->audit != nullptr});
  for (auto& one : loops_) {
    auto open_api = api_of(one);
    auto made = std::make_shared<proxy_session_parts>();
    made->time = one.on;
    made->feeds = io::spawn_on(system, one.on, proxy_feeds,
                               std::make_shared<const proxy_feeds_parts>(
                                   proxy_feeds_parts{one.on, open_api}));
    made->agent = site;
    made->catalog = catalog;
    made->node_name = one.services->node_context->node_name;
    if (may_listen_)
      made->api =
          io::spawn_on(system, one.on, grpc_api,
                       std::make_shared<const grpc_api_parts>(
                           grpc_api_parts{one.services, open_api, dns}));
    made->services = one.services;
    made->board = board_;
    made->jobs = &one.services->readers->source().jobs;
    made->metrics = one.services->metrics();
    made->checks_tokens = checks_tokens_;
    parts_.push_back(std::move(made));
  }
  for (auto& one : greetings_)
    log::info("agent: Started gRPC server: address={}", one);
  for (auto& one : listeners_)
    one->start(*loops_.front().on);
}

status proxy_service::listen(const std::string& address, int port,
                             bool is_secure) {
  auto listener = io::listener::tcp(
      address, port,
      std::bind_front(&proxy_service::on_accept, this, is_secure));
  if (!listener)
    return listener.failure();
  listeners_.emplace_back(*std::move(listener))->start(*loops_.front().on);
  return {};
}

void proxy_service::on_accept(bool is_secure, int socket, std::string peer) {
  if (!is_secure || !guest_.take)
    return on_socket(socket, std::move(peer), is_secure);
  guest_.take(socket, [this, peer](int same) { on_socket(same, peer, true); });
}

void proxy_service::stop() {
  if (guest_.stop)
    std::exchange(guest_, {}).stop();
  for (auto& one : listeners_)
    one->stop();
  for (std::size_t i = 0; i < loops_.size(); ++i)
    loops_[i].on->post([this, i] {
      for (auto& weak : sessions_[i])
        if (auto session = weak.lock())
          caf::anon_send(caf::actor_cast<proxy_session_actor>(session),
                         at::stop::value);
    });
}

// Sidecars share encoded endpoints only within a loop, so the few of a usual
// host stay together. Called on the first loop's thread.
void proxy_service::on_socket(int socket, std::string peer, bool is_secure) {
  auto which = !is_server_ && has_few_open(sessions_.front())
                   ? 0
                   : next_loop_++ % loops_.size();
  auto& on = *loops_[which].on;
  auto work = [this, which, socket, peer = std::move(peer), is_secure] {
    begin(which, socket, peer, is_secure);
  };
  if (on.on_thread()) {
    work();
    on.drain();
  } else {
    on.post(std::move(work));
  }
}

void proxy_service::begin(std::size_t where, int socket,
                          const std::string& peer, bool is_secure) {
  auto ssl = is_secure ? https_->secure_for_grpc()->accept() : nullptr;
  auto reject = [&](const std::string& cause) {
    parts_[where]->jobs->fail(grpc_accept_job, cause);
    ::close(socket);
  };
  if (is_secure && !ssl) {
    ::close(socket);
    return;
  }
  if (is_reserved_descriptor(socket))
    return reject("the limit on open files is almost reached");
  if (!counts_->add(peer))
    return reject(peer + " exceeds limits.grpc_max_conns_per_client");
  auto& on = *loops_[where].on;
  auto session = io::spawn_on(*system_, &on, proxy_session, parts_[where]);
  auto stream =
      std::make_shared<std::unique_ptr<io::byte_stream>>(io::make_stream(
          on, socket, peer, counts_,
          caf::actor_cast<http_session_actor>(session),
          ssl ? std::make_unique<io::tls_pipe>(std::move(ssl)) : nullptr,
          memory_use::stream));
  caf::anon_send(session, at::adopt::value, stream_handover{stream});
  auto& sessions = sessions_[where];
  // Ended sessions are removed before the list would grow.
  if (sessions.size() == sessions.capacity())
    std::erase_if(sessions, [](auto& weak) { return !weak.lock(); });
  sessions.emplace_back(caf::actor_cast<caf::weak_actor_ptr>(session));
}

} // namespace praetor::actors
