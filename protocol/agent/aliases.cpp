// Checks that repeat those of a service or of a node. Those of this agent are
// at hand; another node is looked at again and again.

#include "protocol/agent/core.hpp"
#include "protocol/health/alias.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <list>

namespace praetor::agent {
namespace {

using model::fold;

/// The other node that the alias names, in lower case; empty: it is ours.
std::string other_node(const model::local_state& local,
                       const model::check_definition& definition) {
  auto named = fold(definition.alias_node);
  return named == fold(local.node) ? std::string() : named;
}

/// The service of this agent whose checks that one repeats; empty: none.
std::string repeated_service(const model::local_state& local,
                             const model::local_check& one) {
  if (one.definition.kind() != "alias" || one.is_tag_check())
    return {};
  auto definition = one.definition.open();
  return other_node(local, definition).empty() ? definition.alias_service
                                               : std::string();
}

/// The service, and those that its checks repeat, by way of other aliases too.
std::set<std::string> reached_from(const model::local_state& local,
                                   const std::string& service) {
  std::set<std::string> reached;
  std::vector<std::string> left{service};
  while (!left.empty()) {
    auto next = std::move(left.back());
    left.pop_back();
    if (next.empty() || !reached.insert(next).second)
      continue;
    for (auto* one : local.checks_of(next))
      left.push_back(repeated_service(local, *one));
  }
  return reached;
}

/// Aliases that repeat this one do not count. They would keep each other
/// critical for ever, with outputs that grow each time. The checks behind them
/// count instead, as if they were the service's own.
health::change look_here(const model::local_state& local,
                         const model::check_definition& definition) {
  auto& service = definition.alias_service;
  auto counted = reached_from(local, service);
  std::erase_if(counted, [&](auto& one) {
    return one != service &&
           !reached_from(local, one).contains(definition.service_id);
  });
  health::alias_target target{definition.alias_node, {}, {}};
  if (local.services.contains(service))
    target.services.push_back(service);
  std::list<model::check> behind;
  for (auto* each : local.checks_around(counted)) {
    auto& one = *each;
    auto& owner = one.record.service_id;
    if (one.record.id == definition.id ||
        counted.contains(repeated_service(local, one)))
      continue;
    if (owner.empty() || owner == service) {
      target.checks.push_back(&one.record);
      continue;
    }
    behind.push_back(one.record);
    behind.back().service_id = service;
    target.checks.push_back(&behind.back());
  }
  return health::alias_status(service, target);
}

health::change look_there(const sight& last,
                          const model::check_definition& definition) {
  if (!last.found)
    return health::alias_without_node(definition.alias_node);
  health::alias_target target{definition.alias_node, last.found->services, {}};
  for (auto& one : last.found->checks)
    target.checks.push_back(&one);
  return health::alias_status(definition.alias_service, target);
}

} // namespace

void core::follow_aliases() {
  std::set<std::string> wanted;
  for (auto& id : local_.aliases_with_node) {
    auto definition = local_.checks.at(id).definition.open();
    if (auto node = other_node(local_, definition); !node.empty())
      wanted.insert(node);
  }
  std::erase_if(sources_, [&](auto& each) {
    bool is_over = !wanted.contains(each.first);
    if (is_over)
      out_.unlook.push_back(each.second.ticket);
    return is_over;
  });
  for (auto& node : wanted)
    if (!sources_.contains(node)) {
      query_watch watch("alias-check",
                        {.interval = alias_pause, .retry = alias_pause},
                        settings_.alias_reporter);
      sources_.emplace(node, alias_source{std::move(watch)});
      look_at(node);
    }
  repeat_aliases();
}

// In rounds by the order of their ids. One alias may repeat another; none
// repeats itself, so this ends.
void core::repeat_aliases() {
  auto& stale = local_.stale_aliases;
  for (auto rounds = local_.aliases.size(); rounds > 0 && !stale.empty();
       --rounds)
    for (auto next = stale.begin(); next != stale.end();) {
      auto id = std::move(stale.extract(next).value());
      auto seen = status_of_alias(id);
      if (seen)
        end_resumption(id, local_.checks.at(id).record.service_id);
      if (seen &&
          local_.set_status(id, seen->status, seen->output,
                            seen->is_unconfirmed) &&
          !new_aliases_.contains(id))
        tell(task_kind::check, id);
      next = stale.upper_bound(id);
    }
}

// Nothing until the other node has been seen.
std::optional<health::change>
core::status_of_alias(const std::string& id) const {
  auto definition = local_.checks.at(id).definition.open();
  auto node = other_node(local_, definition);
  if (node.empty())
    return look_here(local_, definition);
  auto source = sources_.find(node);
  if (source == sources_.end() || !source->second.last)
    return std::nullopt;
  return look_there(*source->second.last, definition);
}

void core::check_aliases() const {
  for (auto& id : local_.aliases)
    if (auto seen = status_of_alias(id); !local_.stale_aliases.contains(id))
      PRAETOR_ASSERT(!seen ||
                     seen->status == local_.checks.at(id).own_status());
}

// The node is read on behalf of an alias that names it.
std::string core::token_for_node(const std::string& node) const {
  for (auto& id : local_.aliases_with_node)
    if (fold(local_.checks.at(id).definition.open().alias_node) == node)
      return token_of_check(id);
  return tokens_.user;
}

void core::look_at(const std::string& node) {
  auto& source = sources_.at(node);
  // Servers know the question by its ticket, among those of all agents.
  source.ticket = chance_.next();
  out_.looks.push_back(
      {source.ticket, node, source.watch.index(), token_for_node(node)});
}

void core::on_seen(std::uint64_t ticket, result<sight> what) {
  auto source = std::find_if(sources_.begin(), sources_.end(), [&](auto& each) {
    return each.second.ticket == ticket;
  });
  if (source == sources_.end())
    return;
  source->second.ticket = chance_.next();
  auto& watch = source->second.watch;
  auto delay =
      what ? watch.on_success(what->index)
           : watch.on_failure(
                 named("failed to read node " + source->first, what.failure()));
  out_.pauses.push_back({source->second.ticket, delay});
  // Whoever cannot be asked says nothing about the node.
  if (!what)
    return;
  source->second.last = *std::move(what);
  local_.stale_aliases.insert(local_.aliases_with_node.begin(),
                              local_.aliases_with_node.end());
  repeat_aliases();
}

bool core::on_pause_end(std::uint64_t ticket) {
  auto source = std::find_if(sources_.begin(), sources_.end(), [&](auto& each) {
    return each.second.ticket == ticket;
  });
  if (source == sources_.end())
    return end_sync_pause(ticket);
  look_at(source->first);
  return true;
}

} // namespace praetor::agent
