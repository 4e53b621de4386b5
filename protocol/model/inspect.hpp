#pragma once

// The serialization of the model's structs in messages between actors. The
// functions are templates over any inspector, so no header of the actor
// framework is needed here. Binding every field makes a forgotten one a compile
// error.

#include "protocol/model/command.hpp"

namespace praetor {

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, error& x) {
  // The cause is not part of the wire format.
  auto& [code, text, local_cause] = x;
  return f(code, text);
}

namespace model {

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, kv_entry& x) {
  auto& [key, value, flags, lock_index, session, created, modified] = x;
  // A message that is being sent may be shared, so it is only read.
  if constexpr (Inspector::reads_state)
    return f(key, value, flags, lock_index, *session, created, modified);
  else
    return f(key, value, flags, lock_index, *session.edit(), created, modified);
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, operation_failure& x) {
  auto& [operation, text] = x;
  return f(operation, text);
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, released_lock& x) {
  auto& [key, delay] = x;
  return f(key, delay);
}

/// Results are sent in the format that the log has for such records.
template <class Inspector>
std::enable_if_t<Inspector::reads_state, typename Inspector::result_type>
inspect(Inspector& f, outcome& x) {
  auto& [index, accepted, failure, results, failures, released, ended] = x;
  auto bytes = encode(results);
  return f(index, accepted, failure, bytes, failures, released, ended);
}
template <class Inspector>
std::enable_if_t<Inspector::writes_state, typename Inspector::result_type>
inspect(Inspector& f, outcome& x) {
  auto& [index, accepted, failure, results, failures, released, ended] = x;
  std::string bytes;
  auto failed = f(index, accepted, failure, bytes, failures, released, ended);
  auto read = decode_results(bytes);
  if (read)
    results = *std::move(read);
  else
    failure =
        fail(errc::corrupt, "failed to decode the results of a transaction (" +
                                std::to_string(bytes.size()) + " bytes)");
  return failed;
}

} // namespace model
} // namespace praetor
