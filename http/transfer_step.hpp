#pragma once

// A snapshot archive travels between an HTTP session and the server that saves
// or restores it as a series of steps. Each step repeats the client's request
// with one chunk, so it is routed and authorized like any other request.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::http {

/// In a request, an encoded `transfer_step`. In a response, the ID of a
/// transfer that needs more steps. Clients can neither set nor see it.
inline constexpr const char* transfer_header = "X-Praetor-Transfer";

/// A step takes a round trip, and delays other requests on its connection.
inline constexpr std::size_t transfer_chunk_bytes = std::size_t{2} << 20;

struct transfer_step {
  enum class kind : std::uint8_t {
    /// Ends an upload. Without an ID, the only step: the archive is sent whole.
    last,
    more,
    cancel,
  };

  kind type = kind::last;
  std::uint64_t offset = 0; // of the chunk in the archive
  /// The server's node ID, a slash and a secret; empty in the first step.
  std::string id = {};

  std::string_view server() const {
    return std::string_view(id).substr(0, id.rfind('/'));
  }
  friend bool operator==(const transfer_step&, const transfer_step&) = default;
};

/// "TYPE OFFSET ID", with the type as a digit.
std::string encode_transfer_step(const transfer_step& step);
std::optional<transfer_step> parse_transfer_step(std::string_view text);

} // namespace praetor::http
