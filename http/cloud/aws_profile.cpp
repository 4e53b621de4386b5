#include "http/cloud/aws_profile.hpp"

#include "http/json/text_file.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::http::cloud {
namespace {

// A comment after a value begins with white space.
std::string_view plain_ini_value(std::string_view text) {
  text = trimmed(text);
  for (const auto* comment : {" #", " ;", "\t#", "\t;"})
    text = trimmed(text.substr(0, text.find(comment)));
  if (text.size() >= 2 && text.front() == text.back() &&
      (text.front() == '"' || text.front() == '\''))
    return text.substr(1, text.size() - 2);
  return text;
}

bool is_profile_header(std::string_view line, std::string_view profile) {
  constexpr std::string_view prefix = "profile ";
  auto name = trimmed(line.substr(1, line.find(']') - 1));
  return name == profile ||
         (name.starts_with(prefix) &&
          plain_ini_value(name.substr(prefix.size())) == profile);
}

std::string aws_profile_problem(form_fields settings, const std::string& name) {
  if (settings.empty())
    return "no profile " + name;
  if (!settings["aws_access_key_id"].empty())
    return settings["aws_secret_access_key"].empty()
               ? "profile " + name + " lacks aws_secret_access_key"
               : "";
  for (const auto* key : {"role_arn", "credential_process", "sso_role_name"})
    if (settings.contains(key))
      return std::string(key) + " is not supported";
  return "profile " + name + " lacks aws_access_key_id";
}

std::string selected_aws_profile(const external_io& io) {
  return first_nonempty({io.variable("AWS_PROFILE"),
                         io.variable("AWS_DEFAULT_PROFILE"), "default"});
}

// The selected profile, as both files together define it.
struct merged_aws_profile {
  const external_io& io;
  std::string name;
  form_fields settings = {};
  bool has_key = false;

  bool has(const std::string& key) const {
    auto found = settings.find(key);
    return found != settings.end() && !found->second.empty() &&
           !equals_ignoring_case(found->second, "false");
  }

  status reject(std::initializer_list<std::string> keys,
                const std::string& remedy) const {
    const auto* key = std::ranges::find_if(
        keys, [this](const std::string& candidate) { return has(candidate); });
    if (key == keys.end())
      return {};
    return fail(errc::unsupported, *key + " in the AWS profile " + name +
                                       " is not supported; " + remedy);
  }

  // For a setting that praetor reads only from the environment.
  status require_variable(const std::string& key,
                          const std::string& variable) const {
    return io.variable(variable).empty()
               ? reject({key}, "set " + variable + " instead")
               : status();
  }

  status check_identity() const {
    const std::string remedy = "use an access key, a web identity, or the role "
                               "of the container or instance";
    // AWS's tools prefer these to the profile's own key.
    auto ok = reject({"role_arn", "web_identity_token_file", "sso_session",
                      "sso_start_url", "sso_account_id", "sso_role_name"},
                     remedy);
    if (!ok || has_key)
      return ok;
    if (has("aws_access_key_id") || has("aws_secret_access_key"))
      return bad_input("the AWS profile " + name +
                       " needs aws_access_key_id and aws_secret_access_key in "
                       "the same file");
    ok = reject({"credential_process", "credential_source", "source_profile",
                 "login_session"},
                remedy);
    if (ok)
      ok = require_variable("ec2_metadata_service_endpoint",
                            "AWS_EC2_METADATA_SERVICE_ENDPOINT");
    return ok;
  }

