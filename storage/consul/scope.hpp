#pragma once

// Recognizes the records of peered clusters and of Consul Enterprise tenants.
// Their names can equal those of local records, which they must not replace.

#include "storage/consul/kinds.hpp"
#include "storage/consul/msgpack.hpp"

namespace praetor::storage {

/// The name under which a snapshot record or a log command is reported as
/// skipped, or null if it belongs to the local default namespace.
const char* foreign_scope(consul_kind kind, const msgpack_value& record);

/// For example, "namespace team". Empty if the record names no other tenant.
std::string tenant_label(const msgpack_value& record);

} // namespace praetor::storage
