#include "actors/agent/sidecar.hpp"

#include "http/records/mesh/proxies.hpp"
#include "protocol/model/mesh/sidecar.hpp"

namespace praetor::actors {

result<optional_definition> sidecar_of(const agent_state& state,
                                       const model::service_definition& owner) {
  auto given = read_sidecar(owner);
  if (!given || !*given)
    return given;
  auto& ports = state.context->config().ports;
  auto made =
      model::make_sidecar(owner, **std::move(given),
                          {ports.sidecar_min, ports.sidecar_max}, state.local);
  if (!made)
    return made.failure();
  if (auto fault = http::proxy_fault(made->service); !fault.empty())
    return bad_input("Invalid SidecarService: " + fault);
  return optional_definition(*std::move(made));
}

std::string registered_sidecar(const model::local_state& local,
                               const std::string& service) {
  auto owner = local.services.find(service);
  auto id = model::sidecar_id(service);
  auto found = local.services.find(id);
  bool is_its =
      owner != local.services.end() &&
      !owner->second.definition.sidecar_json.empty() &&
      found != local.services.end() &&
      found->second.definition.service.proxy->destination_id == service;
  return is_its ? id : std::string();
}

} // namespace praetor::actors
