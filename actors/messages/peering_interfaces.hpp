#pragma once

// The handle of the actor that runs cluster peerings. All messages are local.

#include "actors/messages/atoms.hpp"
#include "http/peering_action.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/records.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

namespace praetor::actors {

/// An operator's request. The sender has authorized it, and has validated the
/// name and the metadata.
struct peering_request {
  using verb_of = http::peering_action::verb_of;
  verb_of verb = verb_of::generate_token;
  std::string name;
  model::string_map meta;
  std::vector<std::string> external_addresses; // for `generate_token`
  std::string token;                           // for `establish`
};

struct peering_reply {
  /// `errc::no_leader` if this server is not the leader.
  error failure{errc::ok, {}};
  std::string token; // from `generate_token`
};

struct peering_streams {
  std::map<std::string, http::peering_stream_status> by_name;
};

using peering_actor = caf::typed_actor<
    caf::replies_to<at::call, peering_request>::with<peering_reply>,
    /// Empty on a follower.
    caf::replies_to<at::report>::with<peering_streams>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::peering_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::peering_reply)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::peering_streams)
