#include "storage/state/kv/key_restorer.hpp"

#include "protocol/model/acl/permitted.hpp"
#include "storage/state/acl/acl_access.hpp"
#include "storage/state/kv/key_restore.hpp"

namespace praetor::storage {
namespace {

// Commands with what differs alone, for trees that are too large for others.
constexpr int attempts_max = 10;

model::outcome refusal(error why) {
  return {.accepted = false, .failure = std::move(why)};
}

/// What would happen if nobody else wrote.
model::outcome try_out(const state& now, const model::keys_restore& what) {
  auto changed = now; // shares all nodes
  model::change_set changes;
  model::outcome out;
  out.index = newest_index(now);
  restore_keys(changed, out.index + 1, what, changes, out);
  return out;
}

bool has_changed_after(const journal& history, const model::keys_restore& what,
                       modify_index index) {
  model::change_filter filter{.prefixes = {what.name}};
  if (!what.is_tree)
    filter.key = what.name;
  return !history.recent().each_after(index, filter, [](const auto& change) {
    return change.kind != model::change_kind::key;
  });
}

} // namespace

std::string key_restorer::subject() const {
  auto& what = asked_.what;
  return (what.is_tree ? "the keys with the prefix \"" : "the key \"") +
         what.name + "\"";
}

status key_restorer::look_back(const state& now) {
  auto newest = newest_index(now);
  auto& journal = now.journal;
  if (!when_ || !journal.is_kept())
    return fail(errc::not_found,
                "the change history is disabled: journal.enabled is false");
  if (asked_.at > newest)
    return bad_input("index " + std::to_string(asked_.at) +
                     " is greater than the current index " +
                     std::to_string(newest));
  auto then = keys_then(now, asked_.what, asked_.at);
  if (!then)
    return then.failure();
  then_ = *std::move(then);
  return {};
}

bool key_restorer::is_allowed(const state& now,
                              const model::command& command) const {
  return !who_ || !refused(now, *who_, command);
}

std::optional<model::command>
key_restorer::if_proposable(const state& now, model::command command) const {
  if (!is_allowed(now, command) ||
      model::encode(when_, command).size() > model::command_bytes_max)
    return std::nullopt;
  return command;
}

std::optional<model::command>
key_restorer::command_for(const state& now,
                          const model::keys_restore& differing) const {
  PRAETOR_ASSERT(attempts_ > 0);
  std::optional<model::command> command;
  if (attempts_ == 1)
    command = if_proposable(now, differing);
  if (!command && !asked_.unchanged_since)
    command = if_proposable(now, all_keys(asked_.what, then_));
  if (!command && attempts_ > 1)
    command = if_proposable(now, differing);
  return command;
}

std::variant<model::command, model::outcome>
key_restorer::next(const state& now) {
  PRAETOR_ASSERT(attempts_ < attempts_max);
  if (attempts_ == 0)
    if (auto ok = look_back(now); !ok)
      return refusal(ok.failure());
  ++attempts_;
  if (auto newest = newest_change(now, asked_.what);
      asked_.unchanged_since && newest > *asked_.unchanged_since)
    return refusal(fail(errc::conflict, subject() + " changed at index " +
                                            std::to_string(newest)));
  auto differing = differing_keys(now, asked_.what, then_);
  if (auto denied = who_ ? refused(now, *who_, differing) : std::nullopt) {
    return *std::move(denied);
  }
  auto tried = try_out(now, differing);
  // A name that matches nothing, then or since, is probably mistyped. Only a
  // token that may write the name learns that.
  if (then_.empty() && differing.gone.empty() &&
      is_allowed(now, all_keys(asked_.what, then_)) &&
      !has_changed_after(now.journal, asked_.what, asked_.at))
    return refusal(bad_input(subject() + " did not exist at index " +
                             std::to_string(asked_.at) + " or later"));
  if (asked_.is_dry_run || tried.results.empty())
    return tried;
  if (auto command = command_for(now, differing))
    return *std::move(command);
  return refusal(fail(errc::too_large,
                      "restoring " + subject() + " exceeds the limit of " +
                          std::to_string(model::command_bytes_max) +
                          " bytes for one Raft log entry: restore smaller "
                          "prefixes one at a time"));
}

std::optional<model::outcome>
key_restorer::answer_to(const model::outcome& done) const {
  if (done.accepted || done.failure.code != errc::ok)
    return done;
  if (!asked_.unchanged_since && attempts_ < attempts_max)
    return std::nullopt;
  return refusal(fail(errc::conflict, "another client changed " + subject() +
                                          " during the restore; try again"));
}

} // namespace praetor::storage
