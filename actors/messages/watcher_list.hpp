#pragma once

// The clients of blocking queries, as operators are shown them.

#include "http/rendered.hpp"
#include "protocol/base/time.hpp"

#include <caf/allowed_unsafe_message_type.hpp>

namespace praetor::http {
struct read_action;
namespace agent {
struct list_watchers;
}
} // namespace praetor::http

namespace praetor::actors {

/// The longest name that a client may give itself; the rest is cut.
inline constexpr std::size_t client_name_bytes_max = 64;

struct waiting_client {
  std::string node; // the agent that it asked
  std::string address;
  std::string name; // from `?client=`
  bool is_forwarded = false;
  friend auto operator<=>(const waiting_client&,
                          const waiting_client&) = default;
};
using waiting_client_ptr = std::shared_ptr<const waiting_client>;

inline std::string_view client_name(const http::request& asked) {
  return asked.query_value("client").substr(0, client_name_bytes_max);
}

struct seen_watcher {
  waiting_client_ptr client;
  std::shared_ptr<const http::read_action> asked;
  modify_index index = 0; // the newest that it has seen
  /// When it was answered or went away; nothing: it waits.
  std::optional<instant> left;
};

/// Local.
struct watcher_list {
  std::vector<seen_watcher> all;
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::watcher_list)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::agent::list_watchers)
