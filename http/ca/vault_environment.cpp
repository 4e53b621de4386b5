#include "http/ca/vault_environment.hpp"

#include "http/json/hcl.hpp"
#include "http/options.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::http::ca {
namespace {

status read_vault_headers(const std::string& text, vault_settings& settings) {
  constexpr std::string_view reserved = "X-Vault-";
  auto headers = parse_json_object(text);
  if (!headers)
    return named("VAULT_HEADERS", headers.failure());
  for (const auto& header : *headers) {
    const std::string name(header.key());
    if (!header.value().is_string() || name.empty() ||
        !consists_of(name, "-_.") ||
        equals_ignoring_case(name.substr(0, reserved.size()), reserved))
      return bad_input("VAULT_HEADERS must map header names other than "
                       "X-Vault-* to strings");
    settings.headers[name] = std::string(header.value().get_string());
  }
  return {};
}

status read_vault_timeout(const std::string& text, vault_settings& settings) {
  if (text.empty())
    return {};
  auto timeout = parse_duration(is_digit(text.back()) ? text + "s" : text);
  if (!timeout)
    return named("VAULT_CLIENT_TIMEOUT", timeout.failure());
  if (timeout->count() > 0)
    settings.timeout = std::chrono::ceil<std::chrono::milliseconds>(*timeout);
  return {};
}

} // namespace

std::vector<std::string>
apply_vault_environment(vault_settings& settings,
                        const client::variable_lookup& variable) {
  std::vector<std::string> warnings;
  auto fill = [&](std::string& value, const char* name) {
    if (value.empty())
      value = variable(name);
  };
  fill(settings.address, "VAULT_AGENT_ADDR");
  fill(settings.address, "VAULT_ADDR");
  fill(settings.name_space, "VAULT_NAMESPACE");
  fill(settings.tls_server_name, "VAULT_TLS_SERVER_NAME");
  fill(settings.proxy_url, "VAULT_PROXY_ADDR");
  fill(settings.proxy_url, "VAULT_HTTP_PROXY");
  if (settings.token.empty() && settings.login.path.empty()) {
    settings.token = variable("VAULT_TOKEN");
    settings.has_token_from_environment = true;
  }
  if (settings.cert_file.empty() && settings.key_file.empty()) {
    settings.cert_file = variable("VAULT_CLIENT_CERT");
    settings.key_file = variable("VAULT_CLIENT_KEY");
    if (settings.cert_file.empty() != settings.key_file.empty()) {
      settings.cert_file = settings.key_file = "";
      warnings.emplace_back(
          "VAULT_CLIENT_CERT and VAULT_CLIENT_KEY must be set together");
    }
  }
  // The environment must not weaken a configuration that names its CAs.
  if (!settings.ca_file.empty() || !settings.ca_path.empty())
    settings.tls_skip_verify = settings.tls_skip_verify.value_or(false);
  // Only the first source of CAs is trusted.
  for (auto [source, name] : {std::pair(&settings.ca_file, "VAULT_CACERT"),
                              std::pair(&settings.ca_pem, "VAULT_CACERT_BYTES"),
                              std::pair(&settings.ca_path, "VAULT_CAPATH")})
    if (settings.ca_file.empty() && settings.ca_pem.empty() &&
        settings.ca_path.empty())
      *source = variable(name);
  for (auto [flag, name] :
       {std::pair(&settings.tls_skip_verify, "VAULT_SKIP_VERIFY"),
        std::pair(&settings.disables_redirects, "VAULT_DISABLE_REDIRECTS")}) {
    auto value = parse_bool(client::first_nonempty({variable(name), "false"}));
    if (!value)
      warnings.push_back(std::string(name) + " must be true or false");
    if (!flag->has_value())
      *flag = value.value_or(false);
  }
  for (const auto& valid :
       {read_vault_timeout(variable("VAULT_CLIENT_TIMEOUT"), settings),
        read_vault_headers(variable("VAULT_HEADERS"), settings)})
    if (!valid)
      warnings.push_back(valid.failure().text);
  for (const auto* name : {"VAULT_MAX_RETRIES", "VAULT_RATE_LIMIT",
                           "VAULT_SRV_LOOKUP", "VAULT_MFA", "VAULT_WRAP_TTL"})
    if (!variable(name).empty())
      warnings.push_back(std::string(name) + " is not supported");
  return warnings;
}

} // namespace praetor::http::ca
