#include "http/auth/method_config.hpp"

#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"

#include <set>

namespace praetor::http {
namespace {

boost::json::value without_json_nulls(const boost::json::value& value) {
  if (const auto* members = value.if_object()) {
    boost::json::object remaining;
    for (const auto& member : *members)
      if (!member.value().is_null())
        remaining[member.key()] = without_json_nulls(member.value());
    return remaining;
  }
  if (const auto* items = value.if_array()) {
    boost::json::array remaining;
    for (const auto& item : *items)
      if (!item.is_null())
        remaining.push_back(without_json_nulls(item));
    return remaining;
  }
  return value;
}

} // namespace

status read_method_config(std::string_view json, const setting_taker& take) {
  if (json.empty())
    return {};
  auto value = parse_json(json);
  if (!value)
    return fail(errc::bad_input,
                "error decoding config: " + value.failure().text);
  std::set<std::string> unknown;
  std::set<std::string> faults;
  if (auto* object = value->if_object())
    for (auto& [name, one] : *object) {
      auto fault = take(name, one);
      if (!fault)
        unknown.insert(std::string(name));
      else if (!fault->empty())
        faults.insert(*std::move(fault));
    }
  if (!unknown.empty()) {
    std::string names;
    for (auto& one : unknown)
      names += (names.empty() ? "" : ", ") + one;
    faults.insert("'' has invalid keys: " + names);
  }
  if (faults.empty())
    return {};
  auto text = "error decoding config: " + std::to_string(faults.size()) +
              " error(s) decoding:\n";
  for (auto& one : faults)
    text += "\n* " + one;
  return fail(errc::bad_input, std::move(text));
}

std::optional<std::string> scalar_text(const boost::json::value& from) {
  if (auto* text = from.if_string())
    return std::string(*text);
  if (auto* yes = from.if_bool())
    return *yes ? "true" : "false";
  if (from.is_number())
    return std::to_string(whole_number(from));
  return std::nullopt;
}

bool is_oidc_setting(std::string_view name) {
  for (const char* known :
       {"OIDCClientID", "OIDCClientSecret", "OIDCClientAssertion",
        "OIDCClientUsePKCE", "OIDCScopes", "OIDCACRValues",
        "AllowedRedirectURIs", "VerboseOIDCLogging"})
    if (equals_ignoring_case(name, known))
      return true;
  return false;
}

bool is_zero_value(const boost::json::value& value) {
  return value.is_null() || value == "" || value == false || value == 0 ||
         (value.is_array() && value.get_array().empty());
}

std::string without_oidc_settings(const std::string& config_json) {
  auto config = parse_json(config_json);
  if (!config || !config->is_object())
    return config_json;
  boost::json::object used;
  bool has_oidc_settings = false;
  bool maps_claims = false;
  for (const auto& setting : config->get_object()) {
    has_oidc_settings = has_oidc_settings || is_oidc_setting(setting.key());
    if (equals_ignoring_case(setting.key(), "ClaimMappings"))
      maps_claims = maps_claims || setting.value().is_object();
    if (!is_zero_value(setting.value()))
      used[setting.key()] = setting.value();
  }
  if (has_oidc_settings)
    return canonical_json(without_json_nulls(used));
  auto stripped = without_json_nulls(*config);
  return maps_claims && stripped != *config ? canonical_json(stripped)
                                            : config_json;
}

} // namespace praetor::http
