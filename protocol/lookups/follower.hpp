#pragma once

// An agent's side of the notices.
//
// Invariant: a confirmed topic has had no change after its `changed_at` and up
// to `position`. A new session therefore names all topics in its first poll.

#include "protocol/base/prng.hpp"
#include "protocol/lookups/notices.hpp"

#include <set>
#include <unordered_map>

namespace praetor::notices {

class follower {
public:
  /// A waiting poll is replaced at most this often to add topics, and to reach
  /// an index.
  static constexpr span add_spacing = std::chrono::milliseconds(250);
  static constexpr span catch_up_spacing = std::chrono::milliseconds(20);
  /// A server sends no notices during a live migration. It is then asked again
  /// this often.
  static constexpr span unsupported_pause = std::chrono::seconds(30);

  explicit follower(std::uint64_t seed) : chance_(seed) {}

  /// For a copy that has all changes up to `index`.
  void follow(topic id, modify_index index);
  void unfollow(topic id);
  /// Forgets everything, because the servers' indexes have started over.
  void clear();

  /// Whether such a copy is known to be right at `position`.
  bool covers(topic id, modify_index index) const;
  /// Whether it may have missed a change.
  bool outdates(topic id, modify_index index) const;
  modify_index position() const { return position_; }
  /// A server is reporting each change.
  bool is_connected() const { return acknowledged_ > 0; }
  bool is_supported() const { return is_supported_; }
  /// Asks for a report even if nothing has changed.
  void catch_up() { must_catch_up_ = true; }

  /// When to call `take_poll`; `instant::max()`: never.
  instant next_poll() const;
  poll take_poll(instant now);
  /// The response to any other poll must be ignored.
  bool awaits(const poll& sent) const {
    return pending_ && sent.session == session_ && sent.number == number_;
  }
  void on_report(const poll& sent, const report& response);
  void on_failure(bool is_supported, instant now);

private:
  struct followed {
    modify_index changed_at = 0;
    bool is_confirmed = false;
  };
  enum class poll_kind : std::uint8_t { quick, waiting };

  void end_session();

  prng chance_;
  std::unordered_map<topic, followed> topics_;
  std::set<topic> added_; // since the last poll
  std::set<topic> removed_;
  modify_index position_ = 0;
  std::uint64_t session_ = 0;
  std::uint64_t number_ = 0;
  std::uint64_t acknowledged_ = 0;
  std::optional<poll_kind> pending_;
  instant sent_at_{};
  instant quick_at_{}; // when the last quick poll was sent
  instant retry_at_{};
  int failures_ = 0;
  bool must_catch_up_ = false;
  bool is_supported_ = true;
};

} // namespace praetor::notices
