#include "http/records/agent/debug_settings.hpp"

#include "http/json/read.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::debug {
namespace {

std::string comparable_path(std::string_view path) {
  auto folded = model::fold(path);
  std::erase(folded, '_');
  return folded;
}

bool is_public_field(std::string_view path, std::string_view public_fields) {
  auto listed = ' ' + comparable_path(public_fields) + ' ';
  return path.find(' ') == path.npos &&
         listed.find(' ' + comparable_path(path) + ' ') != listed.npos;
}

void hide_secrets(boost::json::value& value, const std::string& path,
                  std::string_view public_fields) {
  if (auto* array = value.if_array()) {
    for (auto& element : *array)
      hide_secrets(element, path, public_fields);
  } else if (auto* object = value.if_object()) {
    for (auto& [name, member] : *object)
      hide_secrets(member, (path.empty() ? "" : path + ".") + std::string(name),
                   public_fields);
  } else if (!value.is_bool() && !is_public_field(path, public_fields)) {
    value = std::string(hidden);
  } else if (auto* text = value.if_string()) { // a URL may have a password
    value = without_secrets({text->data(), text->size()});
  }
}

std::size_t url_host_start(std::string_view url) {
  auto scheme_end = url.find("://");
  return scheme_end == url.npos ? 0 : scheme_end + 3;
}

} // namespace

raw_json public_part(const std::string& document,
                     std::string_view public_fields) {
  auto value = parse_json(document.empty() ? "{}" : document);
  if (!value)
    return {"{}"};
  hide_secrets(*value, "", public_fields);
  return {canonical_json(*value)};
}

std::string public_url(std::string_view url) {
  auto query = url.find_first_of("?#");
  std::string shown(url.substr(0, query));
  auto host = url_host_start(shown);
  if (auto at = shown.rfind('@', shown.find('/', host));
      at != shown.npos && at > host)
    shown.replace(host, at - host, hidden);
  return query == url.npos ? shown : shown.append("?").append(hidden);
}

std::string url_origin(std::string_view url) {
  auto shown = public_url(url);
  return shown.substr(0, shown.find_first_of("/?", url_host_start(shown)));
}

} // namespace praetor::http::debug
