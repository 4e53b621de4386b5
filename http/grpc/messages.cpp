#include "http/grpc/messages.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/mesh/central_config.hpp"
#include "http/xds/access_logs.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/proxy_settings.hpp"

namespace praetor::http::grpc {
namespace {

std::string admin_access_log(const model::service& instance,
                             const model::entry_source& entries,
                             bool has_acls) {
  const auto* entry = entries.body<model::proxy_defaults>(
      model::entry_kind::proxy_defaults, model::global_defaults);
  auto global = entry ? xds::settings_in(*entry) : xds::proxy_settings();
  auto merged =
      effective_settings(xds::settings_in(*instance.proxy), {}, global)
          .access_logs;
  return xds::access_log_json(
      has_acls && xds::overrides_log_file(merged, global.access_logs)
          ? global.access_logs
          : merged);
}

} // namespace

std::string servers_message(const std::vector<listed_server>& servers) {
  constexpr int list = 1;
  enum : std::uint8_t { id = 1, address, version };
  protobuf::message response;
  for (const auto& server : servers)
    response.embed(list, protobuf::message()
                             .string(id, server.id)
                             .string(address, server.address)
                             .string(version, server.version));
  return response.bytes();
}

std::string roots_message(const model::mesh_authority& ca) {
  enum : std::uint8_t { active_root_id = 1, trust_domain, roots };
  enum : std::uint8_t { id = 1, name, serial, key_id, cert, chain, active };
  if (!ca.active())
    return {};
  protobuf::message response;
  response.string(active_root_id, ca.active()->id)
      .string(trust_domain, ca.trust_domain());
  for (const auto& root : ca.roots) {
    protobuf::message entry;
    entry.string(id, root.id)
        .string(name, root.name)
        .varint(serial, root.serial)
        .string(key_id, root.signing_key_id)
        .string(cert, root.certificate);
    for (const auto& intermediate : root.intermediates)
      entry.explicit_string(chain, intermediate);
    response.embed(roots, entry.boolean(active, root.active));
  }
  return response.bytes();
}

std::string bootstrap_message(const model::service& instance,
                              const model::entry_source& entries,
                              const proxy_location& location) {
  enum : std::uint8_t { service = 2, ns, partition, datacenter, config };
  enum : std::uint8_t { node_name = 8, access_logs, identity };
  const auto& name = model::connect_target(instance);
  protobuf::message settings;
  std::string log;
  if (takes_defaults(instance)) {
    if (auto merged = parse_json(with_defaults(instance, entries).config_json))
      settings = xds::struct_of(fields_of(*merged));
    log = admin_access_log(instance, entries, location.has_acls);
  }
  return protobuf::message()
      .string(service, name)
      .string(ns, "default")
      .string(partition, "default")
      .string(datacenter, location.datacenter)
      .embed(config, settings)
      .string(node_name, location.node)
      .string(access_logs, log)
      .string(identity, name)
      .bytes();
}

} // namespace praetor::http::grpc
