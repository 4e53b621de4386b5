#pragma once

// Decides by which command keys are restored. The first one lists only what
// differs, and is not accepted if somebody writes there before it is applied.
// Where many write, such a command would never pass. So the next one lists all
// keys: what was written meanwhile gives way, and the outcome names it. That
// one needs the right to write the whole tree.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/key_restore.hpp"
#include "protocol/model/stamp.hpp"
#include "storage/state/store.hpp"

#include <variant>

namespace praetor::storage {

class key_restorer {
public:
  /// `who` is null if everybody may do everything.
  key_restorer(model::key_restore_request asked, model::rights who,
               model::stamp when)
      : asked_(std::move(asked)), who_(std::move(who)), when_(std::move(when)) {
  }

  /// The next command, or the outcome if there is nothing to propose.
  std::variant<model::command, model::outcome> next(const state& now);
  /// The answer after the command was applied. Nothing: it was not accepted,
  /// and the next one may be.
  std::optional<model::outcome> answer_to(const model::outcome& done) const;

  /// The keys as they were, once they are looked up.
  const model::kv_list& then() const { return then_; }

private:
  status look_back(const state& now);
  bool is_allowed(const state& now, const model::command& command) const;
  std::optional<model::command> if_proposable(const state& now,
                                              model::command command) const;
  std::optional<model::command>
  command_for(const state& now, const model::keys_restore& differing) const;
  std::string subject() const;

  model::key_restore_request asked_;
  model::rights who_;
  model::stamp when_;
  model::kv_list then_;
  int attempts_ = 0;
};

} // namespace praetor::storage
