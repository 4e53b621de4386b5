#include "http/xds/safeguards.hpp"

#include "http/json/read.hpp"
#include "http/xds/extensions/extension.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/parts.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::http::xds {
namespace {

using name_list = std::span<const std::string_view>;

// These three are in the order of Envoy's enumerations.
constexpr std::string_view version_names[] = {"TLS_AUTO", "TLSv1_0", "TLSv1_1",
                                              "TLSv1_2", "TLSv1_3"};
constexpr std::string_view slash_actions[] = {
    "IMPLEMENTATION_SPECIFIC_DEFAULT", "KEEP_UNCHANGED", "REJECT_REQUEST",
    "UNESCAPE_AND_REDIRECT", "UNESCAPE_AND_FORWARD"};
constexpr std::string_view underscore_actions[] = {"ALLOW", "REJECT_REQUEST",
                                                   "DROP_HEADER"};

constexpr std::string_view curve_names[] = {"X25519MLKEM768", "X25519", "P-256",
                                            "P-384", "P-521"};
// The cipher suites that Consul accepts for Envoy.
constexpr std::string_view envoy_ciphers[] = {"ECDHE-ECDSA-AES128-GCM-SHA256",
                                              "ECDHE-ECDSA-AES256-GCM-SHA384",
                                              "ECDHE-ECDSA-CHACHA20-POLY1305",
                                              "ECDHE-ECDSA-AES128-SHA",
                                              "ECDHE-ECDSA-AES256-SHA",
                                              "ECDHE-RSA-AES128-GCM-SHA256",
                                              "ECDHE-RSA-AES256-GCM-SHA384",
                                              "ECDHE-RSA-CHACHA20-POLY1305",
                                              "ECDHE-RSA-AES128-SHA",
                                              "ECDHE-RSA-AES256-SHA",
                                              "AES128-GCM-SHA256",
                                              "AES256-GCM-SHA384",
                                              "AES128-SHA",
                                              "AES256-SHA"};

result<unsigned> position_in(name_list names, const std::string& field,
                             const std::string& value) {
  if (auto found = std::ranges::find(names, value); found != names.end())
    return static_cast<unsigned>(found - names.begin());
  std::string choices;
  for (auto name : names)
    choices.append(choices.empty() ? "" : ", ").append(name);
  return bad_input(field + ": \"" + value + "\" is not one of " + choices);
}

// The first name is the default.
result<unsigned> read_choice(const std::string& value, const char* field,
                             name_list names) {
  return position_in(names, field, or_else(value, names.front()));
}

// TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 is ECDHE-RSA-AES128-GCM-SHA256.
std::string cipher_name(std::string name) {
  using words = std::pair<std::string_view, std::string_view>;
  for (auto [from, to] :
       {words("TLS_RSA_", ""), words("TLS_", ""), words("WITH_", ""),
        words("AES_", "AES"), words("CBC_", ""), words("1305_SHA256", "1305")})
    if (auto at = name.find(from); at != name.npos)
      name.replace(at, from.size(), to);
  std::ranges::replace(name, '_', '-');
  return name;
}

bool is_mandatory(const model::envoy_extension& extension) {
  return extension.required || extension.name == "builtin/ext-authz";
}

bool is_outbound(const model::envoy_extension& extension) {
  auto arguments = settings::parse(extension.arguments.json);
  return arguments.text("ListenerType", arguments.text("Listener")) ==
         "outbound";
}

// Keeps the first fault.
template <class Rules>
void take_rules(result<Rules> read, const char* path, Rules& rules,
                std::string& fault) {
  if (read)
    rules = *std::move(read);
  else if (fault.empty())
    fault = path + read.failure().text;
}

} // namespace

result<tls_rules> read_tls_rules(const model::mesh_directional_tls& tls) {
  auto min = read_choice(tls.min_version, "TLSMinVersion", version_names);
  auto max = read_choice(tls.max_version, "TLSMaxVersion", version_names);
  if (!min || !max)
    return min ? max.failure() : min.failure();
  if (*max != 0 && *max < *min)
    return bad_input("TLSMaxVersion: must not be less than TLSMinVersion");
  tls_rules rules{
      static_cast<tls_version>(*min), static_cast<tls_version>(*max), {}, {}};
  for (auto& suite : tls.cipher_suites) {
    auto& name = rules.ciphers.emplace_back(cipher_name(suite));
    if (std::ranges::count(envoy_ciphers, name) == 0)
      return bad_input("CipherSuites: no matching Envoy TLS cipher suite found "
                       "for \"" +
                       suite + "\"");
  }
  rules.curves = tls.ecdh_curves;
  for (auto& curve : rules.curves) {
    if (auto known = position_in(curve_names, "ECDHCurves", curve); !known)
      return known.failure();
    if (std::ranges::count(rules.curves, curve) > 1)
      return bad_input("ECDHCurves: " + curve + " is listed more than once");
  }
  return rules;
}

