// acl auth-method create, read, update, delete and list.

#include "http/cli/acl/acl.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/json/hcl.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* kubernetes = "kubernetes";

/// The flags that create and update share.
struct method_settings {
  std::string display_name;
  std::string description;
  span lifetime{0};
  std::string locality;
  std::string config;
  std::string host;
  std::string authority;
  std::string account;

  void declare(flag_set& to) {
    to.text("display-name", display_name, "Display name of the auth method.");
    to.text("description", description, "Description of the auth method.");
    to.duration("max-token-ttl", lifetime,
                "Time after which tokens created by this auth method expire.");
    to.text("token-locality", locality,
            "Whether the auth method creates local or global tokens. Defaults "
            "to local.");
    to.text("config", config,
            "JSON configuration of the auth method: a string, @FILE, or - for "
            "standard input.");
    to.text("kubernetes-host", host, "Address of the Kubernetes API server.");
    to.text("kubernetes-ca-cert", authority,
            "PEM-encoded CA certificate of the Kubernetes API server: a "
            "string, @FILE, or - for standard input.");
    to.text("kubernetes-service-account-jwt", account,
            "JWT of a Kubernetes service account that has access to the "
            "TokenReview API.");
  }

  /// Writes the flags that were given into the method.
  status apply(const flag_set& flags, json::object& method) const {
    if (lifetime < span{})
      return bad_input("The value of -max-token-ttl must not be negative");
    if (has_kubernetes() && method["Type"] != kubernetes)
      return bad_input("The -kubernetes flags require the type kubernetes");
    auto put = [&](const char* flag_name, const char* field,
                   const std::string& value) {
      if (flags.was_given(flag_name))
        method[field] = value;
    };
    put("display-name", "DisplayName", display_name);
    put("description", "Description", description);
    put("token-locality", "TokenLocality", locality);
    put("max-token-ttl", "MaxTokenTTL", format_duration(lifetime));
    return {};
  }

  bool has_kubernetes() const {
    return !host.empty() || !authority.empty() || !account.empty();
  }

  /// The first flag that a Kubernetes method lacks.
  const char* missing() const {
    return host.empty()        ? "kubernetes-host"
           : authority.empty() ? "kubernetes-ca-cert"
           : account.empty()   ? "kubernetes-service-account-jwt"
                               : nullptr;
  }
};

/// Reads -config into the method, if it was given.
status read_config(call& c, const method_settings& given, bool is_new,
                   json::object& method) {
  if (given.config.empty())
    return {};
  if (given.has_kubernetes())
    return bad_input(
        std::string("Cannot use command line arguments with '-config' "
                    "flag") +
        (is_new ? "s" : ""));
  auto text = argument_text(given.config, c.to.in);
  if (!text)
    return fail(errc::io,
                "Error loading configuration file: " + text.failure().text);
  auto config = parse_json_object(*text);
  if (!config)
    return bad_input(
        std::string("Error parsing JSON ") +
        (is_new ? "configuration file" : "for auth method config") + ": " +
        config.failure().text);
  method["Config"] = std::move(*config);
  return {};
}

/// Replaces the flag by the certificate that it names.
status read_authority(call& c, method_settings& given) {
  auto text = argument_text(given.authority, c.to.in);
  if (!text)
    return fail(errc::io,
                "Invalid '-kubernetes-ca-cert' value: " + text.failure().text);
  if (text->empty())
    return bad_input("Kubernetes CA Cert is empty");
  given.authority = *text;
  return {};
}

void add_kubernetes(const method_settings& given, json::object& method) {
  auto& config = method["Config"];
  if (!config.is_object())
    config = json::object();
  auto put = [&](const char* name, const std::string& value) {
    if (!value.empty())
      config.get_object()[name] = value;
  };
  put("Host", given.host);
  put("CACert", given.authority);
  put("ServiceAccountJWT", given.account);
}

int missing_flag(call& c, const char* name) {
  return c.refuse(std::string("Missing required '-") + name + "' flag");
}

} // namespace

int acl_method_create(call& c) {
  acl_command acl(c, acl_auth_methods);
  method_settings given;
  std::string type;
  std::string name;
  given.declare(c.flags);
  c.flags.text("type", type,
               "Type of the auth method, such as jwt or kubernetes. Required.");
  c.flags.text("name", name, "Name of the auth method. Required.");
  if (auto code = c.parse())
    return *code;
  if (type.empty())
    return c.misuse("Missing required '-type' flag");
  if (name.empty())
    return c.misuse("Missing required '-name' flag");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  json::object method{{"Type", type}, {"Name", name}};
  if (auto ok = given.apply(c.flags, method); !ok)
    return c.refuse(ok.failure().text);
  if (auto ok = read_config(c, given, true, method); !ok)
    return c.refuse(ok.failure().text);
  if (type == kubernetes) {
    if (const char* missing = given.missing())
      return missing_flag(c, missing);
    if (auto ok = read_authority(c, given); !ok)
      return c.refuse(ok.failure().text);
    add_kubernetes(given, method);
  }
  return acl.create(*api, method);
}

int acl_method_read(call& c) {
  acl_command acl(c, acl_auth_methods);
  std::string name;
  c.flags.text("name", name, "Name of the auth method. Required.");
  auto api = c.begin(required_flag(name, "Must specify the -name parameter"));
  if (!api)
    return api.exit_code();
  return acl.read(*api, name);
}

int acl_method_update(call& c) {
  acl_command acl(c, acl_auth_methods);
  method_settings given;
  std::string name;
  bool replaces = false;
  given.declare(c.flags);
  c.flags.text("name", name, "Name of the auth method. Required.");
  c.flags.boolean("no-merge", replaces,
                  "Reset the fields that are not specified instead of keeping "
                  "their current values.");
  auto api = c.begin(
      required_flag(name, "Cannot update an auth method without specifying the "
                          "-name parameter"));
  if (!api)
    return api.exit_code();
  auto old = acl.current(*api, name);
  if (!old)
    return c.refuse(old.failure().text);
  if (!given.authority.empty())
    if (auto ok = read_authority(c, given); !ok)
      return c.refuse(ok.failure().text);
  bool is_kubernetes = text_of(*old, "Type") == kubernetes;
  json::object method{{"Name", name}, {"Type", text_of(*old, "Type")}};
  if (!replaces)
    method = old->get_object();
  if (auto ok = given.apply(c.flags, method); !ok)
    return c.refuse(ok.failure().text);
  if (auto ok = read_config(c, given, false, method); !ok)
    return c.refuse(ok.failure().text);
  if (is_kubernetes && replaces)
    if (const char* missing = given.missing())
      return missing_flag(c, missing);
  if (is_kubernetes)
    add_kubernetes(given, method);
  return acl.update(*api, name, method);
}

int acl_method_delete(call& c) {
  std::string name;
  c.flags.text("name", name, "Name of the auth method. Required.");
  return delete_record(c, acl_auth_methods, "Must specify the -name parameter",
                       name);
}

int acl_method_list(call& c) {
  return list_records(c, acl_auth_methods);
}

} // namespace praetor::http::cli
