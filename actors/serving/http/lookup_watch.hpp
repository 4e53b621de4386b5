#pragma once

// Records the lookups of a session whose results ACLs may have hidden.

#include <cstdint>
#include <memory>

namespace praetor::health {
enum class lookup_target : std::uint8_t;
}
namespace praetor::http {
struct rendered;
struct routed;
} // namespace praetor::http

namespace praetor::actors {

struct http_session_state;

class lookup_watch {
public:
  void begin(http_session_state& session, const http::routed& routed);
  /// Without a response, the client has disconnected.
  void end(http_session_state& session, const http::rendered* response);

private:
  std::shared_ptr<const void> waiter_;
  std::uint32_t name_bytes_ = 0; // at the end of the path
  health::lookup_target target_{};
  bool is_anonymous_ = false;
};

} // namespace praetor::actors
