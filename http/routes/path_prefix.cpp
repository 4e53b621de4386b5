#include "http/routes/path_prefix.hpp"

#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// By default, nginx adds no header but uses HTTP/1.0. Browsers count too,
// because other proxies leave no trace at all.
bool may_be_proxied(const request& from) {
  for (const auto* name :
       {"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host",
        "X-Forwarded-Proto", "X-Real-IP"})
    if (from.find_header(name))
      return true;
  const auto* accept = from.find_header("Accept");
  return from.http10 || (accept && accept->starts_with("text/html"));
}

// Anything else could redirect to another host.
bool is_plain_path_prefix(const std::string& prefix) {
  return prefix.starts_with('/') && consists_of(prefix, "-._~/") &&
         is_clean_path(prefix);
}

} // namespace

std::string relative_url_of(std::string_view directory, const request& from) {
  auto depth = std::ranges::count(from.raw_path, '/') -
               std::ranges::count(directory, '/');
  std::string url;
  for (; depth > 0; --depth)
    url += "../";
  return url.empty() ? "./" : url;
}

std::string redirect_location(const std::string& path, const request& from) {
  if (!path.starts_with('/'))
    return path;
  if (const auto* prefix = from.find_header("X-Forwarded-Prefix");
      prefix && is_plain_path_prefix(*prefix))
    return *prefix + path.substr(prefix->ends_with('/') ? 1 : 0);
  // Direct API clients get the absolute path, as from Consul.
  return may_be_proxied(from) ? relative_url_of("/", from) + path.substr(1)
                              : path;
}

} // namespace praetor::http
