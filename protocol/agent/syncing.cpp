// Anti-entropy: what the catalogue must learn, in which order, and on behalf of
// which token.

#include "protocol/agent/core.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/stagger.hpp"
#include "protocol/model/local_tags.hpp"

#include <algorithm>
#include <ranges>

namespace praetor::agent {

void core::tell(task_kind what, const std::string& id, waiter whose,
                const std::string& token) {
  hold(whose);
  task one{what, id, token, {}, client_};
  if (whose != 0)
    one.waiters.push_back(whose);
  due_.push_back(std::move(one));
}

// -- comparisons --------------------------------------------------------------

void core::compare() {
  if (has_leader_)
    out_.compares = true;
  else
    has_unsent_changes_ = true;
}

void core::on_leader(bool has_leader) {
  has_leader_ = has_leader;
  if (!has_leader)
    return;
  needs_new_phase_ = true;
  // All agents learn of the servers' return at about the same time.
  if (cluster_size_ > small_cluster_members && has_compared_) {
    const auto members = static_cast<span::rep>(cluster_size_);
    out_.next_comparison =
        has_unsent_changes_ || !failed_.empty()
            ? random_between(chance_, {}, urgent_sync_spacing * members)
            : sync_again + random_between(chance_, {}, sync_spacing * members);
    return;
  }
  compare();
  out_.next_comparison = sync_again;
}

void core::on_comparison_due() {
  out_.compares |= has_leader_;
  uses_tag_interval_ = std::ranges::any_of(local_.services, [](auto& entry) {
    return !entry.second.check_tags.empty();
  });
  auto period = scaled_period(
      uses_tag_interval_ ? tag_sync_interval : sync_interval, cluster_size_);
  out_.next_comparison = std::exchange(needs_new_phase_, false)
                             ? random_between(chance_, sync_again, period)
                             : jittered(chance_, period);
}

// Whether the catalogue is about to get the service as it is here.
bool core::is_on_its_way(const std::string& service) const {
  return std::any_of(due_.begin(), due_.end(),
                     [&](auto& one) {
                       return one.what == task_kind::service &&
                              one.id == service;
                     }) ||
         lock_holder(lock_kind::service, service) != 0;
}

void core::on_catalog(const repairs& wrong, instant now) {
  has_unsent_changes_ = false;
  has_compared_ = true;
  comparison_ticket_ = 0;
  if (!wrong.node)
    comparison_failures_ = 0;
  moved_services_ = {wrong.moved_services.begin(), wrong.moved_services.end()};
  failed_node_checks_.insert(wrong.failing_node_checks.begin(),
                             wrong.failing_node_checks.end());
  const auto outdated = adopt_tags(wrong, now);
  // Also if its command is still under way: the answer may be lost.
  if (!wrong.node)
    node_ = progress::done;
  else
    send_node();
  new_aliases_.clear();
  for (auto& id : wrong.services)
    if (!outdated.contains(id))
      tell(task_kind::service, id);
  // The comparison misses what a lagging server or the token does not show.
  for (auto& [key, failed] : failed_)
    resend(failed);
  tell_again(wrong.checks, wrong.services);
  std::vector<std::string> first_outputs;
  std::ranges::copy_if(wrong.outputs, std::back_inserter(first_outputs),
                       [&](auto& id) { return first_results_.contains(id); });
  first_results_.clear();
  const bool are_outputs_due = now - outputs_told_ >= settings_.update_interval;
  if (are_outputs_due)
    outputs_told_ = now;
  tell_again(are_outputs_due ? wrong.outputs : first_outputs, wrong.services);
  for (auto& id : wrong.unknown_services)
    tell(task_kind::service_removal, id, 0, tokens_.user);
  // A renamed check stays until its successor has had the time to arrive.
  const auto moved_before = std::exchange(moved_checks_, {});
  for (const auto& id : wrong.moved_checks)
    moved_checks_[id] = false;
  if (moved_before.empty() && !moved_checks_.empty())
    return verify_later();
  for (auto& id : wrong.unknown_checks)
    tell(task_kind::check_removal, id, 0, tokens_.user);
}

// Those of the services are registered with them.
void core::tell_again(const std::vector<std::string>& checks,
                      const std::vector<std::string>& services) {
  std::set<std::string> registered(services.begin(), services.end());
  for (auto& id : checks)
    if (!registered.contains(local_.checks.at(id).record.service_id))
      tell(task_kind::check, id);
}

// -- commands -----------------------------------------------------------------

model::catalog_register core::for_own_node() const {
  model::catalog_register command;
  command.node = settings_.node;
  return command;
}

std::uint64_t core::propose(proposal what, sent_command sent) {
  what.number = next_number_++;
  if (!sent.tasks.empty()) {
    auto failed = failed_.find({sent.tasks[0].what, sent.tasks[0].id});
    what.is_retry = failed != failed_.end() && failed->second.failures > 0;
  }
  sent_.emplace(what.number, std::move(sent));
  out_.proposals.push_back(std::move(what));
  return out_.proposals.back().number;
}

void core::send_node() {
  if (node_ == progress::under_way)
    return;
  node_ = progress::under_way;
  node_command_ = propose({0, for_own_node(), tokens_.own, node_sync_text}, {});
}

void core::send_due() {
  if (due_.empty())
    return;
  // The next leader's catalogue will be compared.
  if (!has_leader_) {
    has_unsent_changes_ = true;
    for (auto& one : std::exchange(due_, {})) {
      settle(one.waiters);
      // Most tasks of a starting agent repeat what the catalog has. The limit
      // is for churn in a long outage; the comparison finds the rest.
      if ((has_compared_ && failed_.size() < model::local_checks_max) ||
          failed_.contains({one.what, one.id}))
        mark_failed(std::move(one));
    }
    return;
  }
  if (settings_.has_access_control && node_ != progress::done)
    return send_node();
  const auto first_of_output = next_number_;
  for (auto& one : std::exchange(due_, {}))
    send(std::move(one), first_of_output);
}

// A command that serves a repair and a client is the client's.
void core::name_author(std::uint64_t number, const model::author& by) {
  for (auto& one : std::views::reverse(out_.proposals))
    if (one.number == number) {
      if (one.by.node.empty())
        one.by = by;
      return;
    }
}

void core::lock_record(lock_kind kind, const std::string& id,
                       std::uint64_t number) {
  if (auto [entry, is_new] = locks_.emplace(kind, id, number); is_new)
    sent_.at(number).locks.push_back(*entry);
}

void core::lock_check(const model::check& record, std::uint64_t number) {
  lock_record(lock_kind::check, record.id, number);
  lock_record(lock_kind::checks_of_service, record.service_id, number);
}

std::uint64_t core::lock_holder(lock_kind kind, const std::string& id) const {
  auto found = locks_.lower_bound({kind, id, 0});
  if (found == locks_.end())
    return 0;
  const auto& [found_kind, found_id, number] = *found;
  return found_kind == kind && found_id == id ? number : 0;
}

// A command in flight that writes one of the task's records, or 0. Two such
// commands could take different routes, and be applied in the wrong order.
std::uint64_t core::blocker_of(const task& work) const {
  if (work.what == task_kind::check || work.what == task_kind::check_removal) {
    auto number = lock_holder(lock_kind::check, work.id);
    return number != 0 || work.what == task_kind::check_removal
               ? number
               : lock_holder(lock_kind::service,
                             local_.checks.at(work.id).record.service_id);
  }
  for (auto kind : {lock_kind::service, lock_kind::checks_of_service})
    if (auto number = lock_holder(kind, work.id); number != 0)
      return number;
  for (const auto* check : local_.checks_of(work.id))
    if (auto number = lock_holder(lock_kind::check, check->record.id);
        number != 0)
      return number;
  return 0;
}

void core::defer(task work, std::uint64_t blocker) {
  // Otherwise the results of its checks could keep a service waiting for ever.
  if (work.what == task_kind::service)
    lock_record(lock_kind::service, work.id, blocker);
  auto [entry, is_new] =
      sent_.at(blocker).next.try_emplace({work.what, work.id}, work);
  if (is_new)
    return;
  auto& merged = entry->second;
  std::ranges::copy(work.waiters, std::back_inserter(merged.waiters));
  if (!work.by.node.empty()) {
    merged.by = std::move(work.by);
    merged.token = std::move(work.token);
  }
}

// Whether a later change has undone the task, or will cause it again.
bool core::is_obsolete(const task& work) {
  switch (work.what) {
  case task_kind::service:
    return !local_.services.contains(work.id) || withhold_service(work.id);
  case task_kind::check:
    return !local_.checks.contains(work.id) ||
           withhold_check(local_.checks.at(work.id));
  case task_kind::service_removal:
    return local_.services.contains(work.id);
  case task_kind::check_removal:
    return local_.checks.contains(work.id);
  }
  return false;
}

void core::send(task work, std::uint64_t first_of_output) {
  const bool is_service = work.what == task_kind::service ||
                          work.what == task_kind::service_removal;
  if (is_obsolete(work)) {
    if (work.what == task_kind::service_removal)
      compare(); // finds the checks that only the former service had
    else if (is_service && !local_.services.contains(work.id))
      unmark_tags(work.id);
    failed_.erase({work.what, work.id});
    settle(work.waiters);
    return;
  }
  if (park_if_held(work))
    return;
  const auto blocker = blocker_of(work);
  // A command of this output has the current state of its records.
  if (blocker >= first_of_output &&
      (is_service ? sent_.at(blocker).tasks.at(0).what == work.what
                  : lock_holder(lock_kind::check, work.id) == blocker)) {
    name_author(blocker, work.by);
    sent_.at(blocker).tasks.push_back(std::move(work));
  } else if (blocker != 0) {
    defer(std::move(work), blocker);
  } else if (work.what == task_kind::service) {
    send_service(std::move(work));
  } else if (work.what == task_kind::check) {
    send_check(std::move(work));
  } else {
    send_removal(std::move(work));
  }
}

void core::send_service(task work) {
  const auto id = work.id;
  const auto by = work.by;
  const auto& instance = local_.services.at(id);
  const auto& service = instance.definition.service;
  const auto token = token_of_service(id);
  auto command = for_own_node();
  command.skip_node_update = settings_.has_access_control;
  command.service = service;
  sent_command sent{{std::move(work)}, id};
  if (service.enable_tag_override)
    sent.tags = model::without_check_tags(service.tags, instance.check_tags);
  for (const auto* check : local_.checks_of(id)) {
    const auto& check_id = check->record.id;
    // A check with another token follows on its own, and needs the service.
    if (token_of_check(check_id) != token) {
      sent.next[{task_kind::check, check_id}] = {
          task_kind::check, check_id, {}, {}, by};
      continue;
    }
    command.checks.push_back(check->record);
    sent.checks.push_back(check_id);
    new_aliases_.erase(check_id);
  }
  const auto number =
      propose({0, std::move(command), token, "service: service=" + id, by},
              std::move(sent));
  lock_record(lock_kind::service, id, number);
  for (const auto& check_id : sent_.at(number).checks)
    lock_record(lock_kind::check, check_id, number);
}

void core::send_check(task work) {
  const auto& record = local_.checks.at(work.id).record;
  auto command = for_own_node();
  command.skip_node_update = settings_.has_access_control;
  command.checks.push_back(record);
  new_aliases_.erase(record.id);
  proposal update{0, std::move(command), token_of_check(record.id),
                  "check: check=" + record.id, work.by};
  lock_check(record,
             propose(std::move(update), {{std::move(work)}, {}, {record.id}}));
}

void core::send_removal(task work) {
  const auto id = work.id;
  const bool is_service = work.what == task_kind::service_removal;
  model::catalog_deregister command{local_.node, {}, {}};
  (is_service ? command.service_id : command.check_id) = id;
  proposal removal{0, std::move(command), work.token,
                   is_service ? "service deregistration: service=" + id
                              : "check deregistration: check=" + id,
                   work.by};
  sent_command sent;
  sent.tasks.push_back(std::move(work));
  lock_record(is_service ? lock_kind::service : lock_kind::check, id,
              propose(std::move(removal), std::move(sent)));
}

// A service's token cannot take a check ID from another service in the catalog.
// So the agent's token removes that record, and the command is sent again.
bool core::release_moved_check(const sent_command& denied) {
  for (const auto& id : denied.checks) {
    auto moved = moved_checks_.find(id);
    if (moved == moved_checks_.end() || std::exchange(moved->second, true))
      continue;
    send_removal({task_kind::check_removal, id, tokens_.own, {}, {}});
    auto retry = denied.tasks.front();
    retry.waiters.clear();
    defer(std::move(retry), out_.proposals.back().number);
    return true;
  }
  return false;
}

// A dead instance must leave discovery even if its token was deleted, and
// return when it recovers. The agent's token may report both on its node.
void core::on_denial(std::uint64_t number) {
  auto& denied = sent_.at(number);
  drop_former_default(denied);
  if (release_moved_check(denied))
    return;
  for (const auto& id : denied.checks) {
    auto found = local_.checks.find(id);
    if (found == local_.checks.end() ||
        (denied.service.empty() && token_of_check(id) == tokens_.own))
      continue;
    const auto& check = found->second;
    const bool is_observed =
        check.has_result ||
        (check.definition.kind() == "alias" && status_of_alias(id));
    if (!is_observed)
      continue;
    if (moved_services_.contains(check.record.service_id) &&
        check.record.status != model::check_status::critical)
      continue;
    // The servers would accept a new node check, which only a failure
    // justifies.
    if (check.record.service_id.empty()) {
      if (check.record.status != model::check_status::passing)
        failed_node_checks_.insert(id);
      else if (!failed_node_checks_.contains(id))
        continue;
    }
    auto command = for_own_node();
    command.skip_node_update = true;
    command.checks.push_back(check.record);
    sent_command sent{.tasks = {task{task_kind::check, id, {}, {}, {}}},
                      .is_fallback = true};
    proposal report{0, std::move(command), tokens_.own, "status: check=" + id};
    report.is_fallback = true;
    lock_check(check.record, propose(std::move(report), std::move(sent)));
  }
}

} // namespace praetor::agent
