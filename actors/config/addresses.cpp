#include "actors/config/addresses.hpp"

#include "actors/config/own_interface.hpp"
#include "actors/config/settings.hpp"
#include "actors/config/template.hpp"

#include "http/cloud/discover.hpp"
#include "protocol/base/ip_address.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <sstream>
#include <utility>

namespace praetor::actors {

namespace {

using interfaces_view = const std::vector<interface_address>&;

/// Only the machine itself, or only the next cable, reaches these.
bool is_local_only(const ip_address& ip) {
  auto& b = ip.bytes;
  if (ip.is_v4())
    return b[0] == 127 || (b[0] == 169 && b[1] == 254);
  bool is_link_local = b[0] == 0xFE && (b[1] & 0xC0) == 0x80;
  bool is_loopback =
      b[15] == 1 && std::all_of(b.begin(), b.end() - 1,
                                [](unsigned char x) { return x == 0; });
  return is_link_local || is_loopback;
}

/// What one key names: several addresses, separated by blanks.
struct address_list {
  std::vector<endpoint> found;
  bool is_broken = false;     // the complaint is already noted
  std::string template_fault; // the complaint, where a template is at fault
};

class resolver {
public:
  resolver(config_draft& draft, interfaces_view interfaces)
      : draft_(draft), interfaces_(interfaces) {}

  address_list list(const std::string& key, const std::string& given) {
    address_list out;
    auto expanded = expand_template(given, interfaces_);
    if (!expanded) {
      out =
          broken(key + ": error parsing \"" + given +
                 "\": unable to parse template \"" + given +
                 "\": template: sockaddr.Parse:1: " + expanded.failure().text);
      out.template_fault = draft_.bad_values.back();
      return out;
    }
    std::istringstream words(*expanded);
    for (std::string word; words >> word;) {
      if (word == "[::]") // the one address that may stand in brackets
        word = "::";
      constexpr std::string_view scheme = "unix://";
      if (word.starts_with(scheme)) {
        out.found.push_back({word.substr(scheme.size()), true});
        continue;
      }
      auto address = parse_ip(word);
      if (!address)
        return broken(key + ": invalid ip address: " + word);
      out.found.push_back({*address, false});
    }
    return out;
  }

  /// One IP address; empty text when the key names none or is broken.
  std::string single(const std::string& key, const std::string& given) {
    // Brackets are refused elsewhere, but this one has an error of its own.
    auto all = list(key, given == "[::]" ? "::" : given);
    if (all.is_broken || all.found.empty())
      return {};
    if (all.found.size() > 1)
      broken(key + ": multiple addresses found: " + given);
    else if (all.found[0].is_unix_socket)
      broken(key + " cannot be a unix socket");
    else
      return all.found[0].host;
    return {};
  }

  status bind() {
    auto all = list("bind_addr", draft_.addresses.bind);
    if (!all.template_fault.empty())
      return fail(errc::bad_input, all.template_fault);
    // Also for a template that names no address of this machine.
    if (all.found.empty() || all.is_broken)
      return fail(errc::bad_input, "bind_addr cannot be empty");
    if (all.found.size() > 1)
      return fail(errc::bad_input,
                  "bind_addr cannot contain multiple addresses. Use "
                  "'addresses.{dns,http,https}' instead.");
    if (all.found[0].is_unix_socket)
      return fail(errc::bad_input, "bind_addr cannot be a unix socket");
    out().bind = all.found[0].host;
    return {};
  }

  void clients() {
    for (auto& one : list("client_addr", draft_.addresses.client).found) {
      if (one.is_unix_socket)
        broken("client_addr cannot be a unix socket");
      else
        out().client.push_back(one.host);
    }
    if (out().client.empty())
      draft_.config.warnings.emplace_back(
          "client_addr is empty: the HTTP, DNS and gRPC services listen only "
          "where `addresses` says");
  }

