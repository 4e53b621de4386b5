#pragma once

// Commands for the service web, with a floor and in several zones.

#include "protocol/base/prng.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::tests {

template <class Body>
model::command configure_web(const Body& body) {
  model::config_put put;
  put.entry.name = "web";
  put.entry.body.emplace<Body>(body);
  return model::mesh_command{model::encode_change(put)};
}

inline model::command set_floor(int percent) {
  return configure_web(model::service_defaults{.min_healthy_percent = percent});
}

/// Registers the instance of a node, or its sidecar, with one check.
inline model::catalog_register
web_on(const std::string& node, const char* status, bool is_sidecar = false) {
  model::service instance{.id = "web", .name = "web", .port = node.back()};
  if (is_sidecar) {
    instance.kind = "connect-proxy";
    instance.id = instance.name = "sidecar";
    instance.proxy = model::service_proxy{"web", "web"};
  }
  return {{.name = node, .address = "10.0.0.1"},
          false,
          instance,
          {{.id = instance.id, .status = status, .service_id = instance.id}}};
}

inline model::command random_discovery_command(prng& random,
                                               modify_index newest) {
  constexpr std::array statuses = {"passing", "warning", "critical",
                                   "critical"};
  const std::string node(1, static_cast<char>('a' + random.below(24)));
  auto command =
      web_on(node, statuses.at(random.below(4)), random.below(2) == 0);
  command.node.later_json.text = R"({"Locality":{"Region":"r","Zone":")" +
                                 std::to_string(random.below(3)) + "\"}}";
  switch (random.below(30)) {
  case 0:
    return set_floor(25 * static_cast<int>(random.below(5)));
  case 1:
    return configure_web(model::service_resolver{
        .by_locality = model::locality_priority{
            random.below(3) == 0 ? "none" : "failover"}});
  case 2:
    return model::floor_expire{random.below(newest + 1)};
  case 3:
    return model::catalog_deregister{node, random.below(2) == 0 ? "web" : "",
                                     ""};
  case 4:
    command.checks.push_back(
        {.id = "serfHealth", .status = command.checks[0].status});
    return command;
  case 5:
    command.service->name = "other";
    return command;
  case 6:
    return model::floor_shrink{"iweb", 8 + random.below(16), newest};
  default:
    return command;
  }
}

} // namespace praetor::tests
