#include "http/routes/origins.hpp"

#include "http/replies.hpp"
#include "http/routes/router.hpp"
#include "protocol/base/ip_network.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

std::string_view header_value(const request& from, std::string_view name) {
  auto* found = from.find_header(name);
  return found ? std::string_view(*found) : std::string_view();
}

/// "host:port" without a port that the scheme implies: browsers leave it out,
/// proxies may not.
std::string_view without_usual_port(std::string_view host) {
  for (std::string_view usual : {":80", ":443"})
    if (host.ends_with(usual))
      return host.substr(0, host.size() - usual.size());
  return host;
}

bool is_same_host(std::string_view one, std::string_view other) {
  return !one.empty() && equals_ignoring_case(without_usual_port(one),
                                              without_usual_port(other));
}

/// Whether the page came from this agent, maybe by way of a proxy. Pages of
/// other sites cannot set any of these headers, unless the agent allows it.
bool is_own_origin(const request& from, std::string_view origin) {
  if (!header_value(from, "X-Requested-With").empty())
    return true;
  auto start = origin.find("://");
  if (start == origin.npos)
    return false; // "null": a page that hides where it is from
  auto host = origin.substr(start + 3);
  return is_same_host(host, header_value(from, "Host")) ||
         is_same_host(host, header_value(from, "X-Forwarded-Host"));
}

bool is_allowed_origin(const node_context& node, std::string_view origin) {
  return std::any_of(
      node.extra_headers.begin(), node.extra_headers.end(), [&](auto& one) {
        return equals_ignoring_case(one.name, "Access-Control-Allow-Origin") &&
               (one.value == "*" || equals_ignoring_case(one.value, origin));
      });
}

/// The name or address in a Host header.
std::string_view host_alone(std::string_view host) {
  if (host.starts_with('['))
    return host.substr(0, host.find(']') + 1);
  return host.substr(0, host.find(':'));
}

/// Nobody can point an address elsewhere, nor the machine's own name.
bool is_fixed(std::string_view host) {
  bool is_v4 = host.find_first_not_of("0123456789.") == host.npos;
  return is_v4 || host.starts_with('[') ||
         equals_ignoring_case(host, "localhost");
}

/// Whether the cluster's own DNS answers for the name.
bool is_in_domain(std::string_view host, std::string_view domain) {
  if (domain.ends_with('.'))
    domain.remove_suffix(1);
  if (domain.empty() || host.size() <= domain.size() + 1)
    return false;
  auto rest = host.substr(host.size() - domain.size() - 1);
  return rest[0] == '.' && equals_ignoring_case(rest.substr(1), domain);
}

} // namespace

rendered_ptr refuse_other_site(const request& from, const node_context& node) {
  if (!is_write(from))
    return nullptr;
  auto site = header_value(from, "Sec-Fetch-Site");
  auto origin = header_value(from, "Origin");
  bool is_marked = !origin.empty() || site == "cross-site";
  if (!is_marked || site == "same-origin" || site == "none")
    return nullptr;
  if (site != "cross-site" && is_own_origin(from, origin))
    return nullptr;
  if (is_allowed_origin(node, origin))
    return nullptr;
  return error_reply(
      403, "Cross-origin browser request rejected" +
               (origin.empty() ? "" : " (" + std::string(origin) + ")") +
               ". To allow this origin, set Access-Control-Allow-Origin in "
               "http_config.response_headers");
}

rendered_ptr refuse_rebinding(const request& from, const node_context& node,
                              std::string_view peer) {
  const auto authority = header_value(from, "Host");
  auto host = host_alone(authority);
  const auto port = authority.substr(host.size());
  if (host.ends_with('.'))
    host.remove_suffix(1);
  if (node.open_loopback_port == 0 || is_fixed(host) ||
      host.find('.') == host.npos ||
      (port.empty() ? ":80" : port) !=
          ":" + std::to_string(node.open_loopback_port) ||
      !is_loopback_address(peer))
    return nullptr;
  // Nobody can register a name below the last three.
  const std::string_view domains[] = {node.domain, node.alt_domain, "localhost",
                                      "localdomain", "internal"};
  auto is_named = [&](auto& one) { return equals_ignoring_case(one, host); };
  if (std::ranges::any_of(node.own_names, is_named) ||
      std::ranges::any_of(node.allowed_hosts, is_named) ||
      std::ranges::any_of(domains,
                          [&](auto one) { return is_in_domain(host, one); }))
    return nullptr;
  return error_reply(403, "The host \"" + std::string(host) +
                              "\" is not a name of this agent. To allow it, "
                              "add it to http_config.allowed_hosts");
}

rendered_ptr refuse_host(const request& from, const node_context& node) {
  if (node.allowed_hosts.empty())
    return nullptr;
  auto host = host_alone(header_value(from, "Host"));
  // Other nodes and clients of Unix sockets name none.
  if (host.empty() || is_fixed(host) || is_in_domain(host, node.domain))
    return nullptr;
  if (std::any_of(node.allowed_hosts.begin(), node.allowed_hosts.end(),
                  [&](auto& one) { return equals_ignoring_case(one, host); }))
    return nullptr;
  return error_reply(403, "The host \"" + std::string(host) +
                              "\" is not in http_config.allowed_hosts");
}

} // namespace praetor::http
