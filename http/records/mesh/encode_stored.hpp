#pragma once

#include "protocol/model/stored_types.hpp"

namespace praetor::http {

/// Encodes new input as the API shows it. An empty list or object has no text.
/// Do not store a decoded value again: it lacks the unknown members.
template <class T>
model::stored_json<T> to_stored(const T& value);

} // namespace praetor::http
