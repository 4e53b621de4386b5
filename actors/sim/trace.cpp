#include "actors/sim/trace.hpp"

#include "protocol/base/bytes.hpp"

#include <cstdio>

namespace praetor::actors::sim {

void trace::note_bytes(std::string_view bytes) {
  mix(std::uint64_t{crc32c(bytes)} << 32 ^ bytes.size());
}

void trace::write(instant at, const std::string& text) {
  sink_(seconds_text(at) + " " + text + "\n");
}

std::string seconds_text(instant at) {
  auto passed = at.time_since_epoch() - std::chrono::hours(1);
  auto us = std::chrono::duration_cast<std::chrono::microseconds>(passed);
  char text[32];
  std::snprintf(text, sizeof text, "%lld.%06lld",
                static_cast<long long>(us.count() / 1'000'000),
                static_cast<long long>(us.count() % 1'000'000));
  return text;
}

} // namespace praetor::actors::sim
