#pragma once

// A resolver tries its next nameserver only after a failure. An agent that is
// cut off therefore gives its saved answers only to programs on its own host.

#include "actors/config/addresses.hpp"
#include "protocol/base/ip_network.hpp"

#include <functional>

namespace praetor::actors {

struct dns_question;
struct dns_responder_state;

/// Loopback, the host's addresses, and the networks of its container bridges.
class local_sources {
public:
  local_sources() = default;
  local_sources(const std::vector<interface_address>& interfaces,
                const std::function<bool(const std::string&)>& is_bridge);

  bool contains(const ip_address& source) const;

private:
  std::vector<ip_network> networks_;
};

/// For a query that no server responds to: whether it must get SERVFAIL instead
/// of a saved answer.
bool defers_to_other_nameserver(const dns_responder_state& state,
                                const dns_question& question);

} // namespace praetor::actors
