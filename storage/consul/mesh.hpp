#pragma once

// What Consul's snapshots say of the mesh, as records of ours.

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"
#include "protocol/model/mesh/virtual_ip.hpp"
#include "storage/consul/findings.hpp"
#include "storage/consul/msgpack.hpp"

#include <optional>
#include <vector>

namespace praetor::storage {

/// The record of an entry is bytes: its kind, and the request that made it.
/// Nothing when the kind is unknown or the bytes cannot be read.
std::optional<model::config_entry>
consul_config_entry(const msgpack_value& from, finding_list& findings);
/// The undecoded fields of such an entry.
std::optional<msgpack_value> consul_entry_fields(const msgpack_value& from);
/// What a command of the log does with the entry: "upsert", "upsert-cas",
/// "delete" or "delete-cas".
std::string consul_entry_operation(const msgpack_value& from);
/// "service-defaults"; empty when the bytes cannot be read.
std::string consul_entry_kind(const msgpack_value& from);
/// The intentions in an entry of kind "service-intentions", in which releases
/// from 1.9 on keep them. Nothing stands for a skipped one. If skipping
/// could allow more traffic, the intention becomes a denial instead.
std::vector<std::optional<model::intention>>
consul_service_intentions(const msgpack_value& from, finding_list& findings);
std::string intention_label(const model::intention& intention);
/// Stands in for an intention that praetor cannot enforce, and reports that.
model::intention as_denial(const model::intention& original,
                           const std::string& cause, finding_list& findings);
/// The service that such an entry is about.
model::intention_end consul_intentions_destination(const msgpack_value& from);
model::intention consul_intention(const msgpack_value& from);

/// Nothing for the service of a peer, or if the address is not IPv4.
std::optional<model::service_virtual_ips>
consul_virtual_ips(const msgpack_value& from);

/// The authority is spread over records of three kinds.
class consul_authority {
public:
  void take_root(const msgpack_value& from);
  void take_keys(const msgpack_value& from);
  void take_configuration(const msgpack_value& from);
  /// Nothing unless there is a root that can sign.
  std::optional<model::mesh_authority> finish() &&;
  /// What was taken so far, without the keys.
  model::mesh_authority taken() && { return std::move(made_); }

private:
  model::mesh_authority made_;
  std::vector<std::pair<std::string, std::string>> keys_; // by certificate
};

} // namespace praetor::storage
