#pragma once

// A client of our own HTTP API that needs no socket: its session's stream ends
// in the actor that asks. So it is told what any client with its token is told,
// on servers and on client agents.

#include "actors/messages/interfaces.hpp"

#include <functional>
#include <optional>
#include <string>

namespace praetor::actors {

/// Parts of an answer name the client that asked, for actors with several:
///   caf::reacts_to<at::received, std::uint64_t, received_bytes>
///   caf::reacts_to<at::closed, std::uint64_t>
class own_api {
public:
  using opener = std::function<http_session_actor()>;

  struct answer {
    int status = 0;
    std::string index; // for the next question; or the hash of the content
    std::string hash;
    std::string body;
    bool denies_by_default = false; // a connection that no intention matches
  };

  own_api() = default;
  own_api(opener open, caf::weak_actor_ptr to, std::uint64_t number)
      : open_(std::move(open)), to_(std::move(to)), number_(number) {}
  own_api(own_api&&) = default;
  own_api& operator=(own_api&&) = default;
  /// The session hears that its client is gone.
  ~own_api() { drop(); }

  /// Asks for this path and query; an empty token is none. With `uses_cache`,
  /// the agent's views serve the request, also while no server is reachable.
  void get(const std::string& target, const std::string& token,
           bool uses_cache = false);
  /// Nothing: not all of the answer is here.
  std::optional<answer> take(const received_bytes& part);
  /// Bytes of the answer so far.
  std::size_t arrived() const { return arriving_.size(); }
  /// False once the session was dropped: what comes from it counts no more.
  bool is_open() const { return session_ != nullptr; }
  void drop();
  /// The session has ended by itself.
  void forget() { session_ = nullptr; }

private:
  opener open_;
  caf::weak_actor_ptr to_;
  std::uint64_t number_ = 0;
  http_session_actor session_; // null between two
  std::string arriving_;
};

} // namespace praetor::actors
