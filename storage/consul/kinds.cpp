#include "storage/consul/kinds.hpp"

#include <map>

namespace praetor::storage {

bool is_consul_bookkeeping(consul_kind kind) {
  using enum consul_kind;
  return kind == leaf_count || kind == system_metadata ||
         kind == free_virtual_ip || kind == service_kind ||
         kind == log_checkpoint || kind == census;
}

std::string name_of_consul_kind(unsigned kind) {
  // What later releases and the old ACLs keep that a state of ours has no
  // place for.
  static const std::map<unsigned, const char*> names{
      {4, "legacy ACLs"},
      {10, "network areas"},
      {11, "ACL bootstrap"},
      {12, "intentions"},
      {22, "config entries"},
      {29, "chunks of log entries"},
      {30, "federation states"},
      {32, "virtual IPs of services"},
      {35, "peerings"},
      {36, "peerings"},
      {37, "peerings"},
      {38, "peering trust bundles"},
      {39, "peering trust bundles"},
      {40, "peering secrets"},
      {42, "resources"},
      {43, "manual virtual IPs"},
  };
  auto found = names.find(kind);
  return found == names.end() ? "records of kind " + std::to_string(kind)
                              : found->second;
}

} // namespace praetor::storage
