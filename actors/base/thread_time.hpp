#pragma once

#include "protocol/base/time.hpp"

#include <ctime>

namespace praetor::actors {

/// It does not advance while the thread is preempted, but takes a system call.
inline span thread_cpu_time() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + span(time.tv_nsec);
}

} // namespace praetor::actors