  status check_endpoint(const std::string& service) const {
    const auto variable = "AWS_ENDPOINT_URL_" + upper_case(service);
    const auto remedy = "set " + variable + " to the endpoint";
    const bool ignores_urls =
        is_aws_option_set(io, "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS") ||
        has("ignore_configured_endpoint_urls");
    for (const auto& source : {variable, std::string("AWS_ENDPOINT_URL")}) {
      if (io.variable(source).empty())
        continue;
      if (ignores_urls)
        return fail(
            errc::unsupported,
            "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS and a profile's "
            "ignore_configured_endpoint_urls are not supported; unset " +
                source + " instead");
      auto url = client::split_url(io.variable(source));
      return url ? status() : named(source, url.failure());
    }
    if (is_aws_option_set(io, "AWS_USE_FIPS_ENDPOINT"))
      return fail(errc::unsupported,
                  "AWS_USE_FIPS_ENDPOINT is not supported; " + remedy);
    auto ok = reject({"use_fips_endpoint", service + ".use_accelerate_endpoint",
                      service + ".use_dualstack_endpoint"},
                     remedy);
    if (ok && !ignores_urls)
      ok = reject({"endpoint_url", "services", service + ".endpoint_url"},
                  remedy);
    if (ok)
      ok = require_variable("use_dualstack_endpoint",
                            "AWS_USE_DUALSTACK_ENDPOINT");
    return ok;
  }
};

} // namespace

form_fields parse_aws_profile(std::string_view text, std::string_view profile) {
  constexpr auto none = std::string_view::npos;
  form_fields settings;
  bool is_selected = false;
  auto block_indent = none; // of a line such as "s3 =", which has sub-settings
  std::string block;
  while (!text.empty()) {
    auto line = take_until(text, '\n');
    const auto indent = line.find_first_not_of(" \t");
    line = trimmed(line);
    if (line.starts_with('[')) {
      is_selected = is_profile_header(line, profile);
      block_indent = none;
    } else if (auto end = line.find_first_of("=:");
               is_selected && end != none && line[0] != '#' && line[0] != ';') {
      auto name = lower_case(trimmed(line.substr(0, end)));
      auto value = plain_ini_value(line.substr(end + 1));
      if (indent > block_indent) {
        settings[block + name] = value;
        continue;
      }
      settings[name] = value;
      block = name + ".";
      block_indent = value.empty() ? indent : none;
    }
  }
  return settings;
}

std::vector<aws_profile> read_aws_profiles(const external_io& io) {
  const auto name = selected_aws_profile(io);
  auto read = [&](const char* variable,
                  const char* default_path) -> aws_profile {
    auto path = first_nonempty({io.variable(variable), default_path});
    if (path.starts_with("~/"))
      path.replace(0, 1, io.variable("HOME"));
    auto text = io.read_file(path);
    if (text)
      text = decode_text(*text);
    if (!text) { // the error's last part is the cause, without the path
      const auto& cause = text.failure().text;
      return {
          path, {}, std::string(trimmed(cause.substr(cause.rfind(':') + 1)))};
    }
    auto settings = parse_aws_profile(*text, name);
    return {path, settings, aws_profile_problem(settings, name)};
  };
  return {read("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials"),
          read("AWS_CONFIG_FILE", "~/.aws/config")};
}

bool is_aws_option_set(const external_io& io, const std::string& variable) {
  return equals_ignoring_case(io.variable(variable), "true");
}

status check_aws_settings(bool has_endpoint, const external_io& io) {
  const auto name = selected_aws_profile(io);
  merged_aws_profile profile{io, name};
  std::vector<std::string> problems;
  for (auto& file : read_aws_profiles(io)) {
    profile.settings.merge(file.settings);
    profile.has_key |= file.problem.empty();
    problems.push_back(file.path + ": " + file.problem);
  }
  if (name != "default" && profile.settings.empty())
    return bad_input("failed to find the AWS profile " + name + ": " +
                     join_with(problems, "; "));
  auto ok = has_endpoint ? status() : profile.check_endpoint("s3");
  if (ok)
    ok = profile.require_variable("ca_bundle", "AWS_CA_BUNDLE");
  if (!ok || !io.variable("AWS_ACCESS_KEY_ID").empty())
    return ok;
  return io.variable("AWS_WEB_IDENTITY_TOKEN_FILE").empty()
             ? profile.check_identity()
             : profile.check_endpoint("sts");
}

} // namespace praetor::http::cloud
