#pragma once

// The part of an agent's configuration that comes from its enrollment.

#include "actors/config/config.hpp"
#include "protocol/gossip/keyring.hpp"
#include "protocol/model/enrollment/identity.hpp"

#include <boost/json/object.hpp>

namespace praetor::actors {

/// The value of `host_identity::settings` for a host that this server enrolls.
std::string encode_host_settings(const agent_config& server,
                                 const model::host_record& host);

/// Defaults, in the form of a configuration file.
result<boost::json::object> host_defaults(const model::host_identity& identity,
                                          const std::string& data_dir);

/// Rejects settings that contradict the identity.
status finish_enrolled_config(agent_config& config,
                              const model::host_identity& identity);

/// A request with the names that the host's certificate needs.
model::host_request make_host_request(const agent_config& config,
                                      const std::string& credential);

/// The RPC addresses and auto-join settings that `retry_join` implies.
std::vector<std::string> configured_servers(const agent_config& config);

/// Replaces each address's port. Auto-join settings are left unchanged.
std::vector<std::string> with_port(const std::vector<std::string>& addresses,
                                   int port);

gossip::keyring keyring_of(const model::cluster_trust& trust);

/// The S3 URL for backups that a server got when it joined; empty if none.
std::string inherited_bucket(const model::host_identity& identity);

} // namespace praetor::actors
