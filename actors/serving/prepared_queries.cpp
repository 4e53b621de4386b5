#include "actors/serving/prepared_queries.hpp"

#include "protocol/model/acl/check_secrets.hpp"
#include "storage/state/prepared/query_run.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

bool is_peer_target(const model::query_target& target) {
  return !target.peer.empty();
}

// `found` is the result of the local catalog and of all peer targets.
void merge_failover(model::query_found& found, const failover_answer& remote) {
  if (!remote.entries.empty()) {
    auto& targets = found.query.wanted.failover.targets;
    auto winner =
        std::ranges::find(targets, model::query_target{"", remote.datacenter});
    found.failovers = static_cast<int>(
        std::count_if(targets.begin(), winner, is_peer_target));
    found.entries = remote.entries;
    // The other datacenter may have applied the query's token.
    for (auto& entry : found.entries)
      for (auto& check : entry.checks)
        check = without_credentials(check);
    found.peer.clear();
  }
  found.failovers += remote.failovers;
  if (!remote.datacenter.empty())
    found.datacenter = remote.datacenter;
}

// A query's own token lets the caller discover instances, but no more.
void hide_from_caller(const query_asker& by, model::query_found& found) {
  static const model::authorizer nobody({}, false);
  auto caller = by.rights_of(by.token);
  if (caller && !*caller)
    return;
  const model::read_query service{.name = found.query.wanted.service};
  for (auto& entry : found.entries)
    hide_credentials(caller ? **caller : nobody, service, entry);
}

} // namespace

result<model::query_found> execute(const query_asker& by,
                                   model::prepared_query query,
                                   const model::query_run& asked) {
  model::rights who;
  if (by.rights_of) {
    if (query.token.empty())
      query.token = by.token;
    auto found = by.rights_of(query.token);
    if (!found)
      return found.failure();
    who = *std::move(found);
  }
  auto found = storage::run_definition(by.now, std::move(query), asked,
                                       by.chance, who.get());
  if (by.rights_of)
    hide_from_caller(by, found);
  return found;
}

void fail_over(caf::scheduled_actor* self, const datacenters_actor& to,
               model::query_found found, const model::query_run& asked,
               std::function<void(const model::query_found&)> done,
               on_failure failed) {
  failover_question question{found.query, asked.connect, asked.limit};
  // Another datacenter has its own peers, perhaps with the same names.
  question.query.wanted.peer.clear();
  std::erase_if(question.query.wanted.failover.targets, is_peer_target);
  auto so_far = std::make_shared<model::query_found>(std::move(found));
  request(self, to, at::execute::value, std::move(question))
      .then(
          [so_far, done = std::move(done)](const failover_answer& given) {
            merge_failover(*so_far, given);
            done(*so_far);
          },
          std::move(failed));
}

} // namespace praetor::actors
