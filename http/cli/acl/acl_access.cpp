// login, logout, acl set-agent-token and acl translate-rules.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/oidc_login.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <boost/json.hpp>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* no_agent = "Error connecting to Consul Agent";

status stage_token(const std::string& file, const std::string& token) {
  std::error_code ignored; // what is missing shows when the file is opened
  auto folder = std::filesystem::path(file).parent_path();
  if (!folder.empty())
    std::filesystem::create_directories(folder, ignored);
  static_cast<void>(std::remove(file.c_str()));
  return write_secret_file(file, token, if_there::refuse);
}

/// Replaces the file as a whole: readers see the old token or the new one.
status replace_token(const std::string& file, const std::string& token) {
  auto beside = file + ".new";
  if (auto ok = stage_token(beside, token); !ok)
    return ok;
  if (std::rename(beside.c_str(), file.c_str()) == 0)
    return {};
  int why = errno;
  static_cast<void>(std::remove(beside.c_str()));
  return fail(errc::io, "rename " + beside + " " + file + ": " +
                            health::system_error_text(why));
}

/// Tests the directory with another file, so an existing token stays intact.
status check_token_sink(const std::string& file) {
  std::error_code ignored;
  if (file.ends_with('/') || std::filesystem::is_directory(file, ignored))
    return bad_input(file + " is a directory");
  auto probe = file + ".new";
  auto ok = stage_token(probe, "");
  std::filesystem::remove(probe, ignored);
  return ok;
}

struct credential {
  std::string method;
  std::string type;
  std::string callback_address;
  std::string token_file;
  std::string sink_file;
  std::map<std::string, std::string> meta;

  void declare(flag_set& to) {
    to.text("method", method,
            "Name of the auth method to log in with. Required.");
    to.text("type", type, "Type of the auth method. Required for oidc.");
    to.text("oidc-callback-listen-addr", callback_address,
            "Address to which the browser returns after an OIDC login. "
            "Defaults to localhost:8550.");
    to.text("bearer-token-file", token_file,
            "File that contains the bearer token to present to the auth "
            "method. Required unless -type is oidc.");
    to.text("token-sink-file", sink_file,
            "File to write the secret ID of the new ACL token to. Required.");
    to.pairs("meta", meta, "Metadata to set on the token.");
  }

  /// The first flag that is missing.
  const char* missing() const {
    return method.empty()                         ? "method"
           : sink_file.empty()                    ? "token-sink-file"
           : token_file.empty() && type != "oidc" ? "bearer-token-file"
                                                  : nullptr;
  }
};

/// The API's name for a type of agent token; null if there is no such type.
const char* agent_token(const std::string& kind) {
  constexpr const char* names[][2] = {
      {"default", "default"},
      {"agent", "agent"},
      {"master", "agent_master"},
      {"recovery", "agent_master"},
      {"replication", "replication"},
      {"config_file_service_registration", "config_file_service_registration"},
      {"dns", "dns"}};
  for (const auto& name : names)
    if (kind == name[0])
      return name[1];
  return nullptr;
}

} // namespace

int login(call& c) {
  credential own;
  own.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  if (!c.arguments().empty())
    return c.refuse("Should have no non-flag arguments.");
  if (const char* missing = own.missing()) {
    auto text = std::string("Missing required '-") + missing + "' flag";
    // Scripts that were written for Consul may compare the whole message.
    if (std::string_view(missing) == "bearer-token-file" && own.type.empty() &&
        c.self.command != "consul")
      text += "\nFor an auth method of type oidc, use -type=oidc instead.";
    return c.refuse(text);
  }
  bool is_oidc = own.type == "oidc";
  if (is_oidc && !own.token_file.empty())
    return c.refuse("Cannot use '-bearer-token-file' with '-type=oidc'");
  if (!is_oidc && !own.callback_address.empty())
    return c.refuse("'-oidc-callback-listen-addr' requires '-type=oidc'");
  if (auto ok = is_oidc ? check_token_sink(own.sink_file) : status(); !ok)
    return c.refuse("Error writing token to file sink", ok);
  json::object body{{"AuthMethod", own.method}};
  if (!is_oidc) {
    auto text = client::read_text(own.token_file);
    if (!text)
      return c.refuse(text.failure().text);
    if (trimmed(*text).empty())
      return c.refuse("No bearer token found in " + own.token_file);
    body["BearerToken"] = trimmed(*text);
  }
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  // Agents refuse a login by someone who has a token already.
  auto how = api->how();
  how.token.clear();
  client::client nobody(how);
  if (!own.meta.empty())
    body["Meta"] = json::value_from(own.meta);
  auto ask = nobody.write("POST", "/v1/acl/login");
  ask.body = compact(body) + "\n";
  auto token = is_oidc
                   ? log_in_with_browser(c, nobody, body, own.callback_address)
                   : fetch(nobody, ask);
  if (!token)
    return c.refuse("Error logging in", token);
  if (auto ok = replace_token(own.sink_file, text_of(*token, "SecretID")); !ok)
    return c.refuse("Error writing token to file sink", ok);
  return 0;
}

