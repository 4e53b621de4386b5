#include "protocol/doctor/links.hpp"

#include "protocol/base/public_text.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace praetor::health {
namespace link_rules {
namespace {

// Random loss rarely hits only the padded reports this often.
constexpr int strikes_min = 3;
// As for requests, a fault must outlast a restart, and must not be over.
constexpr span period_length = std::chrono::seconds(5);
constexpr std::size_t lasting_periods = 4;
constexpr std::uint64_t quiet_seconds = 15;

struct rule {
  link_fault fault;
  /// A host sends and receives about 120 probes in a minute, at any pool size.
  std::size_t samples_min;
  const char* symptom;
  const char* advice;
};

// Loss is first, because it also causes the other two symptoms.
constexpr std::array<rule, 3> rules = {{
    {link_fault::lost, 8, "Packets are lost",
     "Check the network interface, the firewall and advertise_addr there, and "
     "whether the host stalls."},
    {link_fault::size, 1, "Large packets are dropped",
     "Compare the MTU of the interfaces and tunnels there, and allow ICMP "
     "\"fragmentation needed\" and \"packet too big\"."},
    {link_fault::slow, 20, "Round trips take more than 100 ms",
     "Check the network and the CPU load there."},
}};

struct edge {
  const std::string* peer;
  instant at;
  bool is_recent;
};
using host_edges = std::pair<std::string, std::vector<edge>>;

// The host with the most samples is first.
std::vector<host_edges> edges_by_host(const fleet_observations& fleet,
                                      link_fault fault) {
  std::map<std::string, std::vector<edge>> edges;
  for (const auto& [node, report] : fleet)
    for (const auto& sample : report.seen->links) {
      if (sample.fault != fault || !fleet.contains(sample.peer))
        continue;
      const auto at = report.at - std::chrono::seconds(sample.age_seconds);
      const bool is_recent = sample.age_seconds <= quiet_seconds;
      edges[node].push_back({&sample.peer, at, is_recent});
      edges[sample.peer].push_back({&node, at, is_recent});
    }
  std::vector<host_edges> sorted(edges.begin(), edges.end());
  std::ranges::stable_sort(sorted, std::greater(),
                           [](const auto& host) { return host.second.size(); });
  return sorted;
}

bool is_lasting(const rule& by, const std::vector<edge>& edges) {
  std::set<std::int64_t> periods;
  for (const auto& sample : edges)
    periods.insert(sample.at.time_since_epoch() / period_length);
  return edges.size() >= by.samples_min &&
         std::ranges::any_of(edges, &edge::is_recent) &&
         (by.fault == link_fault::size || periods.size() >= lasting_periods);
}

// The other end, if nine tenths of the samples are of one link.
std::string sole_peer(const std::vector<edge>& edges) {
  std::map<std::string_view, std::size_t> counts;
  for (const auto& sample : edges)
    if (++counts[*sample.peer] * 10 >= edges.size() * 9)
      return *sample.peer;
  return {};
}

} // namespace
} // namespace link_rules

std::vector<finding> judge_links(const fleet_observations& fleet,
                                 const std::set<std::string>& servers) {
  using namespace link_rules;
  std::vector<finding> findings;
  std::set<std::string> blamed;
  for (const auto& by : rules) {
    finding found{severity::note, "links", by.symptom, by.advice};
    std::vector<std::string> places;
    for (auto& [host, edges] : edges_by_host(fleet, by.fault)) {
      std::erase_if(edges, [&](const edge& sample) {
        return blamed.contains(*sample.peer);
      });
      if (blamed.contains(host) || !is_lasting(by, edges))
        continue;
      blamed.insert(host);
      found.hosts.push_back(host);
      const auto peer = sole_peer(edges);
      const bool continues_list = peer.empty() && !places.empty() &&
                                  !places.back().starts_with("between ");
      const auto* prefix = peer.empty() ? "to and from " : "between ";
      places.push_back(continues_list ? host : prefix + host);
      if (!peer.empty()) {
        places.back() += " and " + peer;
        found.hosts.push_back(peer);
      }
      // A client agent may be far away on purpose.
      if (by.fault != link_fault::slow ||
          (servers.contains(host) && (peer.empty() || servers.contains(peer))))
        found.level = severity::warning;
    }
    found.what += " " + printable(listed(places)) + ".";
    if (!places.empty())
      findings.push_back(std::move(found));
  }
  return findings;
}

report_size packet_size_test::next(const std::string& server, instant now,
                                   span interval) {
  auto& current = paths_[server];
  const bool has_turn = std::ranges::none_of(paths_, [&](const auto& other) {
    return other.second.next == report_size::natural &&
           other.second.last_padded < current.last_padded;
  });
  current.sent = current.next;
  if (current.sent == report_size::natural && has_turn &&
      now >= next_padding_) {
    current.sent = report_size::padded;
    next_padding_ = now + interval * 3 / 4; // reports may be early
  }
  if (current.sent == report_size::padded)
    current.last_padded = now;
  return current.sent;
}

std::vector<std::string>
packet_size_test::on_response(const std::string& server, bool has_arrived) {
  using link_rules::strikes_min;
  auto found = paths_.find(server);
  if (found == paths_.end())
    return {};
  auto& current = found->second;
  if (!has_arrived) {
    current.next = report_size::small;
    if (current.sent == report_size::small)
      current.strikes = -1; // its return will say nothing about the size
    return {};
  }
  if (current.sent != report_size::small) {
    if (current.sent == report_size::padded)
      current.next = report_size::natural;
    if (std::exchange(current.strikes, 0) < strikes_min)
      return {};
    return {server}; // withdraws the finding
  }
  current.next = report_size::padded;
  if (current.strikes >= strikes_min)
    return {};
  std::vector<std::string> due{server};
  // The paths to the other servers show which end is at fault.
  if (++current.strikes == 1)
    for (auto& [name, other] : paths_)
      if (other.next == report_size::natural) {
        other.next = report_size::padded;
        due.push_back(name);
      }
  return due;
}

std::vector<std::string> packet_size_test::blocked() const {
  std::vector<std::string> names;
  for (const auto& [name, state] : paths_)
    if (state.strikes >= link_rules::strikes_min)
      names.push_back(name);
  return names;
}

} // namespace praetor::health