result<tls_rules> read_tls_rules(const model::gateway_tls& tls) {
  return read_tls_rules(model::mesh_directional_tls{
      tls.min_version, tls.max_version, tls.cipher_suites, {}});
}

result<request_rules> read_request_rules(const model::mesh_config& entry) {
  auto& http = or_empty(entry.http);
  auto& normalization = or_empty(http.incoming).normalization;
  auto& wanted = or_empty(normalization);
  auto slashes = read_choice(wanted.path_with_escaped_slashes_action,
                             "PathWithEscapedSlashesAction", slash_actions);
  auto underscores =
      read_choice(wanted.headers_with_underscores_action,
                  "HeadersWithUnderscoresAction", underscore_actions);
  if (!slashes || !underscores)
    return bad_input("Incoming.RequestNormalization." +
                     (slashes ? underscores : slashes).failure().text);
  request_rules rules;
  rules.normalizes_path = !wanted.insecure_disable_path_normalization;
  if (normalization)
    rules.merges_slashes = wanted.merge_slashes;
  rules.escaped_slashes = *slashes;
  rules.underscores = *underscores;
  rules.removes_client_certificate = http.sanitize_x_forwarded_client_cert;
  return rules;
}

status check_extensions(const std::vector<model::envoy_extension>& listed,
                        bool outbound_only) {
  for (auto& item : listed)
    if (is_mandatory(item) && (!outbound_only || is_outbound(item)))
      if (auto parsed = extensions::read_extension(item); !parsed)
        return named("EnvoyExtensions: \"" + item.name + "\"",
                     parsed.failure());
  return {};
}

void forbid_extensions(safeguards& all,
                       const std::vector<model::envoy_extension>& listed) {
  for (auto& extension : listed) {
    if (!is_mandatory(extension) ||
        settings::parse(extension.arguments.json).text("ProxyType") ==
            "api-gateway")
      continue;
    all.inbound_fault =
        "EnvoyExtensions: \"" + extension.name +
        "\" needs an Envoy sidecar, and traffic must not bypass it";
    if (is_outbound(extension))
      all.outbound_fault = all.inbound_fault;
  }
}

status check_public_listener(const settings& config) {
  constexpr const char* key = "envoy_public_listener_json";
  auto text = config.text(key);
  if (text.empty())
    return {};
  auto parsed = parse_json(text);
  auto listener = parsed ? from_json("Listener", *parsed) : parsed.failure();
  return listener ? status() : status(named(key, listener.failure()));
}

status check_linked_service(const model::linked_service& link) {
  if (!is_server_name(link.sni))
    return bad_input("SNI: must have at most 255 bytes, and no NUL");
  if (!link.sni.empty() && link.ca_file.empty())
    return bad_input(
        "SNI: requires CAFile, without which the gateway does not use TLS");
  return {};
}

result<unsigned> read_socket_mode(const std::string& text) {
  unsigned mode = 0;
  auto* end = text.data() + text.size();
  if (!text.empty() && (std::from_chars(text.data(), end, mode, 8).ptr != end ||
                        mode == 0 || mode > 0777))
    return bad_input("LocalBindSocketMode: must be octal, from 1 to 0777");
  return mode;
}

safeguards read_safeguards(const model::mesh_config& entry,
                           const proxy_settings& proxy) {
  safeguards all;
  if (auto ok = check_extensions(proxy.extensions); !ok)
    all.inbound_fault = ok.failure().text;
  if (auto ok = check_extensions(proxy.extensions, true); !ok)
    all.outbound_fault = ok.failure().text;
  auto& tls = or_empty(entry.tls);
  take_rules(read_tls_rules(or_empty(tls.incoming)), "mesh: TLS.Incoming.",
             all.incoming, all.inbound_fault);
  take_rules(read_tls_rules(or_empty(tls.outgoing)), "mesh: TLS.Outgoing.",
             all.outgoing, all.outbound_fault);
  if (has_requests(proxy.protocol()))
    take_rules(read_request_rules(entry), "mesh: HTTP.", all.requests,
               all.inbound_fault);
  // As a client, Envoy offers no more than TLS 1.2 unless it is told to.
  if (all.outgoing.max == tls_version::automatic &&
      std::max(all.incoming.min, all.outgoing.min) == tls_version::v1_3)
    all.outgoing.max = tls_version::v1_3;
  return all;
}

} // namespace praetor::http::xds