int logout(call& c) {
  auto api = c.begin([&] {
    return !c.arguments().empty() ? "Should have no non-flag arguments." : "";
  });
  if (!api)
    return api.exit_code();
  auto done = api->call_ok(api->write("POST", "/v1/acl/logout"));
  return done ? 0 : c.refuse("Error destroying token", done);
}

int acl_set_agent_token(call& c) {
  if (auto code = c.parse())
    return *code;
  const auto& words = c.arguments();
  if (words.empty())
    return c.refuse("Error! Missing TYPE and TOKEN arguments");
  if (words.size() == 1)
    return c.refuse(agent_token(words[0]) != nullptr
                        ? "Error! Missing TOKEN argument"
                        : "Error! MISSING TYPE argument");
  if (words.size() > 2)
    return c.refuse("Error! Too many arguments: expected 2 got " +
                    std::to_string(words.size()));
  auto token = argument_word(words[1], c.to.in);
  if (!token)
    return c.refuse("Error! " + token.failure().text);
  if (token->empty() && !words[1].empty())
    return c.refuse(
        "Error! The input is empty. To remove the token, pass \"\".");
  auto* api = c.connect(no_agent);
  if (api == nullptr)
    return 1;
  const char* name = agent_token(words[0]);
  if (name == nullptr) {
    c.refuse("Unknown token type");
    c.advise("The first argument must be default, agent, recovery, "
             "replication, dns or config_file_service_registration.");
    return 1;
  }
  if (auto ok = check_agent_token(c, *api, name, *token); !ok)
    return c.refuse("Failed to set ACL token " + health::quote(words[0]), ok);
  auto ask = api->write("PUT", std::string("/v1/agent/token/") + name);
  ask.body = compact(json::object{{"Token", *token}}) + "\n";
  auto done = api->call_ok(ask);
  if (!done)
    return c.refuse("Failed to set ACL token " + health::quote(words[0]), done);
  return c.say("ACL token " + health::quote(words[0]) + " set successfully");
}

int acl_translate_rules(call& c) {
  bool by_accessor = false;
  bool by_secret = false;
  c.flags.boolean("token-accessor", by_accessor,
                  "Treat the argument as the accessor ID of a legacy token and "
                  "translate that token's rules.");
  c.flags.boolean("token-secret", by_secret,
                  "Treat the argument as the secret ID of a legacy token and "
                  "translate that token's rules.");
  if (auto code = c.parse())
    return *code;
  if (by_accessor && by_secret)
    return c.refuse(
        "Error - cannot specify both -token-secret and -token-accessor");
  const auto& words = c.arguments();
  if (words.empty())
    return c.refuse("Error! Missing TRANSLATE argument");
  if (words.size() > 1)
    return c.refuse("Error! Too many arguments: expected 1 got " +
                    std::to_string(words.size()));
  auto rules = argument_text(words[0], c.to.in);
  if (!rules)
    return c.refuse("Error! " + rules.failure().text);
  if (by_accessor || by_secret) {
    auto* api = c.connect(no_agent);
    if (api == nullptr)
      return 1;
    rules = legacy_rules(*api, std::string(trimmed(*rules)), by_secret);
    if (!rules)
      return c.refuse(rules.failure().text);
  }
  auto translated = model::translate_acl_rules(*rules);
  return translated ? c.say(*translated)
                    : c.refuse("Error translating rules", translated);
}

} // namespace praetor::http::cli
