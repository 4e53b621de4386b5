#include "actors/profile/stack_sampler.hpp"

#include "actors/base/crash.hpp"
#include "actors/profile/symbols.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <pthread.h>
#include <thread>

// Sanitizers stand between a thread and its signals, and between a stack and
// whoever walks it. The end-to-end tests have profiles made without them.
#if !defined(__SANITIZE_ADDRESS__)

namespace stack_sampler_test {

using namespace praetor;
using namespace praetor::actors;

std::atomic<bool> is_over{false};

[[gnu::noinline]] void work_hard() {
  std::uint64_t x = 1;
  while (!is_over.load(std::memory_order_relaxed))
    for (int i = 0; i < 1000; ++i)
      asm volatile("" : "+r"(x));
}

/// A thread with a name that does this while it lives.
struct worker {
  std::thread thread;
  explicit worker(void (*work)()) {
    is_over = false;
    thread = std::thread(work);
    // The sampler caches the name that a thread has at the first collection.
    ::pthread_setname_np(thread.native_handle(), "worker");
  }
  ~worker() {
    is_over = true;
    thread.join();
  }
};

/// Samples with that function, in any frame, of the thread `worker`.
std::uint64_t count_in(const stack_sampler& from, const std::string& function) {
  std::uint64_t sum = 0;
  for (auto& [stack, times] : from.seen())
    for (auto frame : stack.frames) {
      auto place = place_at(frame);
      if (stack.thread == "worker" && !place.lines.empty() &&
          place.lines.back().function.ends_with(function)) {
        sum += times;
        break;
      }
    }
  return sum;
}

/// Collects until the condition holds; a test that fails takes long.
template <class Condition>
bool collect_until(stack_sampler& from, Condition holds) {
  for (int i = 0; i < 20'000'000; ++i) {
    from.collect();
    if (holds())
      return true;
    std::this_thread::yield();
  }
  return false;
}

TEST_CASE("a thread that works is seen in its function") {
  auto stacks = stack_sampler::make();
  REQUIRE(stacks);
  REQUIRE(stacks->follow_work());
  worker busy(work_hard); // begins later, and is followed all the same
  CHECK(collect_until(*stacks, [&] { return stacks->seen().size() > 1; }));
  CHECK(collect_until(*stacks,
                      [&] { return count_in(*stacks, "work_hard") > 3; }));
  CHECK(stacks->lost() == 0);
}

TEST_CASE("there is but one sampler at a time") {
  auto first = stack_sampler::make();
  REQUIRE(first);
  CHECK_FALSE(stack_sampler::make());
  first = nullptr;
  CHECK(stack_sampler::make());
}

std::mutex guard;
std::condition_variable news;

void wait_for_news() {
  std::unique_lock lock(guard);
  news.wait(lock, [] { return is_over.load(); });
}

TEST_CASE("a thread that sleeps tells where it is when it is asked") {
  worker idle(wait_for_news);
  auto stacks = stack_sampler::make();
  REQUIRE(stacks);
  // It may not have come so far when it is asked first.
  CHECK(collect_until(*stacks, [&] {
    stacks->ask_all();
    return count_in(*stacks, "wait_for_news") > 0;
  }));
  {
    std::lock_guard lock(guard);
    is_over = true;
  }
  news.notify_all();
}

#if defined(__x86_64__)
// Says that its return address is where no memory is.
asm(R"(
  .text
  .type without_a_way_back, @function
without_a_way_back:
  .cfi_startproc
  .cfi_def_cfa %rsp, 0x7000000000
1: movzbl (%rdi), %eax
  test %eax, %eax
  je 1b
  ret
  .cfi_endproc
  .size without_a_way_back, .-without_a_way_back
)");
extern "C" void without_a_way_back(std::atomic<bool>* until);

TEST_CASE("unwind tables that are wrong do not end the process") {
  report_crashes("");
  worker busy([] { without_a_way_back(&is_over); });
  auto stacks = stack_sampler::make();
  REQUIRE(stacks);
  REQUIRE(stacks->follow_work());
  CHECK(collect_until(*stacks, [&] {
    return stacks->seen().contains({"worker", {}});
  }));
}
#endif

} // namespace stack_sampler_test

#endif
