// The DNS sockets, and the listeners on interfaces that appear after the start.
// A listener outlives its address, and works again when that returns.

#include "actors/base/log_line.hpp"
#include "actors/config/own_interface.hpp"
#include "actors/config/template.hpp"
#include "actors/net/dns_sockets.hpp"
#include "actors/node/parts.hpp"

#include <sstream>

namespace praetor::actors {
namespace {

constexpr job_kind new_address_job{
    .name = "new-address",
    .problem = "Failed to listen on a new address of the host",
    .advice = "Free the port, or correct the template in client_addr or "
              "addresses and restart the agent.",
    .expiry = std::chrono::seconds(10)};

// Each keeps its socket, and container networks can come and go without end.
constexpr std::size_t later_addresses_max = 256;

std::vector<std::string>
uncovered_addresses(const std::string& list,
                    const std::vector<endpoint>& listeners) {
  std::vector<std::string> addresses;
  std::istringstream words(list);
  for (std::string word; words >> word;)
    if (const auto address = parse_ip(word);
        address && std::ranges::none_of(listeners, [&](const endpoint& bound) {
          return bound.host == address || is_any_address(bound.host);
        }))
      addresses.push_back(*address);
  return addresses;
}

} // namespace

status node::parts::open_dns(const std::string& address) {
  auto listener = io::listener::tcp(
      address, config.ports.dns, [this](int socket, const std::string&) {
        auto& last = *loops.back();
        last.post([this, socket, &last] {
          io::serve_dns_tcp(last, socket, serving.dns.responder);
        });
      });
  if (!listener)
    return listener.failure();
  auto socket = io::bind_udp(address, config.ports.dns);
  if (!socket)
    return socket.failure();
  dns_listeners.push_back(*std::move(listener));
  udp_sockets.push_back(*socket);
  return {};
}

void node::parts::serve_udp_sockets() {
  auto& last = *loops.back();
  for (const int socket : std::exchange(udp_sockets, {}))
    last.post([this, socket, &last] {
      io::serve_dns_udp(last, socket, serving.dns.responder);
    });
}

status node::parts::listen_for_dns(const std::string& address) {
  if (auto ok = open_dns(address); !ok)
    return ok;
  dns_listeners.back()->start(*loops.front());
  serve_udp_sockets();
  return {};
}

void node::follow_interfaces() {
  auto& parts = *parts_;
  const auto& addresses = parts.config.addresses;
  const auto& ports = parts.config.ports;
  const auto interfaces = read_interfaces(parts.config);
  auto follow = [&](const std::string& key,
                    const std::vector<endpoint>& initial,
                    const std::function<status(const std::string&)>& listen) {
    const auto text = addresses.listener_templates.find(key);
    if (text == addresses.listener_templates.end())
      return;
    const auto list = expand_template(text->second, interfaces);
    if (!list)
      return process_jobs().fail(new_address_job,
                                 key + ": " + list.failure().text, key);
    auto& opened = parts.later_addresses[key];
    for (const auto& address : uncovered_addresses(*list, initial)) {
      if (opened.contains(address))
        continue;
      const auto outcome =
          opened.size() < later_addresses_max
              ? listen(address)
              : status(bad_input(fmt::format(
                    "{} has had {} new addresses, which is the limit", key,
                    later_addresses_max)));
      process_jobs().report(new_address_job, outcome, key);
      if (!outcome)
        continue;
      opened.insert(address);
      log::info("agent: listening on a new address: listener={} address={}",
                key, address);
    }
  };
  follow("addresses.dns", addresses.dns,
         [&](const auto& address) { return parts.listen_for_dns(address); });
  follow("addresses.http", addresses.http, [&](const auto& address) {
    return parts.http.listen(address, ports.http, false);
  });
  follow("addresses.https", addresses.https, [&](const auto& address) {
    return parts.http.listen(address, ports.https, true);
  });
  follow("addresses.grpc", addresses.grpc, [&](const auto& address) {
    return parts.proxies.listen(address, ports.grpc, false);
  });
  follow("addresses.grpc_tls", addresses.grpc_tls, [&](const auto& address) {
    return parts.proxies.listen(address, ports.grpc_tls, true);
  });
}

} // namespace praetor::actors
