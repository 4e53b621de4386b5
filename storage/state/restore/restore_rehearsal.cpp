#include "storage/state/restore/restore_rehearsal.hpp"

#include "protocol/model/filter/filter_text.hpp"

namespace praetor::storage {
namespace {

// A registration replaces any instance and any check that has the same ID.
status check_ids_available(const model::catalog_register& command,
                           const catalog_table& catalog) {
  PRAETOR_ASSERT(command.service);
  const auto& node = command.node.name;
  auto check_owner = [&](const std::string& kind, const std::string& id,
                         const catalog_table::service_ptr& owner) -> status {
    if (owner && model::equal_folded(owner->name, command.service->name))
      return {};
    return fail(
        errc::conflict,
        kind + " " + model::quoted(id) + " on node " + model::quoted(node) +
            " now belongs to " +
            (owner ? "service " + model::quoted(owner->name) : "the node") +
            ": deregister it first");
  };
  if (auto stored = catalog.service(node, command.service->id))
    if (auto ok = check_owner("instance", stored->id, stored); !ok)
      return ok;
  for (const auto& check : command.checks)
    if (auto stored = catalog.check(node, check.id))
      if (auto ok = check_owner("check", check.id,
                                catalog.service(node, stored->service_id));
          !ok)
        return ok;
  return {};
}

} // namespace

status status_of(const model::outcome& outcome) {
  if (outcome.failure.code != errc::ok)
    return outcome.failure;
  if (!outcome.failures.empty())
    return fail(errc::conflict, outcome.failures.front().text);
  return {};
}

restore_rehearsal::restore_rehearsal(state current, write_check prepare)
    : current_(std::move(current)), prepare_(std::move(prepare)) {
  current_.journal.end(); // the copy must not append to the server's history
}

status restore_rehearsal::try_apply(model::command command) {
  if (auto ok = prepare_(command, current_); !ok)
    return ok;
  if (const auto* registration = std::get_if<model::catalog_register>(&command))
    if (auto ok = check_ids_available(*registration, current_.catalog); !ok)
      return ok;
  auto next = current_;
  model::change_set changes;
  auto outcome = storage::apply(next, next.applied + 1, command, changes);
  if (auto ok = status_of(outcome); !ok)
    return ok;
  // That would also release or delete the session's keys and queries.
  if (!outcome.ended_sessions.empty())
    return fail(errc::conflict,
                "session " + outcome.ended_sessions.front() +
                    " depends on a check that would be removed or become "
                    "critical: destroy the session first");
  current_ = std::move(next);
  applied_.push_back(std::move(command));
  return {};
}

void restore_rehearsal::attempt(const std::string& part,
                                model::command command) {
  if (auto ok = try_apply(command); !ok)
    failed_.push_back({part, std::move(command), ok.failure()});
}

void restore_rehearsal::add(const std::string& part,
                            std::vector<model::command> commands) {
  for (auto& command : commands)
    attempt(part, std::move(command));
}

result<std::vector<model::command>> restore_rehearsal::finish() && {
  while (!failed_.empty()) {
    auto waiting = std::exchange(failed_, {});
    for (auto& retry : waiting)
      attempt(retry.part, std::move(retry.command));
    if (failed_.size() == waiting.size()) {
      const auto& first = failed_.front();
      return fail(first.cause.code, "failed to restore " +
                                        model::quoted(first.part) + ": " +
                                        first.cause.text);
    }
  }
  current_ = state(); // frees its copies of the restored values
  return std::move(applied_);
}

} // namespace praetor::storage
