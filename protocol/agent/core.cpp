#include "protocol/agent/core.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/later_json.hpp"

namespace praetor::agent {
namespace {

// Only a report extends the life of a tag. Otherwise a program that registers
// periodically would preserve the tag of a primary that has stopped reporting.
bool registration_restarts_ttl(const model::local_check& check) {
  return !check.is_tag_check() || !check.definition.open().status.empty();
}

} // namespace

core::core(settings rules, std::uint64_t seed)
    : settings_(std::move(rules)),
      local_(settings_.node.name, settings_.scripts), chance_(seed) {}

output core::take_output() {
  sync_tags();
  save_results();
  // The answer to a look may come at once. Then the catalogue gets an alias
  // with the right status.
  if (out_.looks.empty())
    send_due();
  return std::exchange(out_, {});
}

void core::check_invariants() const {
  if (node_ == progress::under_way)
    PRAETOR_ASSERT(sent_.contains(node_command_));
  auto check_waiters = [this](const std::vector<waiter>& all) {
    for (auto one : all)
      PRAETOR_ASSERT(waiting_.contains(one));
  };
  for (auto& one : due_)
    check_waiters(one.waiters);
  for (auto& [number, one] : sent_) {
    PRAETOR_ASSERT(number < next_number_);
    for (const auto& work : one.tasks)
      check_waiters(work.waiters);
    for (const auto& [key, later] : one.next)
      check_waiters(later.waiters);
  }
  for (const auto& [kind, id, number] : locks_)
    PRAETOR_ASSERT(sent_.contains(number));
  for (auto& [whose, one] : waiting_)
    PRAETOR_ASSERT(one.left > 0);
  for (auto& id : new_aliases_)
    PRAETOR_ASSERT(local_.checks.contains(id));
  for (auto& id : unknown_checks_)
    PRAETOR_ASSERT(local_.checks.contains(id));
  for (auto& [node, source] : sources_)
    PRAETOR_ASSERT(source.ticket != 0);
  check_aliases();
}

// -- waiters ------------------------------------------------------------------

void core::hold(waiter whose) {
  if (whose != 0)
    ++waiting_[whose].left;
}

void core::settle(waiter whose, const std::string& fault) {
  if (whose == 0)
    return;
  auto found = waiting_.find(whose);
  PRAETOR_ASSERT(found != waiting_.end());
  PRAETOR_ASSERT(found->second.left > 0);
  if (!fault.empty())
    found->second.fault = fault;
  if (--found->second.left > 0)
    return;
  out_.answers.push_back({whose, std::move(found->second.fault)});
  waiting_.erase(found);
}

void core::settle(const std::vector<waiter>& all) {
  for (auto one : all)
    settle(one);
}

void core::on_saved(waiter whose, const std::string& fault) {
  settle(whose, fault);
}

// -- tokens -------------------------------------------------------------------

void core::set_tokens(tokens now) {
  tokens_ = std::move(now);
  if (first_default_token_.empty())
    first_default_token_ = tokens_.user;
}

// A saved registration may have the default token although it was sent without
// one. A client may also have sent that token, so it stays while it works.
void core::drop_former_default(const sent_command& denied) {
  const auto& former = first_default_token_;
  if (former.empty() || former == tokens_.user)
    return;
  if (auto found = local_.services.find(denied.service);
      found != local_.services.end() && !found->second.from_files &&
      found->second.definition.token == former) {
    found->second.definition.token.clear();
    keep_service(denied.service);
    compare();
  }
  for (const auto& id : denied.checks) {
    auto found = local_.checks.find(id);
    if (found == local_.checks.end() || found->second.from_files)
      continue;
    auto definition = found->second.definition.open();
    if (std::exchange(definition.token, {}) != former)
      continue;
    found->second.definition = model::packed_definition(definition);
    keep_check(id);
    compare();
  }
}

const std::string& core::token_or_default(const std::string& given,
                                          bool from_files) const {
  if (!given.empty())
    return given;
  return from_files && !tokens_.files.empty() ? tokens_.files : tokens_.user;
}

std::string core::token_of_service(const std::string& id) const {
  auto found = local_.services.find(id);
  return found == local_.services.end()
             ? tokens_.user
             : token_or_default(found->second.definition.token,
                                found->second.from_files);
}

std::string core::token_of_check(const std::string& id) const {
  auto found = local_.checks.find(id);
  if (found == local_.checks.end())
    return tokens_.user;
  auto own = found->second.definition.open().token;
  auto& service = found->second.record.service_id;
  return own.empty() && !service.empty()
             ? token_of_service(service)
             : token_or_default(own, found->second.from_files);
}

// -- registrations ------------------------------------------------------------

// Checks came or went.
void core::follow(const model::probe_changes& changes) {
  out_.start.insert(out_.start.end(), changes.start.begin(),
                    changes.start.end());
  // A reload removes some checks and adds them again.
  for (auto& id : changes.stop)
    if (!local_.checks.contains(id)) {
      out_.stop.push_back(id);
      new_aliases_.erase(id);
      expiries_.by_check.erase(id);
      first_results_.erase(id);
      failed_node_checks_.erase(id);
      review_result(id);
      end_resumption(id, {});
    }
  for (auto& id : changes.start) {
    auto found = local_.checks.find(id);
    if (found == local_.checks.end())
      continue;
    review_result(id);
    if (found->second.definition.kind() == "alias")
      new_aliases_.insert(id);
    if (found->second.is_tag_check() || found->second.definition.kind().empty())
      end_resumption(id, {}); // it has replaced a check that could resume
    if (found->second.is_tag_check())
      warn_about_tag_check(found->second);
  }
  follow_aliases();
}

// The copies go first, so that their services always have a check.
void core::follow_copies(const model::probe_changes& changes,
                         const std::string& claimant, waiter whose) {
  for (const auto& id : changes.start)
    if (auto copy = local_.checks.find(id);
        copy != local_.checks.end() &&
        copy->second.record.service_id != claimant) {
      tell(task_kind::check, id, whose);
      keep_check(id, whose);
    }
}

void core::note_move(const model::service& next) {
  auto old = local_.services.find(next.id.empty() ? next.name : next.id);
  if (old != local_.services.end() &&
      !is_same_endpoint(old->second.definition.service, next))
    moved_services_.insert(old->first);
}

status core::add_service(model::service_definition definition,
                         bool replace_checks, waiter whose) {
  auto& service = definition.service;
  auto id = service.id.empty() ? service.name : service.id;
  auto owner = token_or_default(definition.token);
  note_move(service);
  note_former_tags(id);
  auto changes =
      local_.add_service(std::move(definition), replace_checks, false);
  if (!changes)
    return changes.failure();
  hold(whose);
  mark_tags(id, whose);
  follow_copies(*changes, id, whose);
  for (auto& check : changes->stop) {
    tell(task_kind::check_removal, check, 0, owner);
    keep_check(check, whose);
  }
  tell(task_kind::service, id, whose);
  keep_service(id, whose);
  for (auto& check : changes->start) {
    auto added = local_.checks.find(check);
    if (added == local_.checks.end() || added->second.record.service_id != id)
      continue;
    if (registration_restarts_ttl(added->second))
      expiries_.by_check.erase(check);
    keep_check(check, whose);
  }
  for (const auto* check : local_.checks_of(id))
    review_result(check->record.id);
  follow(*changes);
  settle(whose);
  return {};
}

bool core::remove_service(const std::string& id, waiter whose) {
  model::probe_changes changes;
  auto owner = token_of_service(id);
  if (!local_.remove_service(id, changes))
    return false;
  hold(whose);
  moved_services_.erase(id);
  tell(task_kind::service_removal, id, whose, owner);
  keep_service(id, whose);
  unmark_tags(id);
  for (auto& check : changes.stop)
    keep_check(check, whose);
  follow(changes);
  settle(whose);
  return true;
}

status core::set_weights(const std::string& id, model::service_weights weights,
                         waiter whose) {
  PRAETOR_ASSERT(weights.passing > 0);
  PRAETOR_ASSERT(weights.warning >= 0);
  auto found = local_.services.find(id);
  if (found == local_.services.end())
    return fail(errc::not_found, "Unknown service ID \"" + id + "\"");
  found->second.definition.service.weights = weights;
  hold(whose);
  tell(task_kind::service, id, whose);
  keep_service(id, whose);
  settle(whose);
  return {};
}

status core::add_check(model::check_definition definition,
                       const std::string& type, waiter whose) {
  auto changes = local_.add_check(std::move(definition), false);
  if (!changes)
    return changes.failure();
  const auto id = changes->start.back();
  if (!type.empty())
    local_.checks.at(id).record.type = type;
  if (registration_restarts_ttl(local_.checks.at(id)))
    expiries_.by_check.erase(id);
  hold(whose);
  sync_tags(whose);
  follow_copies(*changes, local_.checks.at(id).record.service_id, whose);
  tell(task_kind::check, id, whose);
  keep_check(id, whose);
  for (const auto& copy : changes->stop) {
    tell(task_kind::check_removal, copy, 0, token_of_check(id));
    keep_check(copy, whose);
  }
  follow(*changes);
  settle(whose);
  return {};
}

bool core::remove_check(const std::string& id, waiter whose) {
  model::probe_changes changes;
  auto owner = token_of_check(id);
  if (!local_.remove_check(id, changes))
    return false;
  hold(whose);
  sync_tags(whose);
  tell(task_kind::check_removal, id, whose, owner);
  keep_check(id, whose);
  follow(changes);
  settle(whose);
  return true;
}

std::vector<std::string>
core::set_definitions(std::vector<model::service_definition> services,
                      std::vector<model::check_definition> checks) {
  // The files of those that the configuration defines now, or that went with
  // their service, must not bring them back.
  std::vector<std::string> kept_services;
  std::vector<std::string> kept_checks;
  for (auto& [id, one] : local_.services)
    if (!one.from_files)
      kept_services.push_back(id);
  for (auto& [id, one] : local_.checks)
    if (!one.from_files)
      kept_checks.push_back(id);
  for (const auto& definition : services)
    note_move(definition.service);
  std::vector<std::string> warnings;
  const auto changes =
      local_.set_definitions(std::move(services), std::move(checks), warnings);
  // A check of the API may have yielded its ID.
  for (const auto& id : changes.start)
    if (!local_.checks.at(id).from_files)
      keep_check(id);
  auto is_gone = [](auto& all, const std::string& id) {
    auto found = all.find(id);
    return found == all.end() || found->second.from_files;
  };
  for (auto& id : kept_services)
    if (is_gone(local_.services, id))
      keep_service(id);
  for (auto& id : kept_checks)
    if (is_gone(local_.checks, id))
      keep_check(id);
  mark_reloaded_tags();
  follow(changes);
  return warnings;
}

void core::set_node(const model::node& node) {
  PRAETOR_ASSERT(node.name == local_.node);
  if (node == settings_.node)
    return;
  settings_.node = node;
  if (has_leader_)
    send_node();
}

bool core::merge_proxy(const std::string& id, model::service_proxy merged) {
  auto found = local_.services.find(id);
  PRAETOR_ASSERT(found != local_.services.end());
  auto& [definition, from_files, own, check_tags] = found->second;
  if (!own)
    own = *definition.service.proxy;
  if (*definition.service.proxy == merged)
    return false;
  definition.service.proxy = std::move(merged);
  tell(task_kind::service, id);
  return true;
}

// -- checks -------------------------------------------------------------------

void core::set_exposed_port(const std::string& check_id, int port) {
  auto found = local_.checks.find(check_id);
  if (found == local_.checks.end())
    return;
  auto& record = found->second.record;
  auto before = record.definition;
  model::set_exposed_port(record, port);
  if (record.definition != before)
    tell(task_kind::check, check_id);
}

void core::on_status(const std::string& id, const std::string& status,
                     const std::string& output, waiter whose,
                     bool is_unconfirmed) {
  hold(whose);
  auto found = local_.checks.find(id);
  if (found == local_.checks.end())
    return settle(whose);
  auto& check = found->second;
  const bool is_first = !std::exchange(check.has_result, true);
  const bool has_new_status = check.own_status() != status;
  const bool was_unknown = unknown_checks_.contains(id);
  // A report that confirms a passing TTL check can wait for the next
  // comparison.
  const bool is_routine = check.definition.kind() == "ttl" &&
                          status == model::check_status::passing;
  const bool is_confirmation =
      model::is_unconfirmed(check.record) && !is_unconfirmed;
  const bool is_urgent =
      was_unknown || is_confirmation || (is_first && !is_routine);
  if (is_first)
    first_results_.insert(id);
  end_resumption(id, check.record.service_id);
  if (local_.set_status(id, status, output, is_unconfirmed) || was_unknown) {
    sync_tags(whose);
    // An output alone is not worth a log entry at once. The comparison with the
    // catalogue takes it along after the update interval.
    if (has_new_status || is_urgent || settings_.update_interval <= span{})
      tell(task_kind::check, id, whose);
    if (has_new_status && is_renewed(id))
      keep_check(id, whose);
    repeat_aliases();
  }
  if (is_first || has_new_status)
    record_result(check, whose);
  settle(whose);
}

} // namespace praetor::agent
