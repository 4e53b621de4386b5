#include "http/records/agent/debug_settings.hpp"

#include "http/json/read.hpp"

namespace praetor::http::debug {
namespace {

bool is_secret(std::string_view name) {
  auto lower = model::fold(name);
  return lower == "jwt" || lower == "role_id" || lower.ends_with("key") ||
         lower.find("token") != lower.npos ||
         lower.find("secret") != lower.npos ||
         lower.find("password") != lower.npos;
}

void hide_secrets(boost::json::value& value) {
  if (auto* array = value.if_array())
    for (auto& element : *array)
      hide_secrets(element);
  auto* object = value.if_object();
  if (!object)
    return;
  for (auto& [name, member] : *object)
    if (is_secret({name.data(), name.size()}) && member.is_string())
      member = std::string(hidden);
    else
      hide_secrets(member);
}

} // namespace

raw_json without_secrets(const std::string& document) {
  auto value = parse_json(document.empty() ? "{}" : document);
  if (!value)
    return {"{}"};
  hide_secrets(*value);
  return {canonical_json(*value)};
}

std::vector<raw_json>
without_secrets(const std::vector<std::string>& documents) {
  std::vector<raw_json> redacted;
  redacted.reserve(documents.size());
  for (auto& document : documents)
    redacted.push_back(without_secrets(document));
  return redacted;
}

} // namespace praetor::http::debug
