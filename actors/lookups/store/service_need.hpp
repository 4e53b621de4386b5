#pragma once

#include <cstdint>

namespace praetor::actors {

/// What a DNS query for a service needs from a server.
enum class service_need : std::uint8_t {
  nothing,
  /// The copy is missing or outdated. The response is rendered once it is not.
  records,
  /// The copy seems current, but may not answer alone. The query is forwarded,
  /// which costs less than decoding the copy, and the reply shows whether the
  /// records have changed after all.
  confirmation,
  /// Records cannot answer it, as for a huge service or any other name. The
  /// query is forwarded, and its response is stored.
  packet,
};

} // namespace praetor::actors
