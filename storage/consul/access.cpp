// Access control in a snapshot of Consul's.

#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/consul/map_fields.hpp"

namespace praetor::storage {

std::string uuid_from(const std::string& text) {
  return to_uuid(to_hex(blake2b_256(text).substr(0, 16)));
}

model::acl_token consul_token(const value& from) {
  auto out = consul_record<model::acl_token>(from);
  if (out.accessor.empty())
    out.accessor = uuid_from(out.secret);
  return out;
}

bool has_unreadable_expiry(const value& token) {
  constexpr const char* field = "ExpirationTime";
  return is_there(token, field) && consul_time(token, field).empty() &&
         token.text(field) != go_binary_time(0, 0);
}

model::acl_policy consul_policy(const value& from) {
  return consul_record<model::acl_policy>(from);
}

model::acl_role consul_role(const value& from) {
  return consul_record<model::acl_role>(from);
}

model::acl_binding_rule consul_binding_rule(const value& from) {
  return consul_record<model::acl_binding_rule>(from);
}

model::acl_auth_method consul_auth_method(const value& from) {
  return consul_record<model::acl_auth_method>(from);
}

} // namespace praetor::storage
