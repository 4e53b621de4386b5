#include "http/cloud/discover.hpp"

#include "http/cloud/provider.hpp"
#include "http/json/read.hpp"
#include "http/options.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::http::cloud {
namespace {

struct provider_row {
  std::string_view name;
  std::string_view keys; // separated by spaces
  decltype(&check_aws) check;
  decltype(&discover_aws) discover;
  std::string_view secret_keys = {}; // those of `keys` that are never shown
};

constexpr provider_row provider_table[] = {
    {"aws",
     "region tag_key tag_value addr_type access_key_id secret_access_key "
     "session_token service ecs_cluster ecs_family endpoint",
     check_aws, discover_aws, "access_key_id secret_access_key session_token"},
    {"azure",
     "tenant_id client_id subscription_id secret_access_key tag_name tag_key "
     "tag_value resource_group vm_scale_set endpoint msft_telemetry_opt_in",
     check_azure, discover_azure, "secret_access_key"},
    {"gce",
     "project_name tag_value label_key label_value zone_pattern "
     "credentials_file endpoint",
     check_gce, discover_gce},
    {"k8s", "kubeconfig namespace label_selector field_selector host_network",
     check_k8s, discover_k8s},
};

bool lists_key(std::string_view keys, std::string_view key) {
  while (!keys.empty())
    if (take_until(keys, ' ') == key)
      return true;
  return false;
}

// Takes a bare word, or a quoted string. Only double quotes have escapes.
result<std::string> take_join_value(std::string_view& text) {
  if (text.empty())
    return bad_input("missing value");
  char quote = text.front();
  if (quote != '"' && quote != '\'') {
    auto word = text.substr(0, text.find_first_of(" \t\r\n"));
    text.remove_prefix(word.size());
    return std::string(word);
  }
  std::size_t end = 1;
  while (end < text.size() && text[end] != quote)
    end += quote == '"' && text[end] == '\\' ? 2 : 1;
  if (end >= text.size())
    return bad_input("unbalanced quotes");
  auto literal = text.substr(0, end + 1);
  text.remove_prefix(literal.size());
  if (quote == '\'')
    return std::string(trimmed(literal, "'"));
  auto value = parse_json(literal);
  if (!value)
    return bad_input("invalid escape sequence");
  return text_at_path(*value, "");
}

// Errors quote only keys, because a value may be a secret.
result<join_arguments> parse_join_entry(std::string_view text) {
  join_arguments args;
  for (text = trimmed(text); !text.empty(); text = trimmed(text)) {
    bool has_equals = text.find('=') != text.npos;
    std::string key(trimmed(take_until(text, '=')));
    if (!has_equals || key.empty() || !consists_of(key, "_-"))
      return bad_input("expected KEY=VALUE pairs; enclose a value that has "
                       "spaces in double quotes");
    bool has_gap = !text.empty() && is_blank(text.front());
    text = trimmed(text);
    auto value = take_join_value(text);
    if (!value)
      return named(key, value.failure());
    // In "a= b=c", the second pair is not the value of the first key.
    if (has_gap && value->find('=') != std::string::npos)
      return bad_input(key + ": missing value");
    if (!args.values.emplace(key, *std::move(value)).second)
      return bad_input(key + ": duplicate key");
  }
  return args;
}

result<const provider_row*>
checked_provider(const result<join_arguments>& args) {
  if (!args)
    return args.failure();
  auto name = (*args)["provider"];
  auto* provider = std::ranges::find(provider_table, name, &provider_row::name);
  auto label = "provider \"" + name + "\"";
  if (provider == std::end(provider_table))
    return bad_input(label + " is not supported; use aws, azure, gce or k8s, "
                             "or list addresses or DNS names");
  for (auto& [key, value] : args->values)
    if (key != "provider" && !lists_key(provider->keys, key))
      return named(label, bad_input("key \"" + key +
                                    "\" is not supported; the keys are: " +
                                    std::string(provider->keys)));
  if (auto url = client::split_url((*args)["endpoint"]);
      !url && args->has("endpoint"))
    return named(label + ": endpoint", url.failure());
  if (auto valid = provider->check(*args); !valid)
    return named(label, valid.failure());
  return provider;
}

} // namespace

bool is_auto_join(std::string_view entry) {
  return entry.find("provider=") != entry.npos;
}

status check_auto_join(std::string_view entry) {
  auto provider = checked_provider(parse_join_entry(entry));
  return provider ? status() : named("cloud auto-join", provider.failure());
}

std::vector<std::string> auto_join_warnings(std::string_view entry) {
  auto args = parse_join_entry(entry);
  if (!args)
    return {};
  if ((*args)["provider"] == "aws")
    return aws_warnings(*args);
  if (parse_bool((*args)["msft_telemetry_opt_in"]).value_or(false))
    return {"msft_telemetry_opt_in has no effect: praetor sends no telemetry"};
  return {};
}

result<address_list> discover(std::string_view entry, const external_io& io) {
  auto args = parse_join_entry(entry);
  auto provider = checked_provider(args);
  if (!provider)
    return provider.failure();
  auto addresses = (*provider)->discover(*args, io);
  if (!addresses)
    return named("provider=" + (*args)["provider"], addresses.failure());
  return addresses;
}

std::vector<std::string> without_credentials(std::vector<std::string> entries) {
  for (auto& entry : entries) {
    if (!is_auto_join(entry))
      continue;
    auto args = parse_join_entry(entry);
    entry = "provider=" + (args ? (*args)["provider"] : "hidden");
    if (!args)
      continue;
    auto* provider = std::ranges::find(provider_table, (*args)["provider"],
                                       &provider_row::name);
    args->values.erase("provider");
    for (auto& [key, value] : args->values) {
      bool is_secret = provider == std::end(provider_table) ||
                       !lists_key(provider->keys, key) ||
                       lists_key(provider->secret_keys, key);
      entry.append(" ").append(key).append("=").append(is_secret ? "hidden"
                                                                 : value);
    }
  }
  return entries;
}

} // namespace praetor::http::cloud
