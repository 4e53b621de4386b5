#include "actors/config/auto_config_data.hpp"

#include "actors/config/draft.hpp"
#include "actors/config/files.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "protocol/base/duration.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors {
namespace {

constexpr const char* auto_settings_file = "auto-config-settings.json";
constexpr const char* auto_certificate_file = "auto-config-certificate.json";
/// Room for a CA bundle with thousands of certificates.
constexpr std::size_t auto_file_bytes_max = std::size_t{16} << 20U;

result<std::string> read_auto_file(const std::string& data_dir,
                                   const char* name) {
  return storage::posix_disk().read_all(data_dir + "/" + name,
                                        auto_file_bytes_max);
}

} // namespace

boost::json::object distributed_settings(const agent_config& server,
                                         const client_enrollment& client) {
  const auto& acl = server.acl;
  return {{"node_name", client.node},
          {"datacenter", server.datacenter},
          {"primary_datacenter", server.primary_datacenter},
          {"retry_join", boost::json::value_from(client.join_addresses)},
          {"encrypt", http::encode_base64(client.gossip_key)},
          {"encrypt_verify_incoming", server.encryption.verify_incoming},
          {"encrypt_verify_outgoing", server.encryption.verify_outgoing},
          {"acl.enabled", acl.enabled},
          {"acl.default_policy", acl.default_policy},
          {"acl.down_policy", acl.down_policy},
          {"acl.enable_key_list_policy", acl.enable_key_list_policy},
          {"acl.token_ttl", format_duration(acl.token_ttl)},
          {"acl.policy_ttl", format_duration(acl.policy_ttl)},
          {"acl.role_ttl", format_duration(acl.role_ttl)},
          {"acl.tokens.agent", client.agent_token},
          {"default_intention_policy", server.default_intention_policy},
          {"tls.defaults.verify_server_hostname",
           server.tls.verify_server_hostname},
          {"tls.defaults.tls_min_version", server.tls.rpc.min_version},
          {"tls.defaults.tls_cipher_suites", server.tls.rpc.cipher_suites}};
}

void set_dotted_key(boost::json::object& root, std::string_view key,
                    const boost::json::value& value) {
  auto* section = &root;
  for (auto dot = key.find('.'); dot != std::string_view::npos;
       dot = key.find('.')) {
    auto& child = (*section)[key.substr(0, dot)];
    section = child.is_object() ? &child.get_object() : &child.emplace_object();
    key.remove_prefix(dot + 1);
  }
  (*section)[key] = value;
}

std::string encode_auto_settings(const agent_config& server,
                                 const client_enrollment& client) {
  return boost::json::serialize(distributed_settings(server, client));
}

result<boost::json::object> decode_auto_settings(std::string_view text,
                                                 const agent_config& client) {
  auto received = parse_json_object(text);
  if (!received)
    return received.failure();
  if (http::text_at(*received, "node_name") != client.node_name ||
      http::text_at(*received, "datacenter") != client.datacenter)
    return bad_input("the settings are for another node_name or datacenter");
  // Only the keys that this release would send are accepted, so that a server
  // cannot make the agent run scripts or write files.
  boost::json::object settings;
  for (const auto& allowed : distributed_settings(client, {}))
    if (const auto* value = received->if_contains(allowed.key()))
      set_dotted_key(settings, allowed.key(), *value);
  config_draft trial;
  if (auto ok = read_settings(settings, trial); !ok)
    return ok.failure();
  if (!trial.bad_values.empty())
    return bad_input(trial.bad_values.front());
  return settings;
}

status save_auto_settings(const agent_config& client, const std::string& text) {
  if (auto settings = decode_auto_settings(text, client); !settings)
    return settings.failure();
  storage::posix_disk disk;
  return storage::replace_file(disk, client.data_dir, auto_settings_file, text);
}

result<boost::json::object> load_auto_settings(const agent_config& client) {
  auto text = read_auto_file(client.data_dir, auto_settings_file);
  if (!text)
    return text.failure();
  return decode_auto_settings(*text, client);
}

status save_auto_certificate(const std::string& data_dir,
                             const signed_identity& identity) {
  const boost::json::object fields{
      {"certificate", identity.certificate},
      {"private_key", identity.key},
      {"ca_certificates", identity.authorities},
      {"verify_server_hostname", identity.names_servers}};
  storage::posix_disk disk;
  return storage::replace_file(disk, data_dir, auto_certificate_file,
                               boost::json::serialize(fields));
}

result<signed_identity> load_auto_certificate(const std::string& data_dir) {
  auto text = read_auto_file(data_dir, auto_certificate_file);
  if (!text)
    return text.failure();
  auto fields = parse_json_object(*text);
  if (!fields)
    return fields.failure();
  signed_identity identity;
  identity.certificate = http::text_at(*fields, "certificate");
  identity.key = http::text_at(*fields, "private_key");
  identity.authorities = http::text_at(*fields, "ca_certificates");
  const auto* verifies = (*fields)["verify_server_hostname"].if_bool();
  identity.names_servers = verifies == nullptr || *verifies;
  if (auto pair = http::parse_key_pair(identity.certificate, identity.key);
      !pair)
    return pair.failure();
  return identity;
}

} // namespace praetor::actors
