#pragma once

// Compresses answers on CAF's pool where that takes long, so that no loop
// stands still meanwhile.

#include "actors/serving/cache/response_cache.hpp"
#include "actors/serving/open_request.hpp"
#include "http/message.hpp"

#include <functional>

namespace praetor::actors {

/// Sessions compress answers up to this size themselves: it takes less than a
/// millisecond.
inline constexpr std::size_t quick_gzip_bytes_max = 16u << 10;

/// Whether the client wants the answer compressed, and that takes long.
bool takes_long_to_compress(const http::request& asked,
                            const http::rendered& answer);

/// Removes the request's Accept-Encoding header, so that its answer is sent as
/// it is.
void drop_accepted_codings(http::request& asked);

/// The compressed answer if this thread has one; otherwise null.
http::rendered_ptr find_compressed(const http::rendered& plain);

/// Calls `done` with the compressed response in a later turn of the request's
/// actor, or with `plain` if the pool is overloaded. Requests for the same body
/// share the work.
void compress(const open_request& call, response_cache& readers,
              client_id client, const http::rendered_ptr& plain,
              std::function<void(const http::rendered_ptr&)> done);

/// A blocking or cached read from this host. Go clients accept gzip by default,
/// and compressing each change would cost more than all other work for it.
bool is_local_watch(const http::request& request, const std::string& address);

} // namespace praetor::actors
