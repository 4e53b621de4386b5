#pragma once

// The configuration of auth methods: a JSON object whose settings have names in
// any letter case. Error texts are Consul's.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <functional>
#include <optional>

namespace praetor::http {

/// Takes a setting and returns what is wrong with it, or an empty text;
/// nothing: there is no such setting.
using setting_taker = std::function<std::optional<std::string>(
    std::string_view name, const boost::json::value& value)>;

status read_method_config(std::string_view json, const setting_taker& take);

/// A text, a number or a truth value as text.
std::optional<std::string> scalar_text(const boost::json::value& from);

/// Whether only the type "oidc" has this setting.
bool is_oidc_setting(std::string_view name);

/// Consul's Go client sends the settings of both "jwt" and "oidc" for either
/// type, with zero values for those that are not set.
bool is_zero_value(const boost::json::value& value);

/// Removes these zero values from the configuration of a "jwt" method, where
/// they mean nothing. Also removes nulls if there are
/// claim mappings, which a null would hide from `model::blank_identity`.
std::string without_oidc_settings(const std::string& config_json);

} // namespace praetor::http
