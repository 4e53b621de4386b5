// Compares the present with the last hour of the change history.

#include "protocol/health/external/definition.hpp"
#include "protocol/model/later_json.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/enrollment/table.hpp"
#include "storage/state/review/review.hpp"

namespace praetor::storage {
namespace history_review {
namespace {

using health::severity;
using model::change;
using model::change_kind;

constexpr wall_ns minute = span(std::chrono::minutes(1)).count();
// Bounds the history files that one review reads.
constexpr std::size_t examined_changes_max = 50'000;

// Visits the changes of the last hour, the newest first.
void each_recent(const state& current, const review_context& context,
                 std::vector<change_kind> kinds,
                 const std::function<void(const change&)>& visit) {
  const auto& history = current.journal;
  if (!history.is_kept())
    return;
  const auto start = context.now - 60 * minute;
  std::size_t examined = 0;
  history.each_newest_first(
      std::max(history.begins_after(), history.index_before(start)),
      {.kinds = std::move(kinds), .hides_check_output = true, .peer = ""},
      [&](const change& update) {
        // A leader's wrong clock must not prolong a finding.
        if (update.at >= start && update.at < context.now + minute)
          visit(update);
        return ++examined < examined_changes_max;
      });
}

void review_elections(const state& current, const review_context& context,
                      review_findings& out) {
  constexpr std::size_t elections_min = 4; // as in the packaged alert
  std::vector<wall_ns> ages;
  std::set<std::string> deposed;
  // The servers forget their transfers if all of them are down at once.
  std::size_t unexplained = 0;
  each_recent(current, context, {change_kind::leader}, [&](const change& won) {
    const auto* before = won.old<model::raft_server>();
    const auto* after = won.now<model::raft_server>();
    if (!before || !after || before->in_term == after->in_term ||
        context.transfer_terms.contains(after->in_term))
      return;
    if (context.first_term == 0 || after->in_term <= context.first_term) {
      ++unexplained;
      return;
    }
    ages.push_back(context.now - won.at);
    deposed.insert(before->name.empty() ? before->address : before->name);
  });
  // A single server elects itself at each start.
  if (ages.size() + unexplained < elections_min ||
      current.journal.roster().servers.size() < 2)
    return;
  if (ages.size() < elections_min) {
    out.push_back(
        {severity::note, "elections",
         "The leader changed repeatedly in the last hour. The servers have "
         "restarted, so it is unknown whether that was planned.",
         "For the times, run: praetor changes -kind=leader -since=1h"});
    return;
  }
  const bool is_ongoing =
      ages.front() < 5 * minute && ages[elections_min - 1] < 10 * minute;
  add_listing(
      {.level = is_ongoing ? severity::warning : severity::note,
       .check = "elections",
       .what = "There were " + std::to_string(ages.size()) +
               " unplanned leader elections in the last hour, the latest at " +
               format_time((context.now - ages.front()) / std::nano::den) +
               ". Servers that lost the leadership",
       .advice = "Check them for crashes, pauses, a slow disk or packet loss. "
                 "For the times, run: praetor changes -kind=leader -since=1h",
       .hosts = {deposed.begin(), deposed.end()}},
      deposed, out);
}

struct service_losses {
  std::int64_t balance = 0; // lost minus created, back to the visited change
  std::int64_t unreplaced = 0;
  bool has_failed = false; // otherwise its hosts have left in good health
  bool is_settled = false; // a later deregistration has confirmed the state
  std::string node;        // of the latest loss
};

struct catalog_losses {
  std::map<std::string, service_losses> services; // by folded name
  std::map<std::string, bool> nodes; // whether it had failed when last removed
  /// How often each check, by node and ID, has recently turned critical.
  std::map<std::pair<std::string, std::string>, int> check_failures;
};

// Without a client, only a checker removes an instance from an external node.
bool is_removed_by_checker(const state& current, const change& removal) {
  const auto node = current.catalog.node(removal.any<model::service>().node);
  return node && health::external::is_external(*node) && removal.by &&
         removal.by->address.empty() && removal.by->accessor.empty();
}

// `changes` are those of one command.
void note_losses(const state& current, const std::vector<change>& changes,
                 const review_context& context, catalog_losses& losses) {
  std::set<std::string> removed_nodes;
  std::set<std::string> failed_nodes;
  for (const auto& update : changes) {
    if (update.kind == change_kind::node && !update.after)
      removed_nodes.insert(update.any<model::node>().name);
    if (update.kind != change_kind::check || update.after)
      continue;
    const auto& check = update.any<model::check>();
    if (check.id == alive_check &&
        check.status == model::check_status::critical)
      failed_nodes.insert(check.node);
  }
  for (const auto& node : removed_nodes)
    losses.nodes.emplace(node, failed_nodes.contains(node));
  for (const auto& update : changes) {
    if (update.kind != change_kind::service)
      continue;
    const auto& instance = update.any<model::service>();
    if (instance.name == server_service || instance.kind == "connect-proxy" ||
        !context.may_read(instance))
      continue;
    auto& service = losses.services[model::fold(instance.name)];
    if (update.after) {
      --service.balance;
      continue;
    }
    const bool has_failed =
        failed_nodes.contains(instance.node) ||
        is_removed_by_checker(current, update) ||
        context.expired_instances.contains({instance.node, instance.id});
    const bool is_requested = update.by && !update.by->address.empty();
    service.is_settled |=
        is_requested || (!has_failed && !removed_nodes.contains(instance.node));
    if (service.is_settled || ++service.balance <= service.unreplaced)
      continue;
    service.unreplaced = service.balance;
    // The loss of an ephemeral host is a scale-in, unless no instance remains.
    service.has_failed |=
        has_failed && (!removed_nodes.contains(instance.node) ||
                       !is_ephemeral_node(current, instance.node) ||
                       current.catalog.instances(instance.name).empty());
    if (service.node.empty())
      service.node = instance.node;
  }
}

bool turns_critical(const change& update) {
  return update.kind == change_kind::check &&
         !model::has_confirmed_failure(*update.old<model::check>()) &&
         model::has_confirmed_failure(*update.now<model::check>());
}

catalog_losses find_losses(const state& current,
                           const review_context& context) {
  catalog_losses losses;
  std::vector<change> command;
  each_recent(current, context,
              {change_kind::node, change_kind::service, change_kind::check},
              [&](const change& update) {
                if (!command.empty() && command.back().index != update.index)
                  note_losses(current, std::exchange(command, {}), context,
                              losses);
                if (!update.before || !update.after)
                  command.push_back(update);
                else if (context.now - update.at < 10 * minute &&
                         turns_critical(update))
                  ++losses.check_failures[{update.any<model::check>().node,
                                           update.any<model::check>().id}];
              });
  note_losses(current, command, context, losses);
  return losses;
}

void review_services(const state& current, const review_context& context,
                     const catalog_losses& losses, bool have_failed,
                     review_findings& out) {
  health::finding finding{
      have_failed ? severity::warning : severity::note, "lost-services",
      have_failed
          ? "Services whose instances failed and were removed in the last hour"
          : "Services whose hosts have left in the last hour",
      "Start them again if they are still needed; otherwise this ends after "
      "an hour. For details, run: praetor changes -kind=service -since=1h"};
  std::set<std::string> texts;
  for (const auto& [name, lost] : losses.services) {
    if (lost.unreplaced == 0 || lost.has_failed != have_failed)
      continue;
    const auto left = std::ranges::count_if(
        current.catalog.instances(name),
        [&](const auto& instance) { return context.may_read(*instance); });
    if (left >= lost.unreplaced)
      continue;
    finding.services.push_back(name);
    texts.insert(name + " (" + std::to_string(left) + " of " +
                 std::to_string(left + lost.unreplaced) + " remain, was on " +
                 lost.node + ")");
  }
  add_listing(std::move(finding), texts, out);
}

void review_checks(const state& current, const review_context& context,
                   const catalog_losses& losses, review_findings& out) {
  constexpr int flapping_failures = 4;
  std::set<std::string> texts;
  std::set<std::string> services;
  for (const auto& [key, count] : losses.check_failures) {
    const auto check = current.catalog.check(key.first, key.second);
    if (count < flapping_failures || !check || check->id == alive_check ||
        !context.may_read(model::resource::node, check->node))
      continue;
    const auto& service = check->service_name;
    if (!service.empty() &&
        !context.may_read(model::resource::service, service))
      continue;
    services.insert(model::fold(service));
    texts.insert((service.empty() ? check->id : service) + " on " +
                 check->node);
  }
  add_listing(
      {.level = severity::warning,
       .check = "flapping-checks",
       .what =
           "Health checks have failed at least four times in 10 minutes for",
       .advice = "Repair the cause, or raise the check's timeout or "
                 "failures_before_critical. For the times, run: praetor "
                 "changes -kind=check",
       .services = {services.begin(), services.end()}},
      texts, out);
}

void review_hosts(const state& current, const review_context& context,
                  const catalog_losses& losses, review_findings& out) {
  if (!current.enrollment)
    return;
  std::set<std::string> lost;
  std::set<std::string> absent;
  for (const auto& host : current.enrollment->hosts.values("")) {
    if (host->datacenter != context.datacenter ||
        host->forget_after != span{} || current.catalog.node(host->node) ||
        !context.may_read(model::resource::node, host->node))
      continue;
    const auto removal = losses.nodes.find(host->node);
    if (removal != losses.nodes.end())
      (removal->second ? lost : absent).insert(host->node);
    else if (context.now - host->enrolled_at > minute) // else it is joining
      absent.insert(host->node);
  }
  auto add = [&](severity level, const std::string& what, const auto& hosts) {
    add_listing({.level = level,
                 .check = "enrolled-hosts",
                 .what = what + ", and still have valid credentials",
                 .advice = "Start them. If one is permanently gone, run: "
                           "praetor cluster revoke -keep-join-token NODE",
                 .hosts = {hosts.begin(), hosts.end()}},
                hosts, out);
  };
  add(severity::warning, "Enrolled hosts that failed and were removed", lost);
  add(severity::note, "Enrolled hosts that are not in the cluster", absent);
}

} // namespace
} // namespace history_review

void review_history(const state& current, const review_context& context,
                    review_findings& out) {
  using namespace history_review;
  review_elections(current, context, out);
  const auto losses = find_losses(current, context);
  for (const bool have_failed : {true, false})
    review_services(current, context, losses, have_failed, out);
  review_checks(current, context, losses, out);
  review_hosts(current, context, losses, out);
  review_join_tokens(current, context, out);
}

} // namespace praetor::storage
