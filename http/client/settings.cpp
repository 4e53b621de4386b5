#include "http/client/settings.hpp"

#include "http/json/text_file.hpp"
#include "http/options.hpp"
#include "http/pki/certificates.hpp"
#include "protocol/base/ascii.hpp"

#include <cstdlib>

namespace praetor::http::client {
namespace {

/// A boolean variable; an unreadable one is reported and ignored.
bool boolean_variable(const environment& env, const std::string& name,
                      bool otherwise, settings& out) {
  auto text = look_up(env, name);
  if (!text || text->empty())
    return otherwise;
  auto value = parse_bool(*text);
  if (!value)
    out.warnings.push_back("could not parse CONSUL_" + name + ": \"" + *text +
                           "\" is not a boolean");
  return value.value_or(otherwise);
}

/// ":8500" is a port of this machine.
void set_host_and_prefix(std::string address, settings& out) {
  while (address.ends_with('/'))
    address.pop_back();
  if (auto slash = address.find('/'); slash != std::string::npos) {
    out.path_prefix = address.substr(slash);
    address.resize(slash);
  }
  out.host = address.starts_with(':') ? "127.0.0.1" + address : address;
}

status split_address(std::string address, settings& out) {
  auto mark = address.find("://");
  if (mark == std::string::npos) {
    set_host_and_prefix(std::move(address), out);
    return {};
  }
  auto scheme = address.substr(0, mark);
  auto rest = address.substr(mark + 3);
  if (scheme == "unix") {
    out.socket_path = rest;
    return {};
  }
  if (scheme != "http" && scheme != "https")
    return fail(
        errc::bad_input,
        "Unknown protocol scheme: " + scheme +
            " (the address must begin with http://, https:// or unix://)");
  // Who asked for TLS is never led back to plain text.
  if (scheme == "https")
    out.scheme = scheme;
  set_host_and_prefix(std::move(rest), out);
  return {};
}

status read_token(const std::string& file, settings& out) {
  auto text = read_text(file);
  if (!text)
    return fail(errc::io, "Error loading token file: " + text.failure().text);
  if (auto token = trimmed(*text); !token.empty())
    out.token = token;
  return {};
}

status add_authorities(const std::string& file, const std::string& what,
                       const std::string& wrong, settings& out) {
  auto text = read_pem(file);
  if (!text)
    return fail(errc::io, what + ": " + text.failure().text);
  if (parse_certificates(*text).empty())
    return fail(errc::bad_input, wrong + ": Couldn't parse PEM in: " + file);
  out.authorities += *text + "\n";
  return {};
}

status read_authorities(const std::string& file, settings& out) {
  if (!file.empty())
    return add_authorities(file, "Error loading CA File",
                           "Error loading CA File", out);
  if (out.ca_path.empty())
    return {};
  auto files = list_files(out.ca_path);
  if (!files)
    return fail(files.failure().code, files.failure().text + " (the CA path)");
  for (auto& one : *files)
    if (auto ok = add_authorities(one, "Error loading file from CAPath",
                                  "Error loading CA Path", out);
        !ok)
      return ok;
  return {};
}

status check_own(const settings& out) {
  if (out.client_cert.empty() && out.client_key.empty())
    return {};
  if (out.client_cert.empty() || out.client_key.empty())
    return fail(errc::bad_input,
                "both client cert and client key must be provided");
  auto pair = read_key_pair(out.client_cert, out.client_key);
  if (pair)
    return {};
  return fail(pair.failure().code,
              pair.failure().text + " (client certificate " + out.client_cert +
                  ", client key " + out.client_key + ")");
}

} // namespace

environment process_environment() {
  return [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    if (value == nullptr)
      return std::nullopt;
    return std::string(value);
  };
}

std::optional<std::string> look_up(const environment& env,
                                   const std::string& name) {
  auto ours = env("PRAETOR_" + name);
  return ours ? ours : env("CONSUL_" + name);
}

result<std::string> read_text(const std::string& name) {
  auto bytes = read_file(name);
  if (!bytes)
    return bytes;
  auto text = decode_text(*std::move(bytes));
  if (!text)
    return fail(errc::bad_input, "read " + name + ": " + text.failure().text);
  return text;
}

result<std::string> read_pem(const std::string& name) {
  auto bytes = read_file(name);
  if (!bytes)
    return bytes;
  auto text = decode_text(*bytes);
  return text ? text : bytes;
}

result<settings> resolve(const overrides& flags, const environment& env) {
  settings out;
  auto given = [&](const std::optional<std::string>& flag, const char* name) {
    return flag ? *flag : look_up(env, name).value_or("");
  };
  // For most settings an empty flag counts as none.
  auto pick = [&](const std::optional<std::string>& flag, const char* name) {
    return given(flag && flag->empty() ? std::nullopt : flag, name);
  };
  if (boolean_variable(env, "HTTP_SSL", false, out))
    out.scheme = "https";
  out.verify = boolean_variable(env, "HTTP_SSL_VERIFY", true, out);
  auto address = pick(flags.address, "HTTP_ADDR");
  if (!address.empty())
    if (auto split = split_address(address, out); !split)
      return split.failure();
  out.token = pick(flags.token, "HTTP_TOKEN");
  // Flags override the environment. Within each, a token file overrides a
  // token.
  auto token_file = flags.token.value_or("").empty()
                        ? given(flags.token_file, "HTTP_TOKEN_FILE")
                        : flags.token_file.value_or("");
  if (!token_file.empty())
    if (auto read = read_token(token_file, out); !read)
      return read.failure();
  out.user_and_password = look_up(env, "HTTP_AUTH").value_or("");
  auto ca_file = pick(flags.ca_file, "CACERT");
  out.ca_path = pick(flags.ca_path, "CAPATH");
  out.client_cert = pick(flags.client_cert, "CLIENT_CERT");
  out.client_key = pick(flags.client_key, "CLIENT_KEY");
  out.tls_server_name = pick(flags.tls_server_name, "TLS_SERVER_NAME");
  out.datacenter = flags.datacenter.value_or("");
  out.name_space = given(flags.name_space, "NAMESPACE");
  out.partition = given(std::nullopt, "PARTITION");
  out.stale = flags.stale;
  if (auto own = check_own(out); !own)
    return own.failure();
  if (auto trusted = read_authorities(ca_file, out); !trusted)
    return trusted.failure();
  return out;
}

} // namespace praetor::http::client
