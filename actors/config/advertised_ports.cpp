#include "actors/config/advertised_ports.hpp"

#include "actors/config/node_settings.hpp"
#include "storage/state/peering/addresses.hpp"

#include <vector>

namespace praetor::actors {
namespace {

advertised_ports with_default_ports(advertised_ports ports,
                                    const advertised_ports& defaults) {
  for (auto port : {&advertised_ports::server, &advertised_ports::serf_lan,
                    &advertised_ports::serf_wan, &advertised_ports::grpc_tls})
    if (ports.*port == 0)
      ports.*port = defaults.*port;
  return ports;
}

struct advertised_listener {
  std::string name;
  std::string setting;
  int configured_port = 0;
  std::string address;
  bool is_open = false;
};

std::vector<advertised_listener>
advertised_listeners(const agent_config& config) {
  std::vector<advertised_listener> listeners;
  auto add = [&](const std::string& name, int advertised_ports::*port,
                 bool is_open) {
    listeners.push_back(
        {name, "advertise_ports." + name, config.advertise_ports.*port,
         host_and_port(config.addresses.advertise, lan_ports(config).*port),
         is_open});
    if (port != &advertised_ports::serf_lan)
      listeners.push_back({name, "advertise_ports_wan." + name,
                           config.advertise_ports_wan.*port,
                           host_and_port(config.addresses.advertise_wan,
                                         wan_ports(config).*port),
                           is_open});
  };
  const auto& bound = config.ports;
  add("serf_lan", &advertised_ports::serf_lan, bound.serf_lan > 0);
  add("server", &advertised_ports::server, config.server && bound.server > 0);
  add("serf_wan", &advertised_ports::serf_wan,
      config.server && bound.serf_wan > 0);
  add("grpc_tls", &advertised_ports::grpc_tls,
      config.server &&
          (bound.grpc_tls > 0 || !config.addresses.peering.empty()));
  return listeners;
}

} // namespace

advertised_ports lan_ports(const agent_config& config) {
  const auto& bound = config.ports;
  return with_default_ports(config.advertise_ports,
                            {.server = bound.server,
                             .serf_lan = bound.serf_lan,
                             .serf_wan = bound.serf_wan,
                             .grpc_tls = bound.grpc_tls > 0
                                             ? bound.grpc_tls
                                             : storage::default_peering_port});
}

advertised_ports wan_ports(const agent_config& config) {
  return with_default_ports(config.advertise_ports_wan, lan_ports(config));
}

std::string advertised_server_address(const agent_config& config) {
  return host_and_port(config.addresses.advertise, lan_ports(config).server);
}

std::string advertised_peering_address(const agent_config& config) {
  return host_and_port(config.addresses.advertise_wan,
                       wan_ports(config).grpc_tls);
}

status check_advertised_ports(const agent_config& config) {
  constexpr int port_max = 65535;
  const auto listeners = advertised_listeners(config);
  for (const auto& listener : listeners) {
    const int port = listener.configured_port;
    if (port == 0)
      continue;
    if (port < 0 || port > port_max)
      return bad_input(listener.setting +
                       ": invalid port: " + std::to_string(port));
    if (!listener.is_open)
      return bad_input(listener.setting +
                       (config.server || listener.name == "serf_lan"
                            ? " cannot be set, because ports." + listener.name +
                                  " is disabled"
                            : " requires 'server = true'"));
    for (const auto& other : listeners)
      if (other.is_open && other.name != listener.name &&
          other.address == listener.address)
        return bad_input(listener.setting + ": " + listener.address +
                         " is also advertised for ports." + other.name);
  }
  return {};
}

} // namespace praetor::actors
