#include "storage/consul/scope.hpp"

#include "storage/consul/fields.hpp"
#include "storage/consul/mesh.hpp"

#include <algorithm>
#include <array>

namespace praetor::storage {
namespace {

// The members through which a record or a command leads to what it changes.
constexpr std::array<std::string_view, 15> scoped_members = {
    "AuthMethods", "BindingRules", "Check",       "Checks",   "DirEnt",
    "KV",          "Node",         "Ops",         "Policies", "Query",
    "Roles",       "Service",      "ServiceName", "Session",  "Tokens"};

// The decoder limits the depth of this recursion.
const char* scope_within(const msgpack_value& record) {
  for (const auto& element : record.elements())
    if (const auto* scope = scope_within(element))
      return scope;
  for (const auto& [name, member] : record.members()) {
    if (const auto* text = std::get_if<std::string>(&member.content)) {
      if (text->empty())
        continue;
      if (name == "PeerName")
        return records_of_peers;
      if ((name == "Namespace" || name == "Partition") && *text != "default")
        return records_of_tenants;
    } else if (std::ranges::binary_search(scoped_members, name)) {
      if (const auto* scope = scope_within(member))
        return scope;
    }
  }
  return nullptr;
}

} // namespace

const char* foreign_scope(consul_kind kind, const msgpack_value& record) {
  if (kind > consul_kind::virtual_ip) // reported by their kind
    return nullptr;
  if (kind != consul_kind::config_entry)
    return scope_within(record);
  auto entry = consul_entry_fields(record);
  // Intentions for all namespaces also protect the default one.
  if (entry && entry->text("Namespace") == model::any_service)
    return scope_within(
        {msgpack_value::map{{"Partition", part(*entry, "Partition")}}});
  return entry ? scope_within(*entry) : nullptr;
}

std::string tenant_label(const msgpack_value& record) {
  auto entry = consul_entry_fields(record);
  for (const auto* holder :
       {entry ? &*entry : &record, &part(record, "Service")})
    for (auto [field, label] :
         {std::pair("Partition", "partition "), {"Namespace", "namespace "}})
      if (auto name = holder->text(field); !name.empty() && name != "default")
        return label + name;
  return {};
}

} // namespace praetor::storage
