// The functions that praetor uses and glibc 2.28 lacks. The headers in compat/
// give them private symbol names, so they never replace those of the system.

#include <algorithm>
#include <cstdlib>
#include <dirent.h>
#include <dlfcn.h>
#include <malloc.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

template <class Function>
Function* system_function(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_DEFAULT, name));
}

} // namespace

extern "C" pid_t praetor_gettid() {
  return static_cast<pid_t>(syscall(SYS_gettid));
}

extern "C" void praetor_closefrom(int lowest) {
  auto* list = opendir("/proc/self/fd");
  if (!list)
    std::abort(); // as glibc does
  long highest = 0;
  while (const auto* entry = readdir(list))
    highest = std::max(highest, std::strtol(entry->d_name, nullptr, 10));
  closedir(list);
  for (int descriptor = lowest; descriptor <= highest; ++descriptor)
    close(descriptor);
}

extern "C" struct mallinfo2 praetor_mallinfo2() {
  if (auto* native = system_function<decltype(mallinfo2)>("mallinfo2"))
    return native();
  // These totals wrap around at 4 GiB.
  auto narrow = system_function<struct mallinfo()>("mallinfo")();
  struct mallinfo2 wide = {};
  wide.hblkhd = static_cast<unsigned>(narrow.hblkhd);
  wide.uordblks = static_cast<unsigned>(narrow.uordblks);
  wide.fordblks = static_cast<unsigned>(narrow.fordblks);
  return wide;
}

// Without this, std::condition_variable converts every deadline to wall-clock
// time. Setting the clock back would then delay timers.
extern "C" int praetor_cond_clockwait(pthread_cond_t* condition,
                                      pthread_mutex_t* mutex, clockid_t clock,
                                      const timespec* deadline) {
  static auto* native = system_function<decltype(pthread_cond_clockwait)>(
      "pthread_cond_clockwait");
  if (native)
    return native(condition, mutex, clock, deadline);
  // Only glibc 2.28 and 2.29 get here. Both store the effect of
  // pthread_condattr_setclock in this bit, and read it at each wait. It stays
  // set, so a condition variable must be used with only one clock.
  constexpr unsigned monotonic_bit = 2;
  if (clock == CLOCK_MONOTONIC)
    __atomic_fetch_or(&condition->__data.__wrefs, monotonic_bit,
                      __ATOMIC_RELAXED);
  return pthread_cond_timedwait(condition, mutex, deadline);
}
