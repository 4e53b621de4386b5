#pragma once

// Rate limits in the API.

#include "http/json/write.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/client_limit.hpp"

namespace praetor::http {

/// The canonical form of a client's IP address. It is empty for a client on the
/// agent's own host, which is known by the node name instead.
std::string remote_address(std::string_view address);

result<std::string> token_limit_id(std::string_view accessor);
/// `host` is an IP address or a node name.
result<std::string> host_limit_id(std::string_view host);

/// The result has no ID yet.
result<model::client_limit_set> read_client_limit(std::string_view body);
void write(json_writer& json, const model::client_limit& limit);

} // namespace praetor::http
