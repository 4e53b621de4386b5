#include "http/records/migration/server_settings.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json/serialize.hpp>

#include <array>

namespace praetor::http {
namespace {

// How praetor's value must relate to Consul's.
enum class setting_need : std::uint8_t {
  none,
  equal,
  at_least,
  at_most,
  enabled
};

struct compared_setting {
  const char* field; // in DebugConfig
  const char* key;   // in configuration files
  setting_need need = setting_need::none;
};

constexpr auto compared_settings = std::to_array<compared_setting>({
    {"ACLEnableKeyListPolicy", "acl.enable_key_list_policy",
     setting_need::equal},
    {"DefaultIntentionPolicy", "default_intention_policy", setting_need::equal},
    {"PrimaryDatacenter", "primary_datacenter", setting_need::equal},
    {"SessionTTLMin", "session_ttl_min", setting_need::at_most},
    {"KVMaxValueSize", "limits.kv_max_value_size", setting_need::at_least},
    {"TxnMaxReqLen", "limits.txn_max_req_len", setting_need::at_least},
    {"ConnectEnabled", "connect.enabled", setting_need::enabled},
    {"AutoEncryptAllowTLS", "auto_encrypt.allow_tls", setting_need::enabled},
    {"AutoConfig/Authorizer/Enabled", "auto_config.authorization.enabled",
     setting_need::enabled},
    {"ACLDownPolicy", "acl.down_policy"},
    {"ACLPolicyTTL", "acl.policy_ttl"},
    {"ACLRoleTTL", "acl.role_ttl"},
    {"ACLTokenTTL", "acl.token_ttl"},
    {"CheckOutputMaxSize", "check_output_max_size"},
    {"DNSARecordLimit", "dns_config.a_record_limit"},
    {"DNSAllowStale", "dns_config.allow_stale"},
    {"DNSAltDomain", "alt_domain"},
    {"DNSDomain", "domain"},
    {"DNSEnableTruncate", "dns_config.enable_truncate"},
    {"DNSMaxStale", "dns_config.max_stale"},
    {"DNSNodeTTL", "dns_config.node_ttl"},
    {"DNSOnlyPassing", "dns_config.only_passing"},
    {"DNSRecursors", "recursors"},
    {"DNSServiceTTL", "dns_config.service_ttl"},
    {"DNSUDPAnswerLimit", "dns_config.udp_answer_limit"},
    {"DefaultQueryTime", "default_query_time"},
    {"DisableCoordinates", "disable_coordinates"},
    {"DisableKVKeyValidation", "disable_kv_key_validation"},
    {"DiscoveryMaxStale", "discovery_max_stale"},
    {"EnableCentralServiceConfig", "enable_central_service_config"},
    {"HTTPBlockEndpoints", "http_config.block_endpoints"},
    {"HTTPMaxConnsPerClient", "limits.http_max_conns_per_client"},
    {"HTTPMaxHeaderBytes", "http_config.max_header_bytes"},
    {"MaxQueryTime", "max_query_time"},
    {"RPCHoldTimeout", "performance.rpc_hold_timeout"},
    {"RPCMaxConnsPerClient", "limits.rpc_max_conns_per_client"},
    {"ReconnectTimeoutLAN", "reconnect_timeout"},
    {"RequestLimitsReadRate", "limits.request_limits.read_rate"},
    {"RequestLimitsWriteRate", "limits.request_limits.write_rate"},
    {"TranslateWANAddrs", "translate_wan_addrs"},
    {"VerifyIncoming", "verify_incoming"},
    {"VerifyOutgoing", "verify_outgoing"},
    {"VerifyServerHostname", "verify_server_hostname"},
});

boost::json::value debug_field(const boost::json::value& config,
                               const std::string& field) {
  // Later releases of Consul have moved some fields into these objects.
  for (const auto* parent :
       {"/", "/ACLResolverSettings/", "/TLS/InternalRPC/"}) {
    boost::json::error_code absent;
    if (const auto* value = config.find_pointer(parent + field, absent))
      return *value;
  }
  return {};
}

// Replaces the values that stand for a default.
boost::json::value effective_setting(const boost::json::value& config,
                                     const std::string& field) {
  auto value = debug_field(config, field);
  if (field == "DefaultIntentionPolicy" && (value.is_null() || value == ""))
    return truth_of(config, "ACLsEnabled")
               ? debug_field(config, "ACLDefaultPolicy")
               : "allow";
  if (field == "PrimaryDatacenter" && value == "")
    return debug_field(config, "Datacenter");
  if (field == "SessionTTLMin" && value == "0s")
    return "10s";
  if (field == "ReconnectTimeoutLAN" && value == "0s")
    return "72h0m0s";
  if (field.ends_with("Rate") && value.is_double() &&
      value.get_double() > 1e300)
    return -1; // unlimited
  return value;
}

double setting_amount(const boost::json::value& value) {
  if (const auto* text = value.if_string()) {
    auto length = parse_duration(std::string_view(*text));
    return length ? std::chrono::duration<double>(*length).count() : 0;
  }
  boost::json::error_code no_number;
  return value.to_number<double>(no_number);
}

} // namespace

std::vector<setting_difference>
compare_server_settings(std::string_view consul_self, std::string_view own) {
  auto agent = parse_json(consul_self);
  auto own_config = parse_json(own);
  if (!agent || !own_config)
    return {{"the settings are not valid JSON", true}};
  std::vector<setting_difference> differences;
  for (const auto& [field, key, need] : compared_settings) {
    auto theirs = effective_setting(member_of(*agent, "DebugConfig"), field);
    auto ours = effective_setting(*own_config, field);
    if (theirs.is_null() || theirs == ours ||
        (need == setting_need::enabled && ours == true))
      continue;
    auto excess = setting_amount(ours) - setting_amount(theirs);
    bool is_tolerable = need == setting_need::none ||
                        (need == setting_need::at_least && excess >= 0) ||
                        (need == setting_need::at_most && excess <= 0);
    differences.push_back({key + (" is " + serialize(theirs)) +
                               " in Consul, but " + serialize(ours) +
                               " in praetor",
                           !is_tolerable});
  }
  return differences;
}

} // namespace praetor::http
