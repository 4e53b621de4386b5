#include "protocol/doctor/consequences.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace praetor::health {
namespace consequence_rules {
namespace {

// What a cause must have in common with its effect.
enum class scope : std::uint8_t {
  hosts,
  hosts_or_leader, // a cause on the leader affects every host
  hosts_or_server,
  services,
  outage, // nothing, if the queried agent has no leader
  any,
};
// What remains of an effect.
enum class remainder : std::uint8_t { nothing, text, text_and_advice };

struct rule {
  std::string_view causes; // checks; a final '*' matches any suffix
  std::string_view effects;
  scope within;
  remainder retains = remainder::text;
};

// A finding absorbs its effects before its own cause absorbs it.
constexpr auto rules = std::to_array<rule>({
    {"services nodes lost-services upstreams flapping-checks", "lookups",
     scope::services},
    {"lost-services", "upstreams", scope::services},
    {"dns dns-token default-token", "lookups", scope::hosts},
    {"default-token xds-*", "rejected-requests", scope::hosts},
    {"requests", "slow-requests", scope::hosts, remainder::nothing},
    {"dns-recursors dns-backlog", "requests slow-requests", scope::hosts},
    {"agent-token acl", "anti-entropy coordinates", scope::hosts},
    {"servers", "enrolled-hosts", scope::hosts, remainder::nothing},
    {"quorum servers members links", "server-rpc health-report", scope::hosts,
     remainder::nothing},
    {"quorum servers", "members", scope::hosts, remainder::nothing},
    {"nodes", "members", scope::hosts, remainder::text_and_advice},
    {"quorum", "servers", scope::hosts},
    {"gossip-udp", "links", scope::hosts, remainder::nothing},
    {"rpc", "gossip-inbound", scope::hosts, remainder::nothing},
    {"rpc", "enrollment join requests slow-requests", scope::hosts},
    {"rpc", "members", scope::outage},
    {"rpc", "health-report", scope::outage, remainder::nothing},
    {"links", "gossip-inbound unexamined", scope::hosts, remainder::nothing},
    {"links", "rpc flapping", scope::hosts},
    {"links raft-log", "quorum servers", scope::hosts_or_leader},
    {"quorum", "anti-entropy coordinates leader-tasks", scope::outage,
     remainder::nothing},
    {"quorum", "servers members requests slow-requests", scope::outage},
    {"superseded", "quorum", scope::outage, remainder::nothing},
    {"links", "elections requests slow-requests", scope::hosts_or_server},
    {"raft-log storage-full", "requests leader-tasks", scope::hosts_or_leader},
    {"disk-latency apply-lag", "slow-requests", scope::hosts_or_leader},
    {"elections", "slow-requests", scope::any},
    {"primary", "wan server-rpc replication-*", scope::any},
});

// Further effects remain findings of their own.
constexpr std::size_t merged_text_bytes_max = 1000;

bool lists(std::string_view checks, std::string_view check) {
  while (!checks.empty()) {
    const auto word = checks.substr(0, checks.find(' '));
    if (word.ends_with('*') ? check.starts_with(word.substr(0, word.size() - 1))
                            : check == word)
      return true;
    checks.remove_prefix(std::min(word.size() + 1, checks.size()));
  }
  return false;
}

bool covers(const std::vector<std::string>& all,
            const std::vector<std::string>& some) {
  return !some.empty() && std::ranges::includes(all, some);
}

bool explains(const cluster_facts& facts, scope within, const finding& cause,
              const finding& effect) {
  if (within == scope::services)
    return covers(cause.services, effect.services);
  if (cause.level == severity::note && effect.level != severity::note)
    return false;
  if (within == scope::any)
    return true;
  if (within == scope::outage)
    return !facts.has_leader && (lists("quorum superseded", cause.check) ||
                                 !facts.connection_failure.empty());
  if (covers(cause.hosts, effect.hosts))
    return true;
  return within != scope::hosts && !effect.hosts.empty() &&
         std::ranges::any_of(facts.agents, [&](const agent_facts& agent) {
           return (within == scope::hosts_or_leader ? agent.is_leader
                                                    : agent.is_server) &&
                  std::ranges::binary_search(cause.hosts, agent.name);
         });
}

void absorb(finding& cause, const finding& effect, remainder retains) {
  auto append = [](std::string& text, const std::string& more) {
    text += (text.ends_with('.') ? " " : ". ") + more;
  };
  cause.level = std::min(cause.level, effect.level);
  if (retains != remainder::nothing)
    append(cause.what, effect.what);
  if (retains == remainder::text_and_advice)
    append(cause.advice, effect.advice);
}

// Scripts take the address of a silent server from this text. The cause has its
// name.
finding with_server_address(finding effect, const cluster_facts& facts) {
  if (effect.check != "servers")
    return effect;
  for (const auto& member : facts.members)
    if (const auto subject = "Server " + member.name + " ";
        member.is_server && effect.what.starts_with(subject))
      effect.what.replace(0, subject.size(),
                          "Server " + member.server_address + " ");
  return effect;
}

} // namespace
} // namespace consequence_rules

void merge_consequences(const cluster_facts& facts,
                        std::vector<finding>& findings) {
  using namespace consequence_rules;
  for (auto& found : findings) {
    std::ranges::sort(found.hosts);
    std::ranges::sort(found.services);
  }
  for (const auto& by : rules)
    for (auto effect = findings.begin(); effect != findings.end();) {
      auto cause = findings.end();
      if (lists(by.effects, effect->check))
        cause = std::ranges::find_if(findings, [&](const finding& other) {
          return lists(by.causes, other.check) &&
                 other.what.size() < merged_text_bytes_max &&
                 explains(facts, by.within, other, *effect);
        });
      if (cause == findings.end()) {
        ++effect;
        continue;
      }
      absorb(*cause, *effect, by.retains);
      std::ranges::move(std::exchange(effect->effects, {}),
                        std::back_inserter(cause->effects));
      cause->effects.push_back(with_server_address(std::move(*effect), facts));
      effect = findings.erase(effect);
    }
}

} // namespace praetor::health