  /// Expands the templates in the lists of other hosts. A failure is only a
  /// warning, because the agent can work with the remaining entries.
  void remote_hosts() {
    auto& config = draft_.config;
    auto& join = config.join;
    for (auto* entries :
         {&join.retry_join, &join.retry_join_wan, &join.start_join,
          &join.start_join_wan, &join.primary_gateways, &config.recursors})
      for (auto& entry : std::exchange(*entries, {})) {
        if (entry.find("{{") == entry.npos ||
            http::cloud::is_auto_join(entry)) {
          entries->push_back(entry);
        } else if (auto text = expand_template(entry, interfaces_);
                   text && !text->empty()) {
          std::istringstream words(*text);
          for (std::string word; words >> word;)
            entries->push_back(word);
        } else {
          config.warnings.push_back(
              "failed to expand the address template " + entry + ": " +
              (text ? "it yields no address" : text.failure().text));
          entries->push_back(entry);
        }
      }
  }

  // A wildcard and a specific address cannot both be bound to one port.
  void add_bind_address(std::vector<endpoint>& to) {
    const auto& bind = out().bind;
    auto covers = [](const std::string& wide, const std::string& address) {
      return wide == address || wide == "::" ||
             (wide == "0.0.0.0" && address.find(':') == address.npos);
    };
    if (std::ranges::any_of(to,
                            [&](auto& at) { return covers(at.host, bind); }))
      return;
    std::erase_if(to, [&](auto& at) { return covers(bind, at.host); });
    to.push_back({bind, false});
  }

  void listeners() {
    auto& texts = draft_.addresses;
    auto& ports = draft_.config.ports;
    listener("addresses.dns", texts.dns, ports.dns, out().dns);
    listener("addresses.http", texts.http, ports.http, out().http);
    listener("addresses.https", texts.https, ports.https, out().https);
    if (const auto& enabled = draft_.config.tls.enrollment;
        (enabled.https || enabled.metrics) && ports.https > 0 &&
        texts.https.empty())
      add_bind_address(out().https);
    listener("addresses.grpc", texts.grpc, ports.grpc, out().grpc);
    listener("addresses.grpc_tls", texts.grpc_tls, ports.grpc_tls,
             out().grpc_tls);
    auto is_port = [](auto* named) { return named->key == "ports.grpc_tls"; };
    if (ports.grpc_tls > 0 || std::ranges::any_of(draft_.named, is_port))
      return;
    if (texts.grpc_tls.empty())
      out().peering = {{out().bind, false}};
    else if (draft_.bad_values.empty())
      out().peering = list("addresses.grpc_tls", texts.grpc_tls).found;
  }

  status advertised() {
    auto& texts = draft_.addresses;
    auto lan = single("advertise_addr", texts.advertise);
    auto lan_v4 = single("advertise_addr_ipv4", texts.advertise_ipv4);
    auto lan_v6 = single("advertise_addr_ipv6", texts.advertise_ipv6);
    auto wan = single("advertise_addr_wan", texts.advertise_wan);
    auto wan_v4 = single("advertise_addr_wan_ipv4", texts.advertise_wan_ipv4);
    auto wan_v6 = single("advertise_addr_wan_ipv6", texts.advertise_wan_ipv6);
    if (lan.empty()) {
      auto found = bind_as_seen();
      if (!found)
        return found.failure();
      lan = *found;
    }
    if (wan.empty())
      wan = lan;
    out().advertise = lan;
    out().advertise_wan = wan;
    tag("lan", lan, lan_v4, lan_v6);
    tag("wan", wan, wan_v4, wan_v6);
    auto& serf_lan = out().serf_lan_bind;
    auto& serf_wan = out().serf_wan_bind;
    serf_lan = single("serf_lan", texts.serf_lan);
    serf_wan = single("serf_wan", texts.serf_wan);
    if (serf_lan.empty())
      serf_lan = out().bind;
    if (serf_wan.empty())
      serf_wan = out().bind;
    return {};
  }

private:
  address_settings& out() { return draft_.config.addresses; }

