#include "protocol/model/mesh/sidecar.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/discovery/zones.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/later_json.hpp"

#include <set>

namespace praetor::model {
namespace {

constexpr span listening_interval = std::chrono::seconds(10);

result<int> choose_port(const std::string& id, const sidecar_ports& ports,
                        const local_state& known) {
  if (ports.first <= 0 || ports.last < ports.first)
    return fail(errc::unavailable, "no port provided for sidecar_service and "
                                   "auto-assignment disabled in config");
  std::set<int> used;
  for (auto& [other, one] : known.services) {
    auto port = one.definition.service.port;
    if (port < ports.first || port > ports.last)
      continue;
    if (other == id)
      return port;
    used.insert(port);
  }
  for (int port = ports.first; port <= ports.last; ++port)
    if (!used.contains(port))
      return port;
  return fail(errc::unavailable,
              "no port provided for sidecar_service and none left in the "
              "configured range [" +
                  std::to_string(ports.first) + ", " +
                  std::to_string(ports.last) + "]");
}

// The default checks: the sidecar accepts connections, and its service is
// healthy.
std::vector<check_definition> usual_checks(const service& owner,
                                           const service& sidecar) {
  check_definition listening;
  listening.name = "Connect Sidecar Listening";
  auto& host = sidecar.proxy->local_address;
  bool is_v6 = host.find(':') != host.npos;
  listening.tcp =
      (is_v6 ? "[" + host + "]" : host) + ":" + std::to_string(sidecar.port);
  listening.interval = listening_interval;
  check_definition alias;
  alias.name = "Connect Sidecar Aliasing " + owner.id;
  alias.alias_service = owner.id;
  return {listening, alias};
}

} // namespace

std::string sidecar_id(const std::string& service) {
  return service + "-sidecar-proxy";
}

std::vector<std::string> sidecar_faults(const service_definition& given) {
  std::vector<std::string> faults;
  if (!given.service.id.empty())
    faults.push_back("A SidecarService cannot specify an ID as this is "
                     "managed by the agent");
  if (!given.sidecar_json.empty())
    faults.push_back("A SidecarService cannot have a nested SidecarService");
  return faults;
}

result<service_definition> make_sidecar(const service_definition& owner,
                                        service_definition given,
                                        const sidecar_ports& ports,
                                        const local_state& known) {
  auto of = owner.service;
  complete(of);
  PRAETOR_ASSERT(!of.id.empty());
  auto& made = given.service;
  made.id = sidecar_id(of.id);
  if (made.name.empty())
    made.name = sidecar_id(of.name);
  if (made.kind.empty())
    made.kind = "connect-proxy";
  if (made.tags.empty())
    made.tags = of.tags;
  if (!made.meta || made.meta->empty())
    made.meta = of.meta;
  for (const auto& [name, json] : json_members(of.later_json.text))
    if (name == "Locality" && locality_of(made, {}).empty())
      set_later_member(made.later_json.text, name, json);
  if (made.proxy->destination_name.empty())
    made.proxy.edit()->destination_name = of.name;
  if (made.proxy->destination_id.empty())
    made.proxy.edit()->destination_id = of.id;
  if (made.proxy->local_port < 1)
    made.proxy.edit()->local_port = of.port;
  if (made.proxy->local_address.empty())
    made.proxy.edit()->local_address = "127.0.0.1";
  if (made.port < 1) {
    auto port = choose_port(made.id, ports, known);
    if (!port)
      return port.failure();
    made.port = *port;
  }
  if (given.token.empty())
    given.token = owner.token;
  if (given.checks.empty())
    given.checks = usual_checks(of, made);
  return given;
}

} // namespace praetor::model
