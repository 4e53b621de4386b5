// A restart of the agent says nothing about the health of its services. So a
// check that has not run yet takes its status from the catalog, and until it
// has one, no command carries the assumed status there.

#include "protocol/agent/core.hpp"

#include <algorithm>

namespace praetor::agent {

void core::begin_resumption() {
  for (const auto& [id, check] : local_.checks) {
    auto kind = check.definition.kind();
    // Without an unexpired report, a TTL check has nothing to continue.
    const bool can_resume =
        kind == "ttl"     ? check.from_files && expiries_.by_check.contains(id)
        : kind == "alias" ? !status_of_alias(id)
                          : !kind.empty();
    if (can_resume && !check.has_result && !check.is_tag_check())
      unknown_checks_.insert(id);
  }
}

void core::resume_statuses(const check_lookup& in_catalog) {
  if (unknown_checks_.empty())
    return;
  withheld_services_.clear(); // the comparison finds what they have to send
  std::erase_if(unknown_checks_, [&](const std::string& id) {
    const auto& check = local_.checks.at(id);
    auto kind = check.definition.kind();
    auto known = in_catalog(id);
    // The agent's token may be unable to read the check, so wait for the probe.
    if (!known || known->service_id != check.record.service_id ||
        known->type != check.record.type ||
        !model::check_status::is_known(known->status))
      return kind == "ttl" || kind == "alias";
    local_.set_status(id, known->status, known->output);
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
