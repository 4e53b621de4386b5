#include "http/doctor/callers.hpp"

#include "http/client/json.hpp"
#include "http/json/members.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/local_definitions.hpp"

#include <algorithm>

namespace praetor::http::doctor {
namespace callers {
namespace {

using boost::json::value;
using health::severity;
using findings = std::vector<health::finding>;

constexpr std::size_t detailed_services_max = 10;
constexpr std::size_t shown_bytes_max = 100;
constexpr std::size_t host_addresses_max = 4;

struct instance {
  std::string node;
  std::string host;
  std::uint64_t port = 0;
  status outcome = {};
};

struct service {
  std::string name;
  std::vector<instance> sample = {};
  std::size_t unsampled = 0;
  std::set<std::string> addresses = {}; // that DNS may return
  bool has_host_names = false;
  bool is_in_dns = false;

  std::size_t failures() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        sample, [](const auto& tried) { return !tried.outcome; }));
  }
};

std::string shown(const std::string& name) {
  return printable(name.substr(0, shown_bytes_max));
}

// Empty for a host name.
std::string canonical_ip(const std::string& host) {
  auto parsed = parse_ip_address(host, leading_zeros::allowed);
  return parsed ? format_address(parsed->unmapped()) : "";
}

void add_instance(const value& entry, service& to) {
  const auto& node = member_of(entry, "Node");
  const auto& record = member_of(entry, "Service");
  auto host = text_of(record, "Address");
  if (host.empty())
    host = text_of(node, "Address");
  to.has_host_names |= canonical_ip(host).empty();
  to.addresses.insert(canonical_ip(host));
  for (const auto* owner : {&node, &record}) {
    const auto& tagged = member_of(*owner, "TaggedAddresses");
    for (const auto& field : fields_of(tagged))
      to.addresses.insert(
          canonical_ip(owner == &node ? text_of(tagged, field.key())
                                      : text_of(field.value(), "Address")));
  }
  const auto checks = items_of(member_of(entry, "Checks"));
  auto has_check = [&](const char* field, const char* text) {
    return std::ranges::any_of(checks, [&](const value& check) {
      return text_of(check, field) == text;
    });
  };
  if (has_check("Status", "critical"))
    return;
  to.is_in_dns |= !has_check("Status", "warning"); // even with only_passing
  const bool is_udp =
      has_check("Type", "udp") ||
      std::ranges::count(strings_of(member_of(record, "Tags")), "udp") > 0;
  if (const auto port = number_of(record, "Port"); port > 0 && !is_udp)
    to.sample.push_back({text_of(node, "Node"), host, port});
}

// Drops instances from the largest services, so that small ones are complete.
void limit_instances(std::vector<service>& services) {
  std::ranges::stable_sort(
      services, {}, [](const auto& sampled) { return sampled.sample.size(); });
  auto budget = sampled_instances_max;
  auto remaining = services.size();
  for (auto& sampled : services) {
    const auto count = std::min(sampled.sample.size(), budget / remaining--);
    sampled.unsampled = sampled.sample.size() - count;
    sampled.sample.resize(count);
    budget -= count;
  }
}

result<std::vector<service>> draw_sample(const api_reader& api, prng& chance,
                                         findings& out) {
  auto catalog = client::json_body(api("/v1/catalog/services"));
  if (!catalog)
    return catalog.failure();
  const auto& names = fields_of(*catalog);
  std::vector<service> services;
  for (const auto& field : names)
    services.push_back({std::string(field.key())});
  chance.shuffle(services);
  services.resize(std::min(services.size(), sampled_services_max));
  for (auto& sampled : services) {
    auto response = api("/v1/health/service/" + sampled.name);
    if (response && response->status != 200 && response->status < 403)
      continue; // no path can spell this name
    auto entries = client::json_body(response);
    if (!entries)
      return entries.failure();
    for (const auto& entry : items_of(*entries))
      add_instance(entry, sampled);
    // Other checks cover the servers. Callers in the mesh reach only a sidecar.
    if (sampled.name == "consul" ||
        names.contains(sampled.name + "-sidecar-proxy"))
      sampled.sample.clear();
    chance.shuffle(sampled.sample);
  }
  if (std::ranges::all_of(services, [](const auto& sampled) {
        return sampled.addresses.empty();
      }))
    return fail(errc::denied, "the token may read no instance");
  limit_instances(services);
  if (services.size() < names.size() || services.back().unsampled > 0)
    out.push_back({severity::note, "unexamined",
                   "Tried at most " + std::to_string(sampled_instances_max) +
                       " instances, of " + std::to_string(services.size()) +
                       " of " + health::counted(names.size(), "service") + ".",
                   "Run the command again for another sample."});
  std::ranges::sort(services, {}, &service::name);
  return services;
}

// Empty if the agent serves no DNS, or the token may not read its settings.
std::string dns_domain(const api_reader& api) {
  auto self = client::json_body(api("/v1/agent/self"));
  if (!self)
    return {};
  const auto& config = member_of(*self, "DebugConfig");
  if (items_of(member_of(config, "DNSAddrs")).empty())
    return {};
  return std::string(trimmed(text_of(config, "DNSDomain"), "."));
}

