#pragma once

// Converts messages of actors to frames of `link` and back, by CAF's
// serializer. Any thread.

#include "actors/transport/link_frame.hpp"

#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>

namespace praetor::actors::io {

/// Appends the message as a frame. Fails, and appends nothing, if it is larger
/// than a frame may be or has a type that is not in type_table.hpp. An answer
/// that is an error becomes a `failure` frame.
status append_frame(caf::actor_system& system, std::vector<char>& out,
                    frame_header header, const caf::type_erased_tuple& what);

/// Decodes the payload of a frame of this kind. A `failure` becomes a message
/// with one error.
result<caf::message> read_payload(caf::actor_system& system, frame_kind kind,
                                  std::string_view payload);

/// The same for a mailbox, without a sender.
result<caf::mailbox_element_ptr> read_element(caf::actor_system& system,
                                              frame_kind kind,
                                              std::string_view payload);

/// Appends the answer to a request, or an error if it cannot be encoded.
void append_answer(caf::actor_system& system, std::vector<char>& out,
                   std::uint64_t id, const caf::type_erased_tuple& what);

} // namespace praetor::actors::io
