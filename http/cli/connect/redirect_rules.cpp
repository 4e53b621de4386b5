#include "http/cli/connect/redirect_rules.hpp"

#include "http/options.hpp"
#include "protocol/base/ip_network.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::http::cli {
namespace {

using iptables_rules = std::vector<std::vector<std::string>>;

constexpr const char* inbound_chain = "CONSUL_PROXY_INBOUND";
constexpr const char* inbound_redirect_chain = "CONSUL_PROXY_IN_REDIRECT";
constexpr const char* outbound_chain = "CONSUL_PROXY_OUTPUT";
constexpr const char* outbound_redirect_chain = "CONSUL_PROXY_REDIRECT";
constexpr const char* dns_redirect_chain = "CONSUL_DNS_REDIRECT";

bool is_port_or_range(std::string_view text) {
  auto is_port = [](std::string_view digits) {
    std::uint16_t port = 0;
    auto [end, failure] = std::from_chars(digits.begin(), digits.end(), port);
    return failure == std::errc() && end == digits.end();
  };
  auto colon = text.find(':');
  return is_port(text.substr(0, colon)) &&
         (colon == text.npos || is_port(text.substr(colon + 1)));
}

// With a port, only queries to the DNS address itself are redirected. The
// server there can then still reach other resolvers at port 53.
void add_dns_redirection(iptables_rules& rules,
                         const redirect_options& options) {
  auto ip = options.dns_ip.empty() ? "127.0.0.1" : options.dns_ip;
  bool has_port = options.dns_port != 0;
  auto dialed = has_port ? ip : "0.0.0.0/0";
  auto server = has_port ? ip + ":" + std::to_string(options.dns_port) : ip;
  for (const auto* protocol : {"udp", "tcp"}) {
    rules.push_back({"-A", dns_redirect_chain, "-p", protocol, "-d", dialed,
                     "--dport", "53", "-j", "DNAT", "--to-destination",
                     server});
    rules.push_back({"-A", "OUTPUT", "-p", protocol, "-d", dialed, "--dport",
                     "53", "-j", dns_redirect_chain});
  }
}

} // namespace

status check_redirect_options(const redirect_options& options) {
  for (auto [flag, port] :
       {std::pair("-proxy-inbound-port", options.inbound_port),
        std::pair("-proxy-outbound-port", options.outbound_port),
        std::pair("-service-port", options.service_port),
        std::pair("-consul-dns-port", options.dns_port)})
    if (port > UINT16_MAX)
      return bad_input(std::string(flag) + ": must be at most 65535");
  for (auto [flag, ports] :
       {std::pair("-exclude-inbound-port", &options.excluded_inbound_ports),
        std::pair("-exclude-outbound-port", &options.excluded_outbound_ports)})
    for (const auto& port : *ports)
      if (!is_port_or_range(port))
        return bad_input(std::string(flag) + ": \"" + port +
                         "\" is not a port or a range FIRST:LAST");
  for (const auto& cidr : options.excluded_outbound_cidrs)
    if (!parse_cidr_or_address(cidr) || cidr.find(':') != cidr.npos)
      return bad_input("-exclude-outbound-cidr: \"" + cidr +
                       "\" is not an IPv4 address or network");
  if (auto ip = parse_ip_address(options.dns_ip);
      !options.dns_ip.empty() && (!ip || !ip->is_v4()))
    return bad_input("-consul-dns-ip: must be an IPv4 address");
  return {};
}

iptables_rules redirect_rules(const redirect_options& options) {
  iptables_rules rules;
  for (const auto* chain :
       {inbound_chain, inbound_redirect_chain, outbound_chain,
        outbound_redirect_chain, dns_redirect_chain})
    rules.push_back({"-N", chain});
  for (auto [chain, port] :
       {std::pair(outbound_redirect_chain, options.outbound_port),
        std::pair(inbound_redirect_chain, options.inbound_port)})
    rules.push_back({"-A", chain, "-p", "tcp", "-j", "REDIRECT", "--to-port",
                     std::to_string(port)});

  auto exclude = [&](std::vector<std::string> rule,
                     const std::vector<std::string>& values) {
    rule.insert(rule.begin(), "-A");
    for (const auto& value : values) {
      auto& added = rules.emplace_back(rule);
      added.insert(added.end(), {value, "-j", "RETURN"});
    }
  };
  exclude({outbound_chain, "-m", "owner", "--uid-owner"},
          options.excluded_uids);
  exclude({outbound_chain, "-d"}, options.excluded_outbound_cidrs);
  exclude({outbound_chain, "-p", "tcp", "--dport"},
          options.excluded_outbound_ports);
  exclude({outbound_chain, "-m", "owner", "--uid-owner"}, {options.proxy_uid});
  exclude({outbound_chain, "-d"}, {"127.0.0.1/32"});
  rules.push_back({"-A", outbound_chain, "-j", outbound_redirect_chain});
  exclude({inbound_chain, "-p", "tcp", "--dport"},
          options.excluded_inbound_ports);
  rules.push_back(
      {"-A", inbound_chain, "-p", "tcp", "-j", inbound_redirect_chain});

  if (!options.dns_ip.empty() || options.dns_port != 0)
    add_dns_redirection(rules, options);
  rules.push_back({"-A", "OUTPUT", "-p", "tcp", "-j", outbound_chain});
  rules.push_back({"-A", "PREROUTING", "-p", "tcp", "-j", inbound_chain});
  return rules;
}

std::vector<std::string> ipv6_rule(const redirect_options& options) {
  const auto port = options.service_port;
  auto has_port = [&](std::string_view range) {
    const auto colon = range.find(':');
    return *parse_uint(range.substr(0, colon)) <= port &&
           port <= *parse_uint(range.substr(colon + 1));
  };
  if (port == 0 ||
      std::ranges::any_of(options.excluded_inbound_ports, has_port))
    return {};
  return {"-I",       "INPUT",   "!",
          "-i",       "lo",      "-p",
          "tcp",      "--dport", std::to_string(port),
          "-j",       "REJECT",  "--reject-with",
          "tcp-reset"};
}

} // namespace praetor::http::cli
