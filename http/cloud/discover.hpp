#pragma once

// Cloud auto-join: finds the addresses for a `retry_join` entry such as
// "provider=aws tag_key=role tag_value=server".

#include "http/client/external.hpp"

namespace praetor::http::cloud {

bool is_auto_join(std::string_view entry);

/// Checks the syntax, the provider and its keys. Contacts nothing.
status check_auto_join(std::string_view entry);

/// Names the values that go-discover accepts but that have no effect.
std::vector<std::string> auto_join_warnings(std::string_view entry);

/// Returns IP addresses, some with a port. Blocks while it calls the provider.
result<std::vector<std::string>> discover(std::string_view entry,
                                          const client::external_io& io);

/// Replaces the credentials in auto-join entries with "hidden".
std::vector<std::string> without_credentials(std::vector<std::string> entries);

} // namespace praetor::http::cloud
