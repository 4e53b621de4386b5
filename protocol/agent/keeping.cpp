// What was registered over the API outlives the agent: the files follow the
// state, and after a start the state follows the files.

#include "protocol/agent/core.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/health/check.hpp"
#include "protocol/model/local_tags.hpp"

#include <algorithm>

namespace praetor::agent {
namespace {

bool has_ttl(const model::local_check& one) {
  return one.definition.kind() == "ttl";
}

model::kept_check kept_form(const model::local_check& one) {
  model::kept_check kept{one.definition.open(), one.record.type, "", ""};
  // Probes find out anew; a TTL check has only its client's last word.
  if (has_ttl(one) && !one.is_tag_check()) {
    kept.status = one.record.status;
    kept.output = one.record.output;
  }
  return kept;
}

/// Whether the client's last word still counts. If its end is unknown, it
/// counts once more for the whole TTL.
bool is_told(const model::kept_check& kept,
             const model::kept_expiries& expiries, std::uint64_t wall_ms) {
  if (!model::check_status::is_known(kept.status) ||
      !kept.definition.tags_when_passing.empty() ||
      std::string_view(model::kind_of(kept.definition)) != "ttl")
    return false;
  auto found = expiries.by_check.find(kept.definition.id);
  return found == expiries.by_check.end() || wall_ms < found->second;
}

// It has no probe, so it stays critical.
model::check_definition stand_in_for(const model::check_definition& unusable) {
  model::check_definition made;
  made.id = unusable.id;
  made.name = unusable.name;
  made.notes = unusable.notes;
  made.service_id = unusable.service_id;
  made.token = unusable.token;
  made.tags_when_passing = unusable.tags_when_passing;
  return made;
}

} // namespace

// -- files --------------------------------------------------------------------

void core::save(file_change change) {
  if (!settings_.keeps_files)
    return;
  hold(change.whose);
  out_.files.push_back(std::move(change));
}

void core::keep_service(const std::string& id, waiter whose) {
  auto found = local_.services.find(id);
  if (found == local_.services.end() || found->second.from_files)
    return save({no_service{id}, whose});
  auto definition = found->second.definition;
  definition.checks.clear(); // each has its own file
  definition.service.tags = model::without_check_tags(
      std::move(definition.service.tags), found->second.check_tags);
  if (found->second.own_proxy)
    definition.service.proxy = *found->second.own_proxy;
  save({std::move(definition), whose});
}

void core::keep_check(const std::string& id, waiter whose) {
  auto found = local_.checks.find(id);
  if (found == local_.checks.end() || found->second.from_files)
    return save({no_check{id}, whose});
  save({kept_form(found->second), whose});
}

// -- TTL checks ---------------------------------------------------------------

bool core::is_renewed(const std::string& id) const {
  auto found = local_.checks.find(id);
  return found != local_.checks.end() && !found->second.from_files &&
         has_ttl(found->second) && !found->second.is_tag_check();
}

void core::on_renewal(const std::string& id, std::uint64_t wall_ms) {
  auto found = local_.checks.find(id);
  if (found == local_.checks.end() || !has_ttl(found->second))
    return;
  auto ttl = std::chrono::ceil<std::chrono::milliseconds>(
      std::min(local_.checks.at(id).definition.ttl(), health::wait_max));
  const auto ttl_ms = static_cast<std::uint64_t>(ttl.count());
  const auto previous = std::exchange(expiries_.by_check[id], wall_ms + ttl_ms);
  if (!settings_.keeps_files)
    return;
  const bool is_due = !std::exchange(expiries_are_new_, true);
  out_.expiries_due |= is_due;
  // After a crash, the previous expiry would precede the client's next report.
  // Each check can be so late twice per TTL, which bounds the writes. The
  // response does not wait for them: a stalled disk would block the heartbeats.
  constexpr std::uint64_t late_writes_per_second = 4;
  const bool is_late = previous < wall_ms + (ttl_ms / 2);
  const bool is_cheap = 2 * expiries_.by_check.size() * std::milli::den <=
                        late_writes_per_second * ttl_ms;
  if (is_late && (is_due || is_cheap))
    save({expiries_, 0});
}

span core::resume_ttl(const std::string& id, std::uint64_t wall_ms) {
  auto& check = local_.checks.at(id);
  PRAETOR_ASSERT(has_ttl(check));
  auto ttl = std::min(check.definition.ttl(), health::wait_max);
  if (check.own_status() == model::check_status::critical)
    return ttl;
  auto expiry = expiries_.by_check.find(id);
  if (expiry == expiries_.by_check.end()) {
    on_renewal(id, wall_ms);
    return ttl;
  }
  // The wall clock may have been set back.
  auto ttl_ms = std::chrono::ceil<std::chrono::milliseconds>(ttl).count();
  return std::chrono::milliseconds(std::min<std::uint64_t>(
      std::max(expiry->second, wall_ms) - wall_ms, ttl_ms));
}

void core::save_expiries(waiter whose) {
  hold(whose);
  await_results(whose);
  if (std::exchange(expiries_are_new_, false)) {
    std::erase_if(expiries_.by_check, [&](auto& one) {
      return !local_.checks.contains(one.first);
    });
    save({expiries_, whose});
  }
  settle(whose);
}

// -- after a start ------------------------------------------------------------

// Empty, or why it is not taken up.
std::string core::restore_service(const model::service_definition& definition,
                                  const kept_rules& rules,
                                  model::probe_changes& changes) {
  if (local_.services.contains(definition.service.id))
    return "a configuration file now defines the same ID";
  if (auto fault = model::fault_of(definition); !fault.empty())
    return fault;
  if (auto fault = rules.proxy_fault(definition.service); !fault.empty())
    return fault;
  auto added = local_.add_service(definition, false, false);
  if (!added)
    return added.failure().text;
  changes.append(*added);
  return {};
}

std::string core::restore_check(const model::kept_check& kept,
                                const kept_rules& rules, std::uint64_t wall_ms,
                                model::probe_changes& changes) {
  auto& id = kept.definition.id;
  if (local_.find_check(kept.definition.service_id, id))
    return "a configuration file now defines the same ID";
  if (id.empty())
    return "the definition has no ID";
  bool is_maintenance =
      kept.type == model::check_status::maintenance &&
      std::string_view(model::kind_of(kept.definition)).empty();
  auto fault = is_maintenance ? "" : rules.check_fault(kept.definition);
  if (auto ok = local_.scripts.check(kept.definition, false); !ok)
    fault = ok.failure().text;
  auto added = local_.add_check(
      fault.empty() ? kept.definition : stand_in_for(kept.definition), false);
  if (!added)
    return added.failure().text;
  if (is_maintenance || !fault.empty())
    local_.checks.at(id).record.type = kept.type;
  // Without this check, its instance would pass.
  if (!fault.empty()) {
    local_.set_status(id, model::check_status::critical,
                      "This check cannot run: " + fault);
    local_.checks.at(id).has_result = true;
    out_.warnings.push_back(
        "a persisted check cannot run, and stays critical: check=" + id +
        " error=\"" + fault + "\"");
    changes.append(*added);
    return {};
  }
  // Until its first probe nobody knows the status, whatever was assumed when
  // the check was registered.
  bool told = is_told(kept, expiries_, wall_ms);
  local_.set_status(id, told ? kept.status : model::check_status::critical,
                    told ? kept.output : "");
  local_.checks.at(id).has_result = told;
  changes.append(*added);
  return {};
}

void core::restore(const model::kept_local& kept, const kept_rules& rules,
                   std::uint64_t wall_ms) {
  model::probe_changes changes;
  // At a reload nothing was read from the disk, and what is known stays.
  for (auto& [id, expires_ms] : kept.expiries.by_check)
    // As in Consul, an expired check of a configuration file starts over with
    // its configured status.
    if (expires_ms > wall_ms || !local_.checks.contains(id))
      expiries_.by_check.emplace(id, expires_ms);
  for (auto& one : kept.services) {
    auto& id = one.service.id;
    auto why = restore_service(one, rules, changes);
    if (why.empty())
      continue;
    out_.warnings.push_back("discarding persisted service: service=" + id +
                            " error=\"" + why + "\"");
    keep_service(id);
  }
  for (auto& one : kept.checks) {
    auto& id = one.definition.id;
    auto why = restore_check(one, rules, wall_ms, changes);
    if (why.empty())
      continue;
    out_.warnings.push_back("discarding persisted check: check=" + id +
                            " error=\"" + why + "\"");
    if (!id.empty())
      keep_check(id);
  }
  for (const auto& id : kept.unsynced_tags)
    unsynced_tags_.emplace(id, next_number_);
  follow(changes);
  begin_resumption(kept);
}

} // namespace praetor::agent
