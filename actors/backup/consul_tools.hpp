#pragma once

#include "storage/consul/archive_writer.hpp"

namespace praetor::actors {

/// What the writer of archives for Consul needs from libraries.
const storage::consul_tools& consul_tools();

} // namespace praetor::actors
