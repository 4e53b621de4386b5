#pragma once

// The settings and the certificate that a client agent receives through
// auto_config, and their files in its data directory.

#include "actors/config/tls_files.hpp"

#include <boost/json/object.hpp>

namespace praetor::actors {

/// The part of a client's settings that is not in the server's configuration.
struct client_enrollment {
  std::string node;
  std::string agent_token; // empty without ACLs
  std::string gossip_key;  // raw bytes; empty without encryption
  std::vector<std::string> join_addresses;
};

void set_dotted_key(boost::json::object& root, std::string_view key,
                    const boost::json::value& value);

/// A JSON object with dotted setting names as keys.
boost::json::object distributed_settings(const agent_config& server,
                                         const client_enrollment& client);
std::string encode_auto_settings(const agent_config& server,
                                 const client_enrollment& client);

/// Converts that object to the form of a configuration file. Drops settings
/// that a server may not choose, and fails if it was made for another node.
result<boost::json::object> decode_auto_settings(std::string_view text,
                                                 const agent_config& client);

status save_auto_settings(const agent_config& client, const std::string& text);
result<boost::json::object> load_auto_settings(const agent_config& client);

status save_auto_certificate(const std::string& data_dir,
                             const signed_identity& identity);
result<signed_identity> load_auto_certificate(const std::string& data_dir);

} // namespace praetor::actors
