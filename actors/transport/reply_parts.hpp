#pragma once

// Replies that are longer than a frame between nodes: whoever asked gets the
// first part and fetches the rest piece by piece, so that other replies of the
// same connection never wait for long. A request says that its sender can do
// this. Only the carrier `basp` needs it, because `link` sends parts itself
// (reply_queue.hpp).

#include "actors/base/clock.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "protocol/base/prng.hpp"

#include <functional>
#include <map>

namespace praetor::actors {

/// Of requests whose sender fetches further parts.
inline constexpr const char* takes_parts_header = "X-Praetor-Takes-Parts";

/// Longer bodies go in parts: `io::frame_bytes_max` has room for this and the
/// rest of a reply.
inline constexpr std::size_t whole_body_bytes_max = std::size_t{12} << 20;
inline constexpr std::size_t body_part_bytes = std::size_t{1} << 20;

/// How long the rest waits to be fetched. On a distant link with packet loss,
/// the previous part can take a minute.
inline constexpr span rest_kept_for = std::chrono::minutes(2);

/// The rests of long replies, at the server.
class reply_rests {
public:
  using body_ptr = std::shared_ptr<const std::string>;

  explicit reply_rests(std::uint64_t seed) : chance_(seed) {}

  /// The reply with the first part of the body.
  remote_reply begin(remote_reply head, body_ptr body, instant now);
  /// The next part, if this asks for one.
  std::optional<remote_reply> next(const remote_request& asked, instant now);
  /// Drops what nobody fetches; true if something is left.
  bool expire(instant now);

private:
  struct rest {
    body_ptr body;
    std::size_t sent = 0;
    instant until{};
  };

  remote_reply part_of(std::uint64_t id, remote_reply head, instant now);

  prng chance_;
  std::map<std::uint64_t, rest> kept_;
};

bool is_partial(const remote_reply& reply);

/// Fetches what is missing of the reply from the server that gave it, and calls
/// `done` with all of it. The parts are charged to the request's client.
void complete_reply(caf::scheduled_actor* self, const rpc_server_actor& from,
                    const remote_request& request, const remote_reply& given,
                    std::function<void(const remote_reply&)> done);

} // namespace praetor::actors
