#pragma once

// The commands in the log of a Consul server as commands of ours, which have
// the same effects. Those that change ACLs or the certificate authority have
// records as their content and are in log_records.hpp.

#include "protocol/model/command.hpp"
#include "storage/consul/kinds.hpp"
#include "storage/consul/msgpack.hpp"
#include "storage/consul/state.hpp"

#include <optional>

namespace praetor::storage {

/// Nothing when a state of ours has no place for what the command changes.
/// `report` gets the parts of a command that have none either.
std::optional<model::command> consul_command(consul_kind kind,
                                             const msgpack_value& request,
                                             consul_state& report);

} // namespace praetor::storage
