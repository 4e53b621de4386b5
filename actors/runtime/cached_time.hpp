#pragma once

#include "actors/base/lab_machine.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors::io {

/// The start of the loop's current turn, which costs no clock read. It is not
/// comparable with `loop::now`. On the loop's thread only.
inline instant cached_time(loop& on) {
  if (own_lab_machine != nullptr) [[unlikely]]
    return own_lab_machine->now;
  return instant(std::chrono::milliseconds(uv_now(on.raw())));
}

} // namespace praetor::actors::io
