// Anti-entropy: what the catalogue must learn, in which order, and on behalf of
// which token.

#include "protocol/agent/core.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/stagger.hpp"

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
  if (cluster_size_ > small_cluster_members && !has_unsent_changes_) {
    auto window = sync_spacing * static_cast<span::rep>(cluster_size_);
    out_.next_comparison =
        random_between(chance_, sync_again, sync_again + window);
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
         std::any_of(sent_.begin(), sent_.end(),
                     [&](auto& one) { return one.second.service == service; });
}

void core::on_catalog(const repairs& wrong, instant now) {
  has_unsent_changes_ = false;
  moved_services_ = {wrong.moved_services.begin(), wrong.moved_services.end()};
  failed_node_checks_.insert(wrong.failing_node_checks.begin(),
                             wrong.failing_node_checks.end());
  for (auto& [id, tags] : wrong.tags) {
    if (is_on_its_way(id))
      continue; // our tags are newer
    local_.services.at(id).definition.service.tags = tags;
    // As the catalogue fills them in.
    for (auto* one : local_.checks_of(id))
      local_.checks.at(one->record.id).record.service_tags = tags;
  }
  // Also if its command is still under way: the answer may be lost.
  if (!wrong.node)
    node_ = progress::done;
  else
    send_node();
  new_aliases_.clear();
  for (auto& id : wrong.services)
    tell(task_kind::service, id);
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
  sent_.emplace(what.number, std::move(sent));
  out_.proposals.push_back(std::move(what));
  return out_.proposals.back().number;
}

void core::send_node() {
  if (node_ == progress::under_way)
    return;
  node_ = progress::under_way;
  node_command_ = propose({0, for_own_node(), tokens_.own, "node info"}, {});
}

void core::send_due() {
  if (due_.empty())
    return;
  // The next leader's catalogue will be compared.
  if (!has_leader_) {
    has_unsent_changes_ = true;
    for (auto& one : std::exchange(due_, {}))
      settle(one.waiters);
    return;
  }
  if (settings_.has_access_control && node_ != progress::done)
    return send_node();
  told so_far;
  for (auto& one : std::exchange(due_, {}))
    send(std::move(one), so_far);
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

void core::send(task one, told& so_far) {
  switch (one.what) {
  case task_kind::service:
    return send_service(std::move(one), so_far);
  case task_kind::check:
    return send_check(std::move(one), so_far);
  case task_kind::service_removal:
  case task_kind::check_removal:
    return send_removal(std::move(one), so_far);
  }
}

void core::send_service(task one, told& so_far) {
  auto found = local_.services.find(one.id);
  if (found == local_.services.end() || withhold_service(one.id))
    return settle(one.waiters);
  auto token = token_of_service(one.id);
  std::vector<std::string> along;
  std::vector<task> next;
  for (auto* check : local_.checks_of(one.id)) {
    auto& id = check->record.id;
    // A check with another token follows on its own, and needs the service.
    if (token_of_check(id) == token)
      along.push_back(id);
    else
      next.push_back({task_kind::check, id, {}, {}, one.by});
  }
  // One command is enough, unless a check was removed after it and came again.
  if (auto same = so_far.services.find(one.id);
      same != so_far.services.end() &&
      std::all_of(along.begin(), along.end(), [&](auto& id) {
        auto sent = so_far.checks.find(id);
        return sent != so_far.checks.end() && sent->second == same->second;
      })) {
    name_author(same->second, one.by);
    auto& waiters = sent_.at(same->second).waiters;
    waiters.insert(waiters.end(), one.waiters.begin(), one.waiters.end());
    return;
  }
  auto command = for_own_node();
  command.skip_node_update = settings_.has_access_control;
  command.service = found->second.definition.service;
  for (auto& id : along) {
    command.checks.push_back(local_.checks.at(id).record);
    new_aliases_.erase(id);
  }
  auto number = propose(
      {0, std::move(command), token, "service: service=" + one.id, one.by},
      {std::move(one.waiters), std::move(next), one.id, along});
  so_far.services[one.id] = number;
  for (auto& id : along)
    so_far.checks[id] = number;
}

void core::send_check(task one, told& so_far) {
  auto found = local_.checks.find(one.id);
  if (found == local_.checks.end() || withhold_check(found->second))
    return settle(one.waiters);
  auto join = [&](std::vector<waiter>& waiters) {
    waiters.insert(waiters.end(), one.waiters.begin(), one.waiters.end());
  };
  if (auto same = so_far.checks.find(one.id); same != so_far.checks.end()) {
    name_author(same->second, one.by);
    return join(sent_.at(same->second).waiters);
  }
  auto& record = found->second.record;
  if (auto service = so_far.services.find(record.service_id);
      service != so_far.services.end())
    for (auto& later : sent_.at(service->second).next)
      if (later.id == one.id) {
        if (later.by.node.empty())
          later.by = one.by;
        return join(later.waiters);
      }
  auto command = for_own_node();
  command.skip_node_update = settings_.has_access_control;
  command.checks.push_back(record);
  new_aliases_.erase(one.id);
  so_far.checks[one.id] =
      propose({0, std::move(command), token_of_check(one.id),
               "check: check=" + one.id, one.by},
              {std::move(one.waiters), {}, {}, {one.id}});
}

void core::send_removal(task one, told& so_far) {
  bool is_service = one.what == task_kind::service_removal;
  model::catalog_deregister command{local_.node, {}, {}};
  (is_service ? command.service_id : command.check_id) = one.id;
  // What is registered again after this needs a command of its own.
  if (is_service)
    so_far = {};
  else
    so_far.checks.erase(one.id);
  propose({0, std::move(command), std::move(one.token),
           is_service ? "service deregistration: service=" + one.id
                      : "check deregistration: check=" + one.id,
           one.by},
          {std::move(one.waiters), {}});
}

// A dead instance must leave discovery even if its token was deleted, and
// return when it recovers. The agent's token may report both on its node.
void core::on_denial(std::uint64_t number) {
  auto& denied = sent_.at(number);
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
    propose(
        {0, std::move(command), tokens_.own, "status: check=" + id, {}, true},
        {});
  }
}

void core::on_outcome(std::uint64_t number) {
  auto found = sent_.extract(number);
  PRAETOR_ASSERT(!found.empty());
  // Also if it was refused: the servers know the node by its membership.
  if (number == node_command_)
    node_ = progress::done;
  auto& sent = found.mapped();
  for (auto& one : sent.next)
    due_.push_back(std::move(one));
  settle(sent.waiters);
}

} // namespace praetor::agent
