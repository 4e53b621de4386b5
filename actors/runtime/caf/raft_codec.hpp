#pragma once

// Writes and reads most of what nodes send: appends, votes, forwarded
// requests and DNS queries, and the responses. The bytes are those of
// CAF's serializer, which takes several times as long: it makes a virtual call
// for each field and looks each type up by name.

#include <caf/mailbox_element.hpp>

#include <string_view>
#include <vector>

namespace praetor::actors::io {

/// Appends the payload of a frame. False, and appends nothing, for any other
/// message.
bool write_frequent(std::vector<char>& out, const caf::type_erased_tuple& what);

/// Null unless the payload is one whole message of these types. It has no
/// sender, and is no request.
caf::mailbox_element_ptr read_frequent(std::string_view payload);

} // namespace praetor::actors::io
