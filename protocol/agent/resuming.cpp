// A restart of the agent says nothing about the health of its services. So a
// check that has not run yet continues with the agent's own last result for the
// same definition, and no command carries an assumed status meanwhile.

#include "protocol/agent/core.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/local_definitions.hpp"

#include <algorithm>

namespace praetor::agent {

std::uint64_t core::definition_hash(const model::local_check& check) const {
  model::service_definition subject;
  subject.checks = {check.definition.open()};
  subject.checks.front().token.clear();
  subject.checks.front().id = model::declared_check_id(check.record.id);
  if (auto owner = local_.services.find(check.record.service_id);
      owner != local_.services.end()) {
    const auto& instance = owner->second.definition.service;
    subject.service.name = instance.name;
    subject.service.address = instance.address;
    subject.service.port = instance.port;
  }
  return fnv1a(model::encode_local(subject));
}

// A TTL check from the API has its status in its own file.
void core::record_result(const model::local_check& check, waiter whose) {
  if (!settings_.saves_results || check.is_tag_check() ||
      check.definition.kind() == "alias" || is_renewed(check.record.id))
    return;
  const model::saved_result latest{definition_hash(check), check.record.status};
  if (std::exchange(results_.by_check[check.record.id], latest) != latest)
    has_unsaved_results_ = true;
  await_results(whose);
}

namespace {

// The status in a registration counts as the first result.
bool has_registered_status(const model::local_check& check) {
  return !check.from_files && !check.has_result &&
         check.record.status != model::check_status::critical &&
         check.record.status == check.definition.open().status;
}

// An edit of another file may have moved the check to or from a shared ID.
const std::pair<const std::string, model::saved_result>*
find_result(const model::saved_results& results, const std::string& id,
            std::uint64_t definition) {
  const std::string declared(model::declared_check_id(id));
  for (auto entry = results.by_check.lower_bound(declared);
       entry != results.by_check.end() && entry->first.starts_with(declared);
       ++entry)
    if (entry->second.definition == definition)
      return &*entry;
  return nullptr;
}

} // namespace

// The check or its instance was registered again, or removed.
void core::review_result(const std::string& id) {
  auto saved = results_.by_check.find(id);
  auto check = local_.checks.find(id);
  const bool exists = check != local_.checks.end();
  if (saved == results_.by_check.end()) {
    if (exists &&
        (check->second.has_result || has_registered_status(check->second)))
      record_result(check->second);
    return;
  }
  if (exists && !is_renewed(id) &&
      saved->second.definition == definition_hash(check->second))
    return;
  results_.by_check.erase(saved);
  has_unsaved_results_ = true;
  if (!exists)
    return;
  end_resumption(id, check->second.record.service_id);
  const auto& current = check->second;
  if (current.has_result || has_registered_status(current) ||
      current.record.status == model::check_status::critical)
    record_result(current);
}

void core::await_results(waiter whose) {
  if (whose == 0 || (!has_unsaved_results_ && !results_waiters_))
    return;
  hold(whose);
  if (has_unsaved_results_)
    next_results_waiters_.push_back(whose);
  else if (results_waiters_)
    results_waiters_->push_back(whose);
}

void core::save_results() {
  if (results_waiters_ || !std::exchange(has_unsaved_results_, false))
    return;
  // A restart discards the result of a TTL check that has no expiry time.
  save_expiries();
  results_waiters_ = std::exchange(next_results_waiters_, {});
  out_.results = results_;
}

void core::on_results_saved() {
  if (auto waiters = std::exchange(results_waiters_, std::nullopt))
    settle(*waiters);
}

void core::begin_resumption(const model::kept_local& kept) {
  const auto saved_expiries = expiries_.by_check;
  for (const auto& [id, check] : local_.checks) {
    auto kind = check.definition.kind();
    if (kind.empty() || check.has_result || check.is_tag_check())
      continue;
    const auto* saved =
        kept.results ? find_result(*kept.results, id, definition_hash(check))
                     : nullptr;
    if (saved != nullptr && saved_expiries.contains(saved->first))
      expiries_.by_check[id] = saved_expiries.at(saved->first);
    // Without an unexpired report, a TTL check has nothing to continue.
    const bool has_report =
        kind == "ttl" && check.from_files && expiries_.by_check.contains(id);
    const bool can_resume =
        kept.has_run_recently && (kind == "ttl"     ? has_report
                                  : kind == "alias" ? !status_of_alias(id)
                                                    : true);
    if (kept.results && kind != "alias") {
      if (saved == nullptr ||
          !model::check_status::is_known(saved->second.status))
        continue;
      // A configured status must not replace a failure.
      const auto& status = saved->second.status;
      if (!can_resume && (status != model::check_status::critical ||
                          !(kept.has_run_recently || has_report)))
        continue;
      results_.by_check.emplace(id, saved->second);
      if (status != model::check_status::passing)
        local_.set_status(id, status, "");
    }
    if (can_resume)
      unknown_checks_.insert(id);
  }
  has_unsaved_results_ |= kept.results && *kept.results != results_;
  repeat_aliases();
}

void core::resume_statuses(const check_lookup& in_catalog) {
  if (unknown_checks_.empty())
    return;
  withheld_services_.clear(); // the comparison finds what they have to send
  std::erase_if(unknown_checks_, [&](const std::string& id) {
    const auto& check = local_.checks.at(id);
    auto kind = check.definition.kind();
    auto known = in_catalog(id);
    if (known && (known->service_id != check.record.service_id ||
                  known->type != check.record.type ||
                  !model::check_status::is_known(known->status)))
      known = nullptr;
    // A TTL report is saved before it is acknowledged, but a crash may have
    // preceded the saving of a probe's last failure.
    auto own = results_.by_check.find(id);
    const bool uses_own =
        own != results_.by_check.end() &&
        (kind == "ttl" || own->second.status == model::check_status::critical ||
         (known && known->status == model::check_status::passing));
    if (known && (!uses_own || own->second.status == known->status))
      local_.set_status(id, known->status, known->output,
                        model::is_unconfirmed(*known));
    else if (uses_own)
      local_.set_status(id, own->second.status, "");
    else // the agent's token may be unable to read it, so wait for the probe
      return kind == "ttl" || kind == "alias";
    // The own result may still be on its way, and must not be overwritten.
    if (!uses_own && own != results_.by_check.end() &&
        own->second.status != check.record.status)
      return false;
    record_result(check);
    if (kind == "ttl")
      out_.start.push_back(id); // continues the TTL of that report
    return true;
  });
  repeat_aliases();
}

// The check has a result, or was removed.
void core::end_resumption(const std::string& id, const std::string& service) {
  if (unknown_checks_.erase(id) == 0 || withheld_services_.empty())
    return;
  if (!service.empty() && withheld_services_.erase(service) > 0)
    tell(task_kind::service, service);
  // Other services may have waited for a check of the node or of an alias.
  auto is_unknown = [this](const model::local_check* check) {
    return unknown_checks_.contains(check->record.id);
  };
  if (unknown_checks_.empty() ||
      (service.empty() &&
       std::ranges::none_of(local_.checks_of({}), is_unknown)))
    for (const auto& other : std::exchange(withheld_services_, {}))
      other.empty() ? compare() : tell(task_kind::service, other);
}

bool core::depends_on_unknown(const model::local_check& check) const {
  auto is_unknown = [this](const model::local_check* candidate) {
    return unknown_checks_.contains(candidate->record.id);
  };
  return is_unknown(&check) ||
         (check.definition.kind() == "alias" &&
          std::ranges::any_of(
              local_.checks_around({check.definition.open().alias_service}),
              is_unknown));
}

// Without its checks, and those of the node, a new instance would be healthy.
bool core::withhold_service(const std::string& id) {
  if (unknown_checks_.empty() ||
      std::ranges::none_of(local_.checks_around({id}), [this](auto* check) {
        return depends_on_unknown(*check);
      }))
    return false;
  withheld_services_.insert(id);
  return true;
}

bool core::withhold_check(const model::local_check& check) {
  if (unknown_checks_.empty())
    return false;
  const auto& service = check.record.service_id;
  if (depends_on_unknown(check)) {
    withheld_services_.insert(service);
    return true;
  }
  // The catalog may lack the service. Maintenance mode must not wait.
  return !service.empty() && withheld_services_.contains(service) &&
         !check.definition.kind().empty();
}

} // namespace praetor::agent
