#pragma once

// The type of the records of each kind of change.

#include "protocol/model/change.hpp"
#include "protocol/model/client_limit.hpp"
#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"

namespace praetor::model {

template <class T>
struct type_tag {
  using type = T;
};

/// Calls `f` with the `type_tag` of that kind's records; not for a restore.
template <class F>
decltype(auto) with_type(change_kind kind, F&& f) {
  switch (kind) {
  case change_kind::key:
    return f(type_tag<kv_entry>());
  case change_kind::node:
    return f(type_tag<node>());
  case change_kind::service:
    return f(type_tag<service>());
  case change_kind::check:
    return f(type_tag<check>());
  case change_kind::session:
    return f(type_tag<session>());
  case change_kind::query:
    return f(type_tag<prepared_query>());
  case change_kind::config_entry:
    return f(type_tag<config_entry>());
  case change_kind::intention:
    return f(type_tag<intention>());
  case change_kind::token:
    return f(type_tag<acl_token>());
  case change_kind::policy:
    return f(type_tag<acl_policy>());
  case change_kind::role:
    return f(type_tag<acl_role>());
  case change_kind::binding_rule:
    return f(type_tag<acl_binding_rule>());
  case change_kind::auth_method:
    return f(type_tag<acl_auth_method>());
  case change_kind::rate_limit:
    return f(type_tag<client_limit>());
  case change_kind::leader:
  case change_kind::server:
    return f(type_tag<raft_server>());
  case change_kind::autopilot:
  case change_kind::restore:
    break;
  }
  PRAETOR_ASSERT(kind == change_kind::autopilot);
  return f(type_tag<autopilot_config>());
}

} // namespace praetor::model