  address_list broken(std::string text) {
    draft_.bad_values.push_back(std::move(text));
    return {{}, true, {}};
  }

  void listener(const std::string& key, const std::string& given, int port,
                std::vector<endpoint>& to) {
    auto own = list(key, given).found;
    if (port <= 0)
      return;
    to = std::move(own);
    if (const auto& text = given.empty() ? draft_.addresses.client : given;
        text.find("{{") != std::string::npos)
      out().listener_templates[key] = text;
    if (given.empty())
      for (auto& address : out().client)
        to.push_back({address, false});
  }

  /// What others see when we bind to every interface: the one address that
  /// is meant for them, or an error, since a guess would split a cluster.
  result<std::string> bind_as_seen() {
    auto& bind = out().bind;
    if (!is_any_address(bind))
      return bind;
    bool is_v4 = is_ipv4(bind);
    std::map<interface_rank, std::vector<std::string>> by_rank;
    for (auto& one : interfaces_)
      if ((one.flags & IFF_UP) != 0 && is_ipv4(one.address) == is_v4 &&
          is_private_address(one.address) == is_v4 &&
          !is_local_only(*parse_ip_address(one.address)))
        by_rank[one.rank].push_back(one.address);
    by_rank.erase(interface_rank::excluded);
    auto fit =
        by_rank.empty() ? std::vector<std::string>() : by_rank.begin()->second;
    if (fit.empty() && is_v4)
      fit = local_addresses();
    if (fit.size() == 1)
      return fit[0];
    std::string kind = is_v4 ? "private IPv4" : "public IPv6";
    auto cause = is_v4 ? error_cause::no_private_address : error_cause::other;
    if (fit.empty())
      return fail(errc::bad_input, "No " + kind + " address found", cause);
    return fail(errc::bad_input,
                "Multiple " + kind +
                    " addresses found. Please configure one with 'bind' "
                    "and/or 'advertise'.",
                cause);
  }

  /// The IPv4 addresses of a machine without any other: those of its cable,
  /// or, where no interface but the loopback has an address, of that one.
  std::vector<std::string> local_addresses() const {
    bool is_alone = std::none_of(
        interfaces_.begin(), interfaces_.end(), [](const auto& one) {
          return (one.flags & IFF_UP) != 0 && (one.flags & IFF_LOOPBACK) == 0;
        });
    std::vector<std::string> found;
    for (auto& one : interfaces_)
      if ((one.flags & IFF_UP) != 0 && is_ipv4(one.address) &&
          is_local_only(*parse_ip_address(one.address)) &&
          ((one.flags & IFF_LOOPBACK) != 0) == is_alone)
        found.push_back(one.address);
    return found;
  }

  void tag(const std::string& network, const std::string& address,
           const std::string& v4, const std::string& v6) {
    auto& tagged = out().tagged;
    tagged[network] = address;
    if (!v4.empty())
      tagged[network + "_ipv4"] = v4;
    if (!v6.empty())
      tagged[network + "_ipv6"] = v6;
    tagged.emplace(network + (is_ipv4(address) ? "_ipv4" : "_ipv6"), address);
  }

