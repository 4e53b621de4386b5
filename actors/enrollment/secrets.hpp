#pragma once

// Creates the random parts of enrollment records.

#include "protocol/model/enrollment/identity.hpp"

namespace praetor::actors {

/// The record of a host that joins now, with new ACL tokens.
model::host_record make_host_record(const model::host_request& request,
                                    const std::string& datacenter);

/// `gossip_key` is empty if gossip is not encrypted.
model::cluster_trust make_cluster_trust(const model::agent_ca& ca,
                                        const std::string& gossip_key,
                                        span certificate_ttl);

} // namespace praetor::actors
