#pragma once

// The names that identify a target while a discovery chain is compiled.

#include <string>

namespace praetor::model {

struct chain_place {
  std::string service;
  std::string subset;
  std::string name_space;
  std::string datacenter;
  std::string peer;

  std::string id() const {
    if (!peer.empty())
      return service + ".default.default.external." + peer;
    return (subset.empty() ? "" : subset + ".") + service + "." + name_space +
           "." + datacenter;
  }

  /// This place, changed by every name of `change` that is not empty.
  chain_place moved(const chain_place& change) const {
    auto next = *this;
    if (!change.service.empty() && change.service != service) {
      next.service = change.service;
      next.subset.clear();
    }
    if (!change.peer.empty())
      return {next.service, {}, name_space, {}, change.peer};
    for (auto name : {&chain_place::subset, &chain_place::name_space,
                      &chain_place::datacenter})
      if (!(change.*name).empty())
        next.*name = change.*name;
    return next;
  }
};

} // namespace praetor::model