  config_draft& draft_;
  interfaces_view interfaces_;
};

int mask_bits(const sockaddr* mask) {
  if (mask == nullptr)
    return -1;
  std::array<unsigned char, 16> bytes{};
  if (mask->sa_family == AF_INET) {
    sockaddr_in v4;
    std::memcpy(&v4, mask, sizeof v4);
    std::memcpy(bytes.data(), &v4.sin_addr, 4);
  } else {
    sockaddr_in6 v6;
    std::memcpy(&v6, mask, sizeof v6);
    std::memcpy(bytes.data(), &v6.sin6_addr, 16);
  }
  int bits = 0;
  for (auto byte : bytes)
    bits += std::popcount(byte);
  return bits;
}

std::string routes_of_kernel() {
  std::ifstream in("/proc/net/route");
  return {std::istreambuf_iterator<char>(in), {}};
}

} // namespace

std::string default_interface(std::string_view routes) {
  std::istringstream lines{std::string(routes)};
  std::string line;
  std::string best;
  long best_metric = 0;
  std::getline(lines, line); // the titles
  while (std::getline(lines, line)) {
    std::istringstream fields(line);
    std::string name, target, gateway, flags, used, users, metric, mask;
    fields >> name >> target >> gateway >> flags >> used >> users >> metric >>
        mask;
    if (target != "00000000" || mask != "00000000")
      continue;
    auto cost = std::strtol(metric.c_str(), nullptr, 10);
    if (best.empty() || cost < best_metric) {
      best = name;
      best_metric = cost;
    }
  }
  return best;
}

std::vector<interface_address> read_interfaces() {
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0)
    return {};
  std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> owner(first, &freeifaddrs);
  std::vector<interface_address> found;
  auto by_default = default_interface(routes_of_kernel());
  for (auto at = first; at != nullptr; at = at->ifa_next) {
    if (at->ifa_addr == nullptr)
      continue;
    ip_address ip;
    if (at->ifa_addr->sa_family == AF_INET) {
      sockaddr_in v4;
      std::memcpy(&v4, at->ifa_addr, sizeof v4);
      std::memcpy(ip.bytes.data(), &v4.sin_addr, 4);
    } else if (at->ifa_addr->sa_family == AF_INET6) {
      ip.size = ip_address::v6_size;
      sockaddr_in6 v6;
      std::memcpy(&v6, at->ifa_addr, sizeof v6);
      std::memcpy(ip.bytes.data(), &v6.sin6_addr, 16);
    } else {
      continue;
    }
    found.push_back({at->ifa_name, format_address(ip),
                     mask_bits(at->ifa_netmask), at->ifa_flags,
                     by_default == at->ifa_name});
  }
  // The system lists all IPv4 addresses first; people think by interface.
  std::map<std::string, unsigned> places;
  for (auto& one : found)
    if (auto [at, is_new] = places.try_emplace(one.interface); is_new)
      at->second = if_nametoindex(one.interface.c_str());
  std::stable_sort(found.begin(), found.end(), [&](auto& a, auto& b) {
    return places.at(a.interface) < places.at(b.interface);
  });
  rank_interfaces(found, {});
  return found;
}

std::optional<std::string> parse_ip(std::string_view text) {
  auto ip = parse_ip_address(text);
  return ip ? std::optional(format_address(*ip)) : std::nullopt;
}

bool is_ipv4(std::string_view address) {
  auto ip = parse_ip_address(address);
  return ip && ip->is_v4();
}

bool is_any_address(std::string_view address) {
  auto ip = parse_ip_address(address);
  return ip && std::all_of(ip->bytes.begin(), ip->bytes.end(),
                           [](unsigned char x) { return x == 0; });
}

bool is_private_address(std::string_view address) {
  auto ip = parse_ip_address(address);
  if (!ip)
    return false;
  auto& b = ip->bytes;
  if (!ip->is_v4())
    return (b[0] & 0xFE) == 0xFC;
  // RFC 6598 shares 100.64/10 among a provider's customers; the rest are the
  // blocks for documentation and tests, which nobody routes either.
  return b[0] == 10 || (b[0] == 172 && (b[1] & 0xF0) == 16) ||
         (b[0] == 192 && b[1] == 168) || (b[0] == 100 && (b[1] & 0xC0) == 64) ||
         (b[0] == 192 && b[1] == 0 && b[2] == 2) ||
         (b[0] == 198 && b[1] == 51 && b[2] == 100) ||
         (b[0] == 203 && b[1] == 0 && b[2] == 113);
}

status resolve_addresses(config_draft& draft, interfaces_view interfaces) {
  resolver resolve(draft, interfaces);
  draft.config.addresses = {};
  if (auto done = resolve.bind(); !done)
    return done;
  resolve.remote_hosts();
  resolve.clients();
  resolve.listeners();
  return resolve.advertised();
}

} // namespace praetor::actors
