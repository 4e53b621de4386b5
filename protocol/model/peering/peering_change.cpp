#include "protocol/model/peering/peering_change.hpp"

#include "protocol/model/limit_checks.hpp"
#include "protocol/model/peering/peering_fields.hpp"
#include "protocol/model/query.hpp"
#include "protocol/model/request_limits.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

// Names become parts of tree keys, which a zero byte separates.
status check_imported_name(const char* field, const std::string& name) {
  if (name.empty() || name.find('\0') != std::string::npos)
    return bad_input(std::string(field) +
                     ": must not be empty or contain a zero byte");
  return check_limit(limit_on::key_bytes, field, name.size());
}

// The trust domain becomes a part of server names and of patterns in proxies.
status check_imported_bundle(const trust_bundle& bundle) {
  constexpr std::size_t domain_bytes_max = 253;
  constexpr std::size_t roots_bytes_max = std::size_t{1} << 20;
  auto domain = fold(bundle.trust_domain);
  if (domain.empty() || domain.size() > domain_bytes_max ||
      domain.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") !=
          std::string::npos)
    return bad_input("TrustDomain: must be a DNS name of at most 253 bytes");
  std::size_t bytes = 0;
  for (const auto& root : bundle.roots)
    bytes += root.size();
  if (bytes == 0 || bytes > roots_bytes_max)
    return bad_input("RootPEMs: must have between 1 byte and 1 MiB in total");
  return check_limit(limit_on::map_entries, "RootPEMs", bundle.roots.size());
}

} // namespace

std::string encode_peering_change(const peering_change& change) {
  return archive::written([&](archive::writer& writer) {
    writer.number(change.index());
    std::visit([&](const auto& command) { fields(writer, command); }, change);
  });
}

result<peering_change> decode_peering_change(std::string_view bytes) {
  archive::reader reader{byte_reader(bytes)};
  peering_change change;
  auto kind = reader.in.varint();
  if (kind == 1)
    change = peering_remove();
  else if (kind == 2)
    change = peering_import();
  std::visit([&](auto& command) { fields(reader, command); }, change);
  if (kind != change.index() || reader.failed() || !reader.in.at_end())
    return fail(errc::corrupt, "failed to decode a peering command");
  return change;
}

status check_imported_instance(const imported_instance& instance) {
  const auto& [host, service, health] = instance;
  auto ok = check_imported_name("Node", host.name);
  auto check_name = [&](const char* field, const std::string& name) {
    if (ok)
      ok = check_imported_name(field, name);
  };
  check_name("ServiceID", service.id);
  check_name("ServiceName", service.name);
  if (service.kind == "connect-proxy")
    check_name("DestinationServiceName", service.proxy->destination_name);
  if (health)
    check_name("CheckID", health->id);
  // `as_imported` replaces all lists of the check.
  return ok ? check_limits(host, service) : ok;
}

status check_import(const peering_import& batch) {
  for (const auto& instance : batch.upserts)
    if (auto ok = check_imported_instance(instance); !ok)
      return ok;
  if (batch.service_names &&
      batch.service_names->size() > imported_instances_max)
    return fail(errc::too_large, "a peer may export at most " +
                                     std::to_string(imported_instances_max) +
                                     " services");
  return batch.bundle ? check_imported_bundle(*batch.bundle) : status();
}

imported_instance as_imported(imported_instance instance,
                              const std::string& peer) {
  PRAETOR_ASSERT(!peer.empty());
  auto& [host, service, health] = instance;
  set_peer_name(host.later_json.text, peer);
  set_peer_name(service.later_json.text, peer);
  service.node = host.name;
  if (service.proxy) {
    // These settings only concern the cluster in which the proxy runs.
    auto proxy = service.proxy.edit();
    proxy->upstreams_json = {};
    proxy->expose_json = {};
    proxy->later_json = {};
  }
  if (health) {
    health->node = host.name;
    health->service_id = service.id;
    health->service_name = service.name;
    health->service_tags = service.tags;
    check_spec definition;
    set_peer_name(definition.later_json.text, peer);
    health->definition = std::move(definition);
  }
  return instance;
}

} // namespace praetor::model
