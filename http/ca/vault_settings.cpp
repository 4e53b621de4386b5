#include "http/ca/vault_settings.hpp"

#include "http/ca/vault_environment.hpp"
#include "http/client/external.hpp"
#include "http/json/hcl.hpp"
#include "http/json/lenient_read.hpp"
#include "http/json/members.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"

#include <set>

namespace praetor::http::ca {

struct vault_auth_method {
  std::string type;
  std::string mount_path;
  model::free_object params;
};

void describe(lenient_reader& reader, vault_auth_method& method) {
  reader.field("Type", method.type, model::blank::shown);
  reader.field("MountPath", method.mount_path, model::blank::shown);
  reader.field("Params", method.params, model::blank::shown);
}

namespace {

result<vault_login> plan_vault_login(const vault_auth_method& method) {
  auto& type = method.type;
  vault_login login;
  if (auto params = parse_json_object(method.params.json))
    login.fields = *std::move(params);
  login.path = "auth/" +
               client::first_nonempty({trimmed(method.mount_path, "/"), type}) +
               "/login";
  auto from_file = [&](const char* field, const char* param,
                       const char* fallback = "") {
    auto path =
        client::first_nonempty({text_at(login.fields, param), fallback});
    login.fields.erase(param);
    if (!path.empty() && !login.fields.contains(field))
      login.files[field] = path;
  };
  std::vector<std::string> required;
  if (type == "approle") {
    from_file("role_id", "role_id_file_path");
    from_file("secret_id", "secret_id_file_path");
    required = {"role_id"};
  } else if (type == "jwt") {
    from_file("jwt", "path");
    required = {"role", "jwt"};
  } else if (type == "kubernetes") {
    from_file("jwt", "token_path", service_account_token_file);
    required = {"role"};
  } else if (type == "userpass" || type == "ldap" || type == "okta" ||
             type == "radius") {
    login.path += "/" + text_at(login.fields, "username");
    required = {"username"};
  } else if (type != "cert" && type != "github") {
    return bad_input(
        "auth method \"" + type +
        "\" is not supported; use Token, or one of approle, cert, github, jwt, "
        "kubernetes, ldap, okta, radius and userpass");
  }
  for (auto& field : required)
    if (text_at(login.fields, field).empty() && !login.files.contains(field))
      return bad_input("AuthMethod.Params: missing '" + field + "' value");
  return login;
}

status read_vault_fields(const boost::json::object& config,
                         vault_settings& settings) {
  lenient_faults faults;
  lenient_reader reader(config, "", faults);
  auto read = [&](const char* name, auto& value) {
    reader.field(name, value, model::blank::shown);
  };
  std::optional<vault_auth_method> method;
  read("Address", settings.address);
  read("Namespace", settings.name_space);
  read("Token", settings.token);
  read("AuthMethod", method);
  read("RootPKIPath", settings.root.path);
  read("RootPKINamespace", settings.root.name_space);
  read("IntermediatePKIPath", settings.intermediate.path);
  read("IntermediatePKINamespace", settings.intermediate.name_space);
  read("CAFile", settings.ca_file);
  read("CAPath", settings.ca_path);
  read("CertFile", settings.cert_file);
  read("KeyFile", settings.key_file);
  read("TLSServerName", settings.tls_server_name);
  read("TLSSkipVerify", settings.tls_skip_verify);
  if (auto text = faults.text(); !text.empty())
    return bad_input("error decoding config: " + text);
  if (method && !settings.token.empty())
    return bad_input("only one of Vault token or Vault auth method can be "
                     "provided, but not both");
  if (!method)
    return {};
  auto login = plan_vault_login(*method);
  if (!login)
    return login.failure();
  settings.login = *std::move(login);
  return {};
}

status check_vault_settings(const vault_settings& settings, bool is_primary) {
  auto is_valid = [](const vault_mount& mount) {
    return !mount.path.empty() && is_clean_path("/" + mount.path);
  };
  if (settings.token.empty() && settings.login.path.empty())
    return bad_input(
        "must provide a Vault token or configure a Vault auth method");
  if (auto url = client::split_url(settings.address); !url)
    return named("Address", url.failure());
  if (is_primary && !is_valid(settings.root))
    return bad_input(
        "RootPKIPath: must provide a valid path to a root PKI backend");
  if (!is_valid(settings.intermediate))
    return bad_input("IntermediatePKIPath: must provide a valid path for the "
                     "intermediate PKI backend");
  if (settings.root == settings.intermediate)
    return bad_input("RootPKIPath and IntermediatePKIPath must differ");
  if (settings.cert_file.empty() != settings.key_file.empty())
    return bad_input("CertFile and KeyFile must be set together");
  if (!settings.common.private_key.empty())
    return bad_input("PrivateKey and RootCert apply only to the provider "
                     "\"consul\"; import the root into Vault instead");
  // An intermediate is replaced at half of its lifetime, and must outlive the
  // last leaf certificate that it signs.
  if (settings.common.intermediate_ttl < 3 * settings.common.leaf_ttl)
    return bad_input(
        "IntermediateCertTTL must be at least 3 times LeafCertTTL");
  return {};
}

} // namespace

result<vault_settings>
read_vault_settings(const std::string& config_json, bool is_primary,
                    const client::variable_lookup& variable) {
  auto common = read_authority_settings(config_json);
  auto config = common ? parse_json_object(config_json) : common.failure();
  if (!config)
    return config.failure();
  vault_settings settings;
  settings.common = *std::move(common);
  auto valid = read_vault_fields(*config, settings);
  if (valid && variable)
    apply_vault_environment(settings, variable);
  for (auto* mount : {&settings.root, &settings.intermediate}) {
    mount->path = std::string(trimmed(mount->path, "/"));
    if (mount->name_space.empty())
      mount->name_space = settings.name_space;
  }
  if (valid)
    valid = check_vault_settings(settings, is_primary);
  if (!valid)
    return named("error configuring provider", valid.failure());
  return settings;
}

status check_local_secrets(const vault_settings& settings,
                           const std::string& local_config_json,
                           const client::variable_lookup& variable) {
  auto local = read_vault_settings(local_config_json, false, variable);
  auto goes_to = [&](const std::string& address) {
    return trimmed(address, "/") == trimmed(settings.address, "/");
  };
  bool is_trusted = (local && goes_to(local->address)) ||
                    goes_to(variable("VAULT_ADDR")) ||
                    goes_to(variable("VAULT_AGENT_ADDR"));
  if (!is_trusted &&
      (settings.has_token_from_environment || !settings.headers.empty()))
    return bad_input(
        "Address: to use VAULT_TOKEN or VAULT_HEADERS, every server must also "
        "name this address in VAULT_ADDR or connect.ca_config");
  std::set<std::string> allowed = {service_account_token_file};
  if (local)
    for (auto& [field, path] : local->login.files)
      allowed.insert(path);
  for (auto& [field, path] : settings.login.files)
    if (!allowed.contains(path))
      return bad_input(
          "AuthMethod.Params: the file " + path +
          " must also be named in connect.ca_config of every server");
  return {};
}

} // namespace praetor::http::ca
