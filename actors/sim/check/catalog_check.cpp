#include "actors/sim/check/catalog_check.hpp"

#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;
using gossip::member_status;

// An agent compares its services with the catalogue each minute, the leader
// does so with its members, and one may have to wait for the other.
constexpr span settling_max = 150s;

// The time between two checks.
constexpr span look_interval = 100ms;

/// The expected status of each node.
using roll = std::vector<member_status>;

// Each of these returns the first fault, or an empty text.

std::string fault_of_view(world& one, const roll& all, std::size_t viewer) {
  auto* own = one.member_at(viewer);
  auto who = one.name_of(viewer);
  if (!own)
    return who + " is down";
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto* seen = own->core().find(one.name_of(i));
    if (!seen || seen->status != all[i])
      return who + " sees " + one.name_of(i) + " as " +
             (seen ? gossip::to_text(seen->status) : "unknown") +
             ", expected " + gossip::to_text(all[i]);
  }
  return {};
}

std::string fault_of_services(const storage::catalog_table& in,
                              const std::string& node, bool is_server,
                              const std::map<std::string, tenancy>& wanted) {
  for (auto& [id, one] : wanted) {
    auto found = in.service(node, id);
    if (!found)
      return "service " + id + " on node " + node + " is missing";
    if (found->port != one.port)
      return "service " + id + " on node " + node + " has port " +
             std::to_string(found->port) + ", expected " +
             std::to_string(one.port);
  }
  for (auto& found : in.services_of_node(node))
    if (!wanted.contains(found->id) &&
        !(is_server && found->id == storage::server_service))
      return "unexpected service " + found->id + " on node " + node;
  return {};
}

std::string fault_of_checks(const storage::catalog_table& in,
                            const std::string& node, const std::string& health,
                            const std::map<std::string, tenancy>& wanted) {
  std::map<std::string, std::string> statuses{{storage::alive_check, health}};
  for (auto& [id, one] : wanted)
    if (!one.check.empty())
      statuses[one.check] = one.status;
  for (auto& [id, status] : statuses) {
    auto found = in.check(node, id);
    if (!found || found->status != status)
      return "check " + id + " on node " + node + " is " +
             (found ? found->status : "missing") + ", expected " + status;
  }
  for (auto& found : in.checks_of_node(node))
    if (!statuses.contains(found->id))
      return "unexpected check " + found->id + " on node " + node;
  return {};
}

std::string fault_of_catalogue(world& one, const workload& programs,
                               const roll& all,
                               const storage::catalog_table& in) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto& node = one.name_of(i);
    bool has_left = all[i] == member_status::left;
    if (has_left == (in.node(node) != nullptr))
      return "the catalog " +
             std::string(has_left ? "still lists node "
                                  : "does not list node ") +
             node;
    if (has_left)
      continue;
    auto health = all[i] == member_status::alive
                      ? model::check_status::passing
                      : model::check_status::critical;
    auto fault = fault_of_services(in, node, i < one.size(), programs.of(i));
    if (fault.empty())
      fault = fault_of_checks(in, node, health, programs.of(i));
    if (!fault.empty())
      return fault;
  }
  return {};
}

std::string find_fault(world& one, const workload& programs, const roll& all) {
  std::string fault;
  for (std::size_t i = 0; i < all.size() && fault.empty(); ++i)
    if (all[i] == member_status::alive)
      fault = fault_of_view(one, all, i);
  for (std::size_t i = 0; i < one.size() && fault.empty(); ++i) {
    auto state = one.at(i).newest();
    fault = state ? fault_of_catalogue(one, programs, all, state->catalog)
                  : one.name_of(i) + " is down";
    if (!fault.empty())
      fault += ", according to " + one.name_of(i);
  }
  return fault;
}

bool settles(world& one, const workload& programs, const roll& all) {
  std::string fault;
  auto end = one.time.now() + settling_max;
  while (!(fault = find_fault(one, programs, all)).empty()) {
    if (one.time.now() < end) {
      if (one.run_for(look_interval))
        continue;
      return false;
    }
    one.checks().violate(fault + ", " +
                         std::to_string(settling_max.count() / 1'000'000'000) +
                         " s after the last change");
    return false;
  }
  return true;
}

} // namespace

void check_members(world& one, const workload& programs, prng chance) {
  roll all(one.stations(), member_status::alive);
  if (!settles(one, programs, all) || one.stations() == one.size())
    return;
  auto who = one.size() + chance.below(one.stations() - one.size());
  if (chance.below(2) == 0) {
    one.crash_agent(who, {});
    all[who] = member_status::failed;
  } else {
    all[who] = member_status::left;
    one.member_at(who)->leave([&one, who] {
      // The process ends after the current event, which is one of its own.
      one.time.after(span{}, [&one, who] { one.crash_agent(who, {}); });
    });
  }
  (void)settles(one, programs, all);
}

} // namespace praetor::actors::sim
