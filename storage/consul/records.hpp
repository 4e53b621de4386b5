#pragma once

// Single records of Consul's snapshots as records of ours.

#include "protocol/base/wall_time.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/autopilot.hpp"
#include "protocol/model/coordinate.hpp"
#include "protocol/model/prepared_query.hpp"
#include "protocol/model/records.hpp"
#include "storage/consul/msgpack.hpp"

namespace praetor::storage {

model::kv_entry consul_key(const msgpack_value& from);
model::node consul_node(const msgpack_value& from);
model::service consul_service(const std::string& node,
                              const msgpack_value& from);
model::check consul_check(const msgpack_value& from);
model::session consul_session(const msgpack_value& from);
model::prepared_query consul_query(const msgpack_value& from);
model::autopilot_config consul_autopilot(const msgpack_value& from);
/// Nothing when it has another number of dimensions, or no numbers.
std::optional<model::node_coordinate>
consul_coordinate(const msgpack_value& from);
/// Tokens of the old interface may have no accessor yet: they get one that
/// follows from their secret.
model::acl_token consul_token(const msgpack_value& from);
/// Such a token must not be imported, because it would never expire.
bool has_unreadable_expiry(const msgpack_value& token);
model::acl_policy consul_policy(const msgpack_value& from);
model::acl_role consul_role(const msgpack_value& from);
model::acl_binding_rule consul_binding_rule(const msgpack_value& from);
model::acl_auth_method consul_auth_method(const msgpack_value& from);

/// An id in the shape of a UUID that follows from the text alone, so that a
/// second restore of the same archive gives the same ids.
std::string uuid_from(const std::string& text);

/// A value of any kind as compact JSON with sorted names.
std::string consul_json(const msgpack_value& from);
/// The same without members that are empty; an empty value is an empty text.
std::string consul_lean_json(const msgpack_value& from);
/// The upstreams of a proxy, and the paths that it exposes, in the form in
/// which registrations keep them; empty when there are none.
std::string consul_upstreams(const msgpack_value& proxy);
std::string consul_exposure(const msgpack_value& from);
/// A point in time as RFC 3339 has it: Go's binary form of one; empty when it
/// is none.
std::string consul_time(const msgpack_value& from, std::string_view name);
/// The same in nanoseconds since 1970; 0 when it is none or out of reach.
wall_ns consul_wall_time(const msgpack_value& from, std::string_view name);

} // namespace praetor::storage
