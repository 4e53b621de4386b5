#pragma once

// The typed handle of the actor that makes those answers which take long.

#include "actors/messages/atoms.hpp"
#include "actors/messages/client_presence.hpp"
#include "actors/messages/shared_state.hpp"
#include "http/action.hpp"
#include "http/records/render.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include <optional>

namespace praetor::actors {

/// The rights of whoever reads.
struct reader_rights {
  result<model::rights> who = model::rights();
  bool lists_need_rights = false;
};

/// A read at one state. Local.
struct long_read {
  std::shared_ptr<const http::read_action> asked;
  state_ptr state;
  modify_index version = 0;          // equal ones mean equal answers
  std::optional<reader_rights> from; // none: everybody may see everything
  client_id client{};
  std::optional<presence_ref> presence = {}; // none: the read is always needed
};

using long_reader_actor = caf::typed_actor<
    /// Makes the answer.
    caf::replies_to<at::read, long_read>::with<http::rendered_ptr>,
    /// To itself: executes the next queued read.
    caf::reacts_to<at::tick>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::rendered_ptr)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::long_read)
