#pragma once

// Reads whose response is a set of records instead of a body.

#include "actors/base/clock.hpp"
#include "actors/messages/read_interfaces.hpp"
#include "actors/serving/open_request.hpp"
#include "storage/state/views/list_store.hpp"

namespace praetor::actors {

class response_cache;

/// The limit for the records of views, on a server and on an agent.
std::size_t record_bytes_limit(std::uint64_t usable_memory);

/// Makes the read respond with records, if its result can be listed.
void prefer_records(http::read_action& read);
/// After that, for the value of `view_protocol::sample_header`.
void allow_sample(http::read_action& read, std::string_view number);

/// A server's lists. Its loops and workers share them.
class record_reader {
public:
  record_reader(const clock& time, std::size_t bytes_max);

  /// Returns nothing if the result must be rendered whole, and null if
  /// `is_quick` is set and the read takes long. The token must be valid.
  std::optional<http::rendered_ptr>
  read(const http::read_action& action, const storage::state& state,
       const std::optional<reader_rights>& rights, client_id client,
       bool is_quick);
  storage::list_store& lists() { return lists_; }

private:
  const clock& time_;
  storage::list_store lists_;
};

/// Responds with the JSON of the records that a view has.
void respond_with_records(const open_request& call, response_cache& cache,
                          const std::string& view_key,
                          const http::rendered_ptr& head,
                          const http::read_source& source);

} // namespace praetor::actors
