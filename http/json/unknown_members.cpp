// Members of request bodies that Consul's clients send, and for which the
// decoders have no field. They are accepted only if they ask for nothing.

#include "http/json/lenient_read.hpp"
#include "http/json/read.hpp"
#include "http/scope.hpp"
#include "protocol/base/ascii.hpp"

#include <array>

namespace praetor::http {
namespace {

struct unsupported_member {
  std::string_view name;
  std::string_view reason;
  bool is_scope = false; // "default" means the same as an empty value
};

constexpr std::string_view lacks_mesh_ports =
    "praetor does not support named ports in the service mesh";

constexpr auto unsupported_members = std::to_array<unsupported_member>({
    {"Namespace", no_namespaces, true},
    {"Partition", no_partitions, true},
    {"SourcePartition", no_partitions, true},
    {"DestinationPartition", no_partitions, true},
    {"SamenessGroup", no_sameness_groups},
    {"SourceSamenessGroup", no_sameness_groups},
    {"PeerName", "records imported from a peer are read-only"},
    {"DestinationPort", lacks_mesh_ports},
    {"LocalServicePorts", lacks_mesh_ports},
    {"CentrallyConfigured",
     "Only config entries configure upstreams centrally"},
});

} // namespace

void reject_unknown_member(json_field& member) {
  if (is_ignorable(member.value()))
    return;
  auto message = unknown_field(member.name());
  for (const auto& [name, reason, is_scope] : unsupported_members) {
    if (!equals_ignoring_case(member.name(), name))
      continue;
    const auto* text = member.value().if_string();
    if (is_scope && text != nullptr && is_default_scope(*text))
      return;
    message.append(" - ").append(reason);
  }
  member.errors().save(std::move(message));
}

} // namespace praetor::http
