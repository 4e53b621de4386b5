#include "actors/config/tls_blocks.hpp"

#include "actors/config/draft.hpp"
#include "actors/config/tls_files.hpp"

#include <array>
#include <tuple>
#include <utility>

namespace praetor::actors {
namespace {

constexpr std::array tls_file_keys = {
    std::pair("ca_file", &tls_protocol_settings::ca_file),
    std::pair("ca_path", &tls_protocol_settings::ca_path),
    std::pair("cert_file", &tls_protocol_settings::cert_file),
    std::pair("key_file", &tls_protocol_settings::key_file)};

std::string tls_version_or(const std::string& version,
                           const std::string& inherited) {
  constexpr std::string_view prefix = "TLSv1_";
  if (version.empty() || version == "TLS_AUTO")
    return inherited;
  return version.starts_with(prefix) ? "tls1" + version.substr(prefix.size())
                                     : version;
}

status check_tls_version(const std::string& key, const std::string& version) {
  for (const auto* known : {"tls10", "tls11", "tls12", "tls13"})
    if (version == known)
      return {};
  return bad_input(key + ": value " + version +
                   " not supported, please specify one of "
                   "[tls10, tls11, tls12, tls13]");
}

status check_tls_ciphers(const std::string& prefix, const std::string& suites) {
  auto list = to_cipher_list(suites);
  return list ? status()
              : bad_input(prefix +
                          "tls_cipher_suites: invalid tls cipher suites: " +
                          list.failure().text);
}

// Checks the version and the cipher suites, unless they are unset.
status check_tls_block(const std::string& prefix,
                       const tls_protocol_settings& block) {
  if (auto version = tls_version_or(block.min_version, ""); !version.empty())
    if (auto ok = check_tls_version(prefix + "tls_min_version", version); !ok)
      return ok;
  return check_tls_ciphers(prefix, block.cipher_suites);
}

tls_protocol_settings resolve_tls_block(const config_draft& draft,
                                        const tls_block& block,
                                        bool deprecated_verify_incoming) {
  auto merged = draft.tls.defaults;
  const auto& own = block.values;
  // An inherited ca_file would hide the block's own ca_path.
  if (!own.ca_path.empty())
    merged.ca_file.clear();
  for (const auto& [key, member] : tls_file_keys)
    if (!(own.*member).empty())
      merged.*member = own.*member;
  merged.min_version = tls_version_or(own.min_version, merged.min_version);
  if (!own.cipher_suites.empty())
    merged.cipher_suites = own.cipher_suites;
  merged.verify_incoming = block.verify_incoming.value_or(
      merged.verify_incoming || deprecated_verify_incoming);
  return merged;
}

/// The files of all protocols, unless two of them differ in one.
std::optional<tls_protocol_settings>
common_tls_files(const agent_config& config) {
  auto common = config.tls.rpc;
  for (const auto* protocol : {&config.tls.https, &config.tls.grpc}) {
    if (protocol == &config.tls.grpc && config.ports.grpc_tls <= 0)
      continue;
    for (const auto& [key, member] : tls_file_keys) {
      const auto& path = protocol->*member;
      if ((common.*member).empty())
        common.*member = path;
      else if (!path.empty() && path != common.*member)
        return std::nullopt;
    }
  }
  return common;
}

// Released versions had one set of files, which any block could name. Such
// configurations must keep working, although Consul would leave the other
// protocols without a certificate.
void share_tls_files(agent_config& config) {
  auto& tls = config.tls;
  auto common = common_tls_files(config);
  if (!common)
    return;
  const bool has_automatic_certificate =
      tls.auto_config.enabled ||
      (tls.auto_encrypt_tls && tls.rpc.cert_file.empty());
  for (auto* protocol : {&tls.rpc, &tls.https, &tls.grpc}) {
    if (protocol->ca_file.empty() && protocol->ca_path.empty()) {
      protocol->ca_file = common->ca_file;
      protocol->ca_path = common->ca_path;
    }
    if (!has_automatic_certificate &&
        (protocol->cert_file.empty() || protocol->key_file.empty())) {
      protocol->cert_file = common->cert_file;
      protocol->key_file = common->key_file;
    }
  }
}

void warn_of_disabled_verification(config_draft& draft) {
  const auto& tls = draft.config.tls;
  for (const auto& [block, is_requested, is_enabled] :
       {std::tuple("internal_rpc", draft.tls.verify_incoming_rpc,
                   tls.rpc.verify_incoming),
        std::tuple("https", draft.tls.verify_incoming_https,
                   tls.https.verify_incoming)})
    if ((tls.verify_incoming || is_requested) && !is_enabled)
      draft.config.warnings.push_back(
          std::string("tls.") + block +
          ".verify_incoming = false overrides the deprecated top-level "
          "setting, so clients need no certificate. Remove one of the two.");
}

} // namespace

void resolve_tls_blocks(config_draft& draft) {
  auto& tls = draft.config.tls;
  auto& blocks = draft.tls;
  blocks.defaults.min_version = tls_version_or(
      blocks.defaults.min_version, tls_protocol_settings().min_version);
  for (const auto& ok :
       {check_tls_ciphers("", blocks.defaults.cipher_suites),
        check_tls_block("tls.internal_rpc.", blocks.rpc.values),
        check_tls_block("tls.https.", blocks.https.values),
        check_tls_block("tls.grpc.", blocks.grpc.values)})
    if (!ok)
      draft.bad_values.push_back(ok.failure().text);
  tls.rpc = resolve_tls_block(
      draft, blocks.rpc, tls.verify_incoming || blocks.verify_incoming_rpc);
  tls.https = resolve_tls_block(
      draft, blocks.https, tls.verify_incoming || blocks.verify_incoming_https);
  tls.grpc = resolve_tls_block(draft, blocks.grpc, false);
  warn_of_disabled_verification(draft);
  tls.verify_server_hostname =
      blocks.rpc_verify_server_hostname.value_or(tls.verify_server_hostname);
  tls.verify_outgoing =
      tls.verify_server_hostname ||
      blocks.rpc_verify_outgoing.value_or(tls.verify_outgoing);
  share_tls_files(draft.config);
}

status check_tls_versions(const agent_config& config) {
  const auto& tls = config.tls;
  for (const auto* protocol : {&tls.rpc, &tls.https, &tls.grpc})
    if (auto ok = check_tls_version("TLSMinVersion", protocol->min_version);
        !ok)
      return ok;
  return {};
}

status check_tls(const agent_config& config) {
  const auto& tls = config.tls;
  if (auto files = read_rpc_tls_files(tls); !files)
    return files.failure();
  for (const auto& [block, protocol, is_used] :
       {std::tuple("tls.https", &tls.https,
                   config.ports.https > 0 || !tls.enrollment.enabled),
        std::tuple("tls.grpc", &tls.grpc, config.ports.grpc_tls > 0)}) {
    if (!is_used)
      continue;
    if (auto files = read_tls_files(*protocol, tls.requests_certificate() ||
                                                   tls.enrollment.enabled);
        !files)
      return bad_input(files.failure().text + " (" + block + ")");
  }
  return {};
}

} // namespace praetor::actors
