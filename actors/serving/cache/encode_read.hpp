#pragma once

// The answer to a read at one state, as far as whoever asks may see it.

#include "actors/messages/read_interfaces.hpp"

namespace praetor::actors {

http::rendered_ptr encode_read(const http::read_action& asked,
                               const storage::state& state,
                               const std::optional<reader_rights>& from);

/// Why whoever asks may not; null: may.
http::rendered_ptr refused(const http::read_action& asked,
                           const reader_rights& from);

} // namespace praetor::actors
