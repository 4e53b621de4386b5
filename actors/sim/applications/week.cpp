#include "actors/sim/applications/week.hpp"

#include "actors/sim/applications/administrator.hpp"
#include "actors/sim/applications/host_faults.hpp"
#include "actors/sim/applications/lock_holder.hpp"
#include "actors/sim/applications/readers.hpp"
#include "actors/sim/applications/teams.hpp"
#include "actors/sim/applications/visitor.hpp"
#include "actors/sim/applications/writer.hpp"

namespace praetor::actors::sim {
namespace apps {
namespace {

constexpr span sample_interval = 250ms;

// Members reconnect within 30 s, a cached denial lasts as long, anti-entropy
// runs each minute, and the rarest caller pauses for 25 s.
constexpr span convergence_time_max = 3min;
// A floor halves its failures each minute, from the third one.
constexpr span decay_time_max = 7min;

template <class Item>
void append(std::vector<Item>& all, std::vector<Item> more) {
  std::ranges::move(more, std::back_inserter(all));
}

} // namespace
} // namespace apps

struct week::parts {
  apps::site where;
  apps::judge checks{where};
  apps::teams services{where};
  apps::administrator admin{where};
  apps::readers callers{where, checks};
  std::deque<apps::lock_holder> holders = {};
  apps::visitor guest{where};
  apps::writer author{where};

  void on_entry();
  void sample();
  std::vector<apps::finding> compare() const;
  void converge(span stable_time);
};

void week::parts::on_entry() {
  auto& past = where.past;
  const auto restores = past.restores;
  const auto settings = past.settings.size();
  const bool has_changed =
      past.record(where.now(), where.cluster.checks().reference());
  if (past.restores == restores && past.settings.size() > settings)
    if (auto wrong = where.orders.check_change(past.settings[settings - 1],
                                               past.settings.latest()))
      where.note("no invention", *wrong);
  if (past.restores != restores) {
    for (auto& [key, running] : where.model.processes)
      running.has_restored_tag = true;
  } else if (has_changed) {
    if (auto wrong = where.model.check_change(past.data[past.data.size() - 2],
                                              past.data.latest()))
      where.note("no invention", *wrong);
  }
}

void week::parts::sample() {
  callers.count(apps::sample_interval);
  where.cluster.time.after(apps::sample_interval, [this] { sample(); });
}

// Callers are compared with the catalog, and the catalog with the model.
std::vector<apps::finding> week::parts::compare() const {
  std::vector<apps::finding> findings;
  if (!where.cluster.leader() || !admin.is_idle())
    findings.push_back({"the servers do not serve the operator", ""});
  apps::append(findings, services.compare());
  apps::append(findings, where.model.compare(where.past.data.latest(),
                                             where.past.rights.latest()));
  apps::append(findings, callers.compare());
  for (const auto& holder : holders)
    if (auto wrong = holder.compare())
      findings.push_back(*wrong);
  return findings;
}

void week::parts::converge(span stable_time) {
  using namespace apps;
  const auto began = where.now();
  auto last_wrong = began;
  span extension{};
  while (where.now() - last_wrong < stable_time && where.cluster.run_for(1s)) {
    if (!where.has_room())
      admin.repair();
    const auto findings = compare();
    const auto elapsed = where.now() - began;
    // A watcher whose index is from lost servers waits for its timeout.
    const auto limit =
        convergence_time_max + (where.past.lost_index > 0 ? long_wait : 0s);
    for (const auto& wrong : findings) {
      last_wrong = where.now();
      if (wrong.awaits_decay && elapsed < decay_time_max) {
        // Callers then have their usual time to follow the last release.
        extension = elapsed;
      } else if (elapsed > limit + extension) {
        where.note("convergence", wrong);
      }
    }
  }
}

void week::configure(world_options& options) {
  using namespace apps;
  options.adjust = [seed = options.seed](node_options& node) {
    prng rng((seed << 8U) + node.number);
    auto& config = node.config;
    config.acl.enabled = true;
    config.acl.default_policy = "deny";
    config.acl.dns_token = secret_of(account::resolver);
    config.acl.agent_token = secret_of(account::agent, node.number);
    if (config.server)
      config.acl.agent_token = config.acl.master_token =
          secret_of(account::root);
    config.locality_region = "region";
    config.locality_zone = std::to_string(zone_of_host(node.number));
    config.limits.storage_quota_bytes = quota_bytes;
    // Damage to a disk is bounded by a minority of all servers.
    config.autopilot.cleanup_dead_servers = false;
    if (const auto choice = rng.below(8); choice < 3)
      config.dns.use_cache = choice > 0;
    config.outage.serve_default_reads = rng.below(2) == 0;
    config.outage.save_key_values = rng.below(2) == 0;
    config.outage.reject_other_cluster = rng.below(4) == 0;
  };
}

week::week(world& cluster, std::uint64_t seed)
    : parts_(new parts{{cluster, prng(seed)}}) {
  for (auto host = cluster.size(); host < cluster.stations(); ++host)
    parts_->where.model.hosts[host] = {};
  cluster.member_rules().gossip = gossip::lan_settings();
  cluster.member_rules().on_stop = [this](std::size_t node) {
    ++parts_->where.crashes[node];
  };
  cluster.checks().on_entry = [this] { parts_->on_entry(); };
}

week::~week() {
  auto& cluster = parts_->where.cluster;
  cluster.member_rules().on_stop = [](std::size_t) {};
  cluster.checks().on_entry = nullptr;
  cluster.member_rules().equip = [](std::size_t, agent_context&) {};
}

void week::start() {
  using namespace apps;
  auto& [where, checks, services, admin, callers, holders, guest, author] =
      *parts_;
  auto& cluster = where.cluster;
  // An agent would cache that its token does not exist yet.
  for (const auto& [host, condition] : where.model.hosts)
    cluster.crash_agent(host, {});
  if (!cluster.run_for(2s) || !admin.create_acls())
    cluster.checks().violate("failed to create the ACL records");
  if (where.rng.below(4) == 0)
    guest.start();
  cluster.heal();
  services.start();
  for (const auto& [host, condition] : where.model.hosts)
    holders.emplace_back(where, checks, host).begin_round();
  parts_->converge(1s);
  callers.start();
  author.start();
  parts_->converge(1s);
  if (!admin.save_backup())
    cluster.checks().violate("failed to save a snapshot");
  parts_->sample();
}

std::vector<storm_event> week::events() {
  auto events = parts_->services.events();
  apps::append(events, parts_->admin.events());
  apps::append(events, apps::host_faults(parts_->where));
  // Each host writes in between, and so learns of the new permissions.
  auto action = [&](std::string_view name) {
    return std::ranges::find(events, name, &storm_event::name)->happen;
  };
  events.push_back(
      {"edit_before_outage",
       [&where = parts_->where, edit = action("edit_policy"),
        outage = action("outage")](prng& rng) {
         edit(rng);
         where.cluster.time.after(
             std::chrono::seconds(4),
             [outage, later = prng(rng.next())]() mutable { outage(later); });
       },
       true});
  return events;
}

void week::check_convergence() {
  using namespace apps;
  auto& where = parts_->where;
  where.cluster.heal();
  where.cluster.net().rules.clear();
  // Some runs also show that anti-entropy leaves a right state as it is.
  parts_->converge(where.rng.below(4) == 0 ? 65s : 10s);
  parts_->admin.repair(); // the servers' final checks write keys
  where.cluster.run_for(3s);
}

const caller_report& week::report() const {
  return parts_->where.report;
}

} // namespace praetor::actors::sim
