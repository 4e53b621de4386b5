#include "actors/node/founding.hpp"

#include "actors/base/descriptors.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/enrollment/renewal.hpp"
#include "actors/enrollment/secrets.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/net/sockets.hpp"
#include "http/cloud/throttle.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/health/wording.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include <algorithm>
#include <iostream>
#include <netdb.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

instant founding_clock() {
  return instant() + std::chrono::steady_clock::now().time_since_epoch();
}

// Hosts can reach only the address family that they advertise themselves.
void each_resolved_address(
    const agent_config& config, const std::string& address,
    const std::function<void(const addrinfo&, const health::host_port&)>&
        visit) {
  auto parts = health::split_host_port(address);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_family = config.addresses.advertise.find(':') == std::string::npos
                        ? AF_INET
                        : AF_INET6;
  addrinfo* entries = nullptr;
  if (!parts || ::getaddrinfo(parts->host.c_str(), parts->port.c_str(), &hints,
                              &entries) != 0)
    return;
  for (const auto* entry = entries; entry != nullptr; entry = entry->ai_next)
    visit(*entry, *parts);
  ::freeaddrinfo(entries);
}

bool accepts_tcp_connection(const addrinfo& target) {
  const int socket = ::socket(target.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket < 0)
    return false;
  const timeval timeout{.tv_sec = 2, .tv_usec = 0};
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  const bool is_connected =
      ::connect(socket, target.ai_addr, target.ai_addrlen) == 0;
  ::close(socket);
  return is_connected;
}

} // namespace

founding_session::founding_session(agent_config config, std::string secret,
                                   std::uint64_t servers,
                                   const std::string& credential)
    : config_(std::move(config)), secret_(std::move(secret)),
      election_(http::host_id_for(credential), servers) {}

status founding_session::configure(io::link_tls& tls) const {
  auto root =
      http::derive_agent_ca(http::join_secret_hash(secret_), wall_seconds());
  if (!root)
    return root.failure();
  auto names = make_host_request(config_, {});
  names.node = config_.node_name;
  names.role = model::host_role::server;
  model::host_identity identity;
  identity.trust =
      make_cluster_trust(*root, {}, model::host_certificate_ttl_max);
  identity.host = make_host_record(names, config_.datacenter);
  tls_identity own;
  auto ok =
      renew_server_certificate(identity, names, config_.domain, wall_now());
  if (ok)
    ok = add_signed({identity.certificate, identity.key, root->certificate},
                    own);
  tls_settings settings;
  settings.rpc = config_.tls.rpc;
  settings.enrollment.enabled = settings.rpc.verify_incoming = true;
  return ok ? tls.configure(own, settings) : ok;
}

void founding_session::listen(caf::actor_system& system, io::carrier& carrier) {
  raise_descriptors_max(); // all client agents may be waiting
  auto voter = [session = shared_from_this()](caf::event_based_actor* self) {
    self->set_default_handler(caf::drop);
    return caf::behavior{[session](at::call, const remote_request& message) {
      return session->respond(message);
    }};
  };
  carrier.offer(enrollment_server_name, system.spawn(voter));
}

remote_reply founding_session::respond(const remote_request& message) {
  remote_reply reply;
  reply.failure = fail(errc::unavailable, "the server has no cluster yet");
  auto request = model::decode_host_request(message.body);
  // Comparing hashes takes a time that reveals nothing.
  if (!request || http::join_secret_hash(request->join_secret) !=
                      http::join_secret_hash(secret_))
    return reply;
  const std::scoped_lock lock(mutex_);
  reply.body = encode_ballot(election_.vote(
      request->is_candidate ? http::host_id_for(request->credential) : "",
      founding_clock()));
  return reply;
}

void founding_session::begin_round(std::vector<std::string>& addresses,
                                   model::host_request& request) {
  const auto& own = config_.addresses.advertise;
  std::set<std::string> servers;
  for (const auto& address : addresses) {
    // A name that does not resolve remains, as a server that does not respond.
    servers.insert(address);
    each_resolved_address(config_, address, [&](auto& entry, auto& parts) {
      auto host = io::address_text(entry.ai_addr);
      // /etc/hosts often maps the host's own name to loopback.
      if (host != parts.host && host.starts_with("127.") &&
          !own.starts_with("127."))
        host = own;
      servers.erase(address);
      servers.insert(health::join_host_port(host, parts.port));
    });
  }
  addresses.assign(servers.begin(), servers.end());
  const std::scoped_lock lock(mutex_);
  request.is_candidate = election_.begin_round(founding_clock());
}

void founding_session::record(const std::string& address,
                              const remote_reply& reply) {
  auto ballot = reply.failure.code == errc::unavailable
                    ? model::decode_ballot(reply.body)
                    : std::nullopt;
  const std::scoped_lock lock(mutex_);
  election_.record(address, ballot);
}

status founding_session::end_round() {
  const std::scoped_lock lock(mutex_);
  auto ok = election_.end_round(founding_clock());
  has_won_ = ok.has_value();
  auto text = ok ? "no server has data, so this one creates the cluster"
                 : ok.failure().text;
  if (std::exchange(logged_, text) != text)
    log::warn("agent.enrollment: {}", text);
  return ok;
}

status check_no_server_runs(const agent_config& config) {
  auto entries = config.join.retry_join;
  std::ranges::copy(config.join.start_join, std::back_inserter(entries));
  http::cloud::lookup_throttle throttle;
  entries = join_addresses(discover_join_addresses(entries, "LAN", throttle),
                           config.ports.serf_lan);
  // Client agents outlive their servers, so an open gossip port proves nothing.
  // But a member with another gossip port probably has another server port too.
  auto addresses = with_port(entries, config.ports.server);
  for (const auto& entry : entries)
    if (!entry.ends_with(":" + std::to_string(config.ports.serf_lan)))
      addresses.push_back(entry);
  for (const auto& address : addresses) {
    bool is_running = false;
    each_resolved_address(config, address, [&](auto& entry, auto&) {
      is_running = is_running || accepts_tcp_connection(entry);
    });
    if (is_running)
      return fail(errc::conflict,
                  "a server already runs at " + address +
                      ", which this agent is configured to join.\nTo add this "
                      "host to its "
                      "cluster, use 'praetor cluster join'. For a separate "
                      "cluster, remove "
                      "that address from retry_join and start_join.");
  }
  if (!addresses.empty())
    std::cerr << "Warning: no server responds at the join addresses, so this "
                 "is a new cluster. Under automation, use 'praetor cluster "
                 "token generate', which waits for them.\n";
  return {};
}

} // namespace praetor::actors
