#pragma once

// What an entry of the log says beside its command: when it was proposed, and
// for whom. The journal of changes keeps both. A leader without a journal
// writes entries without a stamp.

#include "protocol/base/result.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/command.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace praetor::model {

/// Who asked for a change. A change that a server or an agent made by itself
/// has no token and no address.
struct author {
  std::string accessor; // of the token
  std::string node;     // the agent that was asked
  std::string address;  // of the client, without its port
  std::string user =
      {}; // of the token, which may expire before the change does
  friend auto operator<=>(const author&, const author&) = default;
};
using author_ptr = std::shared_ptr<const author>;

/// Stands for the owner of a client agent's host, who has no ACL token.
inline constexpr const char* host_owner_accessor = "host-owner";

/// The log and the history store the user, if any, after the accessor.
std::string stored_accessor(const author& by);
/// Returns the accessor and the user.
std::pair<std::string_view, std::string_view>
split_accessor(std::string_view stored);

/// The longest address that is kept; a name of a node may be longer.
inline constexpr std::size_t author_address_bytes_max = 64;

struct stamp {
  wall_ns at = 0; // 0: the entry has none
  author_ptr by;  // null: unknown
  explicit operator bool() const { return at != 0; }
};

/// A command as the log has it.
std::string encode(const stamp& when, const command& what);
/// The same, from an encoded command without a stamp.
std::string with_stamp(const stamp& when, std::string_view command);

/// When an entry says that it was proposed; 0 if it does not.
wall_ns stamped_at(std::string_view entry);

/// The node of the entry's author; empty if it has none.
std::string stamped_node(std::string_view entry);

/// How far the clock of another server may be off before the leader corrects
/// its stamps.
inline constexpr span clock_skew_max = std::chrono::seconds(5);

/// The same command with a stamp. One that has a stamp keeps it, unless that is
/// far from `now`.
std::shared_ptr<const std::string>
stamped(const std::shared_ptr<const std::string>& command, wall_ns now);

/// The same command without a stamp.
std::shared_ptr<const std::string>
unstamped(const std::shared_ptr<const std::string>& command);

struct logged_command {
  stamp when;
  command what;
};

/// Reads an entry of the log, with or without a stamp. If its author is equal
/// to the `likely` one, it shares that.
result<logged_command> decode_logged(std::string_view entry,
                                     const author_ptr& likely = {});
/// An empty command of the same kind as the entry's, at a constant cost.
command command_kind(std::string_view entry);
/// Whether the entry may have too many fields to decode on the Raft thread.
bool is_slow_to_decode(std::string_view entry);

} // namespace praetor::model
