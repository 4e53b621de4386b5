#pragma once

// The answer to a read at one state, as far as whoever asks may see it.

#include "actors/messages/read_interfaces.hpp"
#include "http/read_action.hpp"

namespace praetor::actors {

/// Returns null if it is canceled.
http::rendered_ptr encode_read(const http::read_action& asked,
                               const storage::state& state,
                               const std::optional<reader_rights>& from,
                               const cancel_check& is_canceled = {});

/// Whether the response reveals that ACLs have removed records from it.
bool reports_filtering(const http::read_action& read);

/// Adds the state of the query's peering, and whether ACLs hide records.
http::rendered_ptr with_result_headers(http::rendered_ptr response,
                                       const http::read_action& read,
                                       const storage::state& state,
                                       const std::optional<reader_rights>& from,
                                       bool hides_records);

/// `exceeds` says whether a read is larger than a multiple of what a loop reads
/// itself.
job_size size_by(const std::function<bool(std::size_t factor)>& exceeds);

/// Counts up to many thousands of records, so it is not for a loop.
job_size size_of_read(const storage::state& state,
                      const model::read_query& query);

/// A queued job reads a newer state than the one in which its token was
/// resolved, so its response is discarded unless this holds afterwards.
inline bool are_same_rights(const result<model::rights>& before,
                            const result<model::rights>& now) {
  return before && now && *before == *now;
}

/// Why whoever asks may not; null: may.
http::rendered_ptr refused(const http::read_action& asked,
                           const reader_rights& from);

} // namespace praetor::actors
