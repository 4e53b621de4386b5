#include "actors/sim/trace.hpp"

#include <cstdio>
#include <cstring>

namespace praetor::actors::sim {

void trace::note_bytes(std::string_view bytes) {
  mix(bytes.size());
  std::uint64_t word = 0;
  for (; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
    std::memcpy(&word, bytes.data(), sizeof word);
    mix(word);
  }
  word = 0;
  for (unsigned char byte : bytes)
    word = word << 8 | byte;
  mix(word);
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
