#pragma once

#include "actors/runtime/loop.hpp"

namespace praetor::actors::io {

/// Where actors run, and their clock. A simulated node has no loops.
struct loop_ref {
  io::loop* loop = nullptr;
  clock* time = nullptr;
};

} // namespace praetor::actors::io