void judge_resolver(const std::vector<service>& services,
                    const std::string& domain, const caller_network& network,
                    findings& out) {
  std::vector<const service*> expected;
  std::vector<std::string> names;
  for (const auto& sampled : services)
    if (sampled.is_in_dns && model::dns_name_warning(sampled.name).empty()) {
      expected.push_back(&sampled);
      names.push_back(sampled.name + ".service." + domain);
    }
  const auto results = network.resolve(names);
  std::vector<std::string> missing;
  std::vector<std::string> wrong;
  std::string cause;
  bool has_resolved = false;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (const auto& addresses = results[i]) {
      has_resolved = true;
      auto foreign = std::ranges::find_if(*addresses, [&](const auto& address) {
        return !expected[i]->addresses.contains(address);
      });
      if (foreign != addresses->end() && !expected[i]->has_host_names)
        wrong.push_back(names[i] + " (" + *foreign + ")");
    } else if (addresses.failure().code != errc::in_doubt) {
      missing.push_back(names[i]);
      cause = addresses.failure().text;
    }
  }
  if (!missing.empty() && !has_resolved)
    out.push_back({severity::warning, "resolver",
                   "This host's resolver finds no name in ." + shown(domain) +
                       ": " + cause + ".",
                   "If programs on this host use DNS, forward that domain to "
                   "the agent, as in docs/dns.md."});
  else if (!missing.empty())
    out.push_back(
        {severity::warning, "resolver",
         "This host's resolver does not find " + health::listed(missing) +
             ": " + cause + ".",
         "Check that the agent's DNS token may read them, that their addresses "
         "resolve, and that all name servers of this host know the domain."});
  if (!wrong.empty())
    out.push_back(
        {severity::warning, "resolver",
         "This host's resolver returns an address that no instance has for " +
             health::listed(wrong) + ".",
         "Check /etc/hosts, the search domains and the resolver's cache."});
}

// Like a caller, this is content with any address of a host name.
void connect_to_sample(std::vector<service>& services,
                       const caller_network& network) {
  std::set<std::string> distinct;
  for (const auto& sampled : services)
    for (const auto& target : sampled.sample)
      if (canonical_ip(target.host).empty())
        distinct.insert(target.host);
  const std::vector names(distinct.begin(), distinct.end());
  const auto resolved = network.resolve(names);
  auto addresses_of = [&](const std::string& host) -> resolution {
    if (auto ip = canonical_ip(host); !ip.empty())
      return std::vector{ip};
    return *(resolved.begin() +
             (std::ranges::lower_bound(names, host) - names.begin()));
  };
  std::vector<tcp_endpoint> endpoints;
  std::vector<instance*> owners;
  for (auto& sampled : services)
    for (auto& target : sampled.sample) {
      const auto addresses = addresses_of(target.host);
      target.outcome =
          addresses ? fail(errc::not_found, "no address") : addresses.failure();
      for (std::size_t i = 0;
           addresses && i < std::min(addresses->size(), host_addresses_max);
           ++i) {
        endpoints.push_back({(*addresses)[i], target.port});
        owners.push_back(&target);
      }
    }
  const auto outcomes = network.connect(endpoints);
  for (std::size_t i = 0; i < owners.size(); ++i)
    if (!owners[i]->outcome)
      owners[i]->outcome = outcomes[i];
  for (auto& sampled : services)
    sampled.unsampled += std::erase_if(sampled.sample, [](const auto& target) {
      return !target.outcome && target.outcome.failure().code == errc::in_doubt;
    });
}

health::finding describe_failures(const service& failing) {
  const auto& example = *std::ranges::find_if(
      failing.sample, [](const auto& tried) { return !tried.outcome; });
  return {failing.failures() == failing.sample.size() ? severity::error
                                                      : severity::warning,
          "connections",
          shown(failing.name) + " is unreachable from this host at " +
              std::to_string(failing.failures()) + " of " +
              health::counted(failing.sample.size(),
                              failing.unsampled > 0 ? "sampled healthy instance"
                                                    : "healthy instance") +
              ".",
          health::join_host_port(shown(example.host),
                                 std::to_string(example.port)) +
              " on " + shown(example.node) + ": " +
              example.outcome.failure().text +
              ". Check the registered address and port, where the program "
              "listens, and the firewall."};
}

void judge_connections(std::vector<service> services, findings& out) {
  std::erase_if(services,
                [](const auto& tried) { return tried.failures() == 0; });
  // The estimated number of unreachable instances.
  std::ranges::stable_sort(services, std::greater(), [](const auto& tried) {
    return tried.failures() * (tried.sample.size() + tried.unsampled) /
           tried.sample.size();
  });
  std::vector<std::string> others;
  auto level = severity::warning;
  for (std::size_t i = 0; i < services.size(); ++i) {
    auto finding = describe_failures(services[i]);
    if (i < detailed_services_max) {
      out.push_back(std::move(finding));
    } else {
      level = std::min(level, finding.level);
      others.push_back(shown(services[i].name));
    }
  }
  if (!others.empty())
    out.push_back({level, "connections",
                   "Further services have unreachable instances: " +
                       health::listed(others) + ".",
                   "Check this host's routes and firewall."});
}

} // namespace
} // namespace callers

std::vector<health::finding> try_as_caller(const api_reader& api,
                                           const caller_network& network,
                                           prng chance) {
  using namespace callers;
  findings found;
  auto services = draw_sample(api, chance, found);
  if (!services)
    return {{severity::warning, "access",
             "Failed to list the instances to connect to: " +
                 printable(services.failure().text),
             "Retry with a token that can read all services and nodes."}};
  connect_to_sample(*services, network);
  judge_connections(*services, found);
  if (const auto domain = dns_domain(api); !domain.empty())
    judge_resolver(*services, domain, network, found);
  return found;
}

} // namespace praetor::http::doctor
