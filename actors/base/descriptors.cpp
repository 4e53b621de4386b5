#include "actors/base/descriptors.hpp"

#include <algorithm>
#include <sys/resource.h>

namespace praetor::actors {
namespace {

// What systems usually grant: enough for a crowd of clients.
constexpr std::uint64_t descriptors_usual = 1024;

// Of the agent itself: its files, listeners, other nodes, checks.
constexpr std::uint64_t descriptors_of_agent = 100;

constexpr std::uint64_t minute_ms = 60'000;

} // namespace

std::uint64_t descriptors_max() {
  rlimit found{};
  return ::getrlimit(RLIMIT_NOFILE, &found) == 0 ? found.rlim_cur
                                                 : descriptors_usual;
}

void raise_descriptors_max() {
  // Scripts inherit the limit, and some close every possible descriptor.
  constexpr rlim_t wanted = 65'536;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= wanted)
    return;
  limit.rlim_cur = std::min(limit.rlim_max, wanted);
  ::setrlimit(RLIMIT_NOFILE,
              &limit); // `doctor` reports a limit that is too low
}

bool is_reserved_descriptor(int descriptor) {
  auto limit = descriptors_max();
  return static_cast<std::uint64_t>(descriptor) >=
         limit - std::min(descriptors_of_agent, limit / 4);
}

std::string few_descriptors(std::uint64_t there,
                            std::uint64_t connections_per_client) {
  auto wanted = std::max(descriptors_usual,
                         connections_per_client + descriptors_of_agent);
  if (there >= wanted)
    return {};
  return "too few file descriptors: the limit on open files is " +
         std::to_string(there) + ", but at least " + std::to_string(wanted) +
         " are recommended. New connections stall at the limit. Raise it with "
         "\"ulimit -n\" or systemd's LimitNOFILE";
}

bool once_a_minute::passes(std::uint64_t now_ms) {
  auto last = last_.load();
  bool is_due = last == never || now_ms >= last + minute_ms;
  return is_due && last_.compare_exchange_strong(last, now_ms);
}

} // namespace praetor::actors
