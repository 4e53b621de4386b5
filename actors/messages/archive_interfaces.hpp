#pragma once

// The typed handle of the actor that makes and restores archives of the state.

#include "actors/messages/atoms.hpp"
#include "actors/messages/proposal.hpp"
#include "actors/messages/published_state.hpp"
#include "http/rendered.hpp"
#include "http/transfer_step.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/stamp.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

namespace praetor::http {
struct key_restore_action;
}

namespace praetor::actors {

/// A state to be archived. Local.
struct archive_request {
  state_ptr state;
  std::uint64_t in_term = 0;
  bool for_consul = false;
  http::transfer_step step = {};
};

/// An archive that is to replace the whole state. Local.
struct full_restore_request {
  std::shared_ptr<const std::string> archive;
  model::stamp when;             // none: the cluster records no history
  http::transfer_step step = {}; // of which `archive` is the chunk
};

/// Parts of an archive that are to be restored. Without any, this is the dry
/// run of a whole restore. Local.
struct part_request {
  std::shared_ptr<const std::string> archive;
  std::vector<std::string> only; // "kv/app/"
  state_ptr now;                 // the state that they replace parts of
  std::string secret;            // of the token of whoever asks
  std::int64_t time = 0;         // in nanoseconds since 1970
  bool pretty = false;
  bool is_dry_run = false;
  model::stamp when;
  http::transfer_step step = {}; // of which `archive` is the chunk
};

/// Keys that are restored from the journal. Local.
struct keys_request {
  std::shared_ptr<const http::key_restore_action> asked;
  std::shared_ptr<const published_state> source;
  model::rights who; // null: may do everything
  model::stamp when;
};

/// Makes and restores archives of the whole state, the backups of operators,
/// and restores earlier versions of keys.
using snapshot_archiver_actor = caf::typed_actor<
    /// Cancels the transfer with this ID.
    caf::reacts_to<at::unwatch, std::string>,
    /// To itself: expire idle transfers.
    caf::reacts_to<at::tick>,
    /// To itself: the response resumes a long job after the waiting messages.
    caf::replies_to<at::flush>::with<bool>,
    /// Responds with the next chunk of an archive. Local.
    caf::replies_to<at::save, archive_request>::with<http::rendered_ptr>,
    /// Replaces the whole state by that of an archive, through the log. Answers
    /// once that is done, or why it failed. Local.
    caf::replies_to<at::install,
                    full_restore_request>::with<http::rendered_ptr>,
    /// Makes parts of the state what they are in an archive. Local.
    caf::replies_to<at::install, part_request>::with<http::rendered_ptr>,
    /// Makes keys what they were at an earlier index. Local.
    caf::replies_to<at::install, keys_request>::with<http::rendered_ptr>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::archive_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::full_restore_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::part_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::keys_request)
