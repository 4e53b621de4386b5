#include "http/cloud/aws_profile.hpp"

#include "http/json/text_file.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"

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

} // namespace

form_fields parse_aws_profile(std::string_view text, std::string_view profile) {
  constexpr auto none = std::string_view::npos;
  form_fields settings;
  bool is_selected = false;
  auto block_indent = none; // of a line such as "s3 =", which has sub-settings
  while (!text.empty()) {
    auto line = take_until(text, '\n');
    const auto indent = line.find_first_not_of(" \t");
    line = trimmed(line);
    if (line.starts_with('[')) {
      is_selected = is_profile_header(line, profile);
      block_indent = none;
    } else if (auto end = line.find_first_of("=:");
               is_selected && end != none && indent <= block_indent &&
               line[0] != '#' && line[0] != ';') {
      auto value = plain_ini_value(line.substr(end + 1));
      settings[lower_case(std::string(trimmed(line.substr(0, end))))] = value;
      block_indent = value.empty() ? indent : none;
    }
  }
  return settings;
}

std::vector<aws_profile> read_aws_profiles(const external_io& io) {
  const auto name =
      first_nonempty({io.variable("AWS_PROFILE"),
                      io.variable("AWS_DEFAULT_PROFILE"), "default"});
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

} // namespace praetor::http::cloud
