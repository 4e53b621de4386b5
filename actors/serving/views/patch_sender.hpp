#pragma once

// Turns a response with records into a patch for the agent that fetches them.

#include "actors/serving/open_request.hpp"
#include "protocol/model/record_set.hpp"

namespace praetor::actors {

class response_cache;

/// The records that an agent has.
struct patch_base {
  model::list_identity identity;                     // index 0: none
  std::shared_ptr<const std::string> inventory = {}; // in Base64
};

/// Returns nothing unless the fetch accepts records.
std::optional<patch_base> patch_base_of(const http::request& request,
                                        bool may_block);

/// Answers the call, at once or after a job on CAF's pool.
void send_patch(const open_request& call, response_cache& cache,
                const patch_base& held, const http::rendered& response,
                const http::read_source& source);

} // namespace praetor::actors
