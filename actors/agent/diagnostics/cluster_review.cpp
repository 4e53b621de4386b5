#include "actors/agent/diagnostics/cluster_review.hpp"

#include "protocol/doctor/empty_lookups.hpp"
#include "storage/state/catalog/catalog_summary.hpp"
#include "storage/state/review/review.hpp"

namespace praetor::actors {

bool may_examine(const model::rights& rights, const std::string& node) {
  return !rights ||
         (rights->allows(model::resource::agent, node, model::access::read) &&
          rights->allows(model::resource::node, node, model::access::read));
}

void redact(health::agent_problem& problem, const model::rights& rights) {
  if (!rights)
    return;
  if (!rights->allows(model::resource::operators, model::access::read) ||
      !rights->allows_reading_all(model::resource::node))
    problem.detail.clear();
  if (!storage::reads_whole_catalog(rights.get()) ||
      (names_keys(problem) &&
       !rights->allows_reading_all(model::resource::key)))
    problem.subject.clear();
}

cluster_review prepare_review(const agent_context& context,
                              const health_monitor& monitor,
                              const model::rights& rights) {
  const auto& raft = context.published->raft;
  storage::review_context review{
      .reader = rights.get(),
      .datacenter = context.config().datacenter,
      .now = static_cast<wall_ns>(context.wall_ms() * 1'000'000),
      .has_acls = context.access != nullptr,
      .transfer_terms = monitor.observer().transfer_terms(),
      .first_term = monitor.observer().first_term()};
  // The state of a starting server lacks records that it would report as lost.
  // An idle follower never learns that it has caught up.
  auto state = context.published->state.newest().shared();
  if (!raft.has_caught_up() &&
      (!raft.had_leader() || state->applied < raft.recovered_index()))
    state = nullptr;
  return [review, state, rights, leadership = raft.current_leadership(),
          fleet = monitor.fleet().observed(context.time->now())]() mutable {
    for (const auto& [node, report] : fleet)
      for (const auto& id : report.seen->expired_instances)
        review.expired_instances.emplace(node, id);
    std::erase_if(fleet, [&](const auto& member) {
      return !may_examine(rights, member.first);
    });
    std::set<std::string> servers;
    for (const auto& [id, server] : leadership->servers)
      servers.insert(server.name);
    auto findings = health::judge_links(fleet, servers);
    if (state) {
      storage::review_history(*state, review, findings);
      storage::review_registrations(*state, review, findings);
      storage::review_access(*state, review, findings);
    }
    return findings;
  };
}

} // namespace praetor::actors
