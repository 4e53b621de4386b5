#include "actors/node/memory_limits.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/base/descriptors.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/thread_time.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/node/trim_memory.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind client_memory_job{
    .name = "client-memory",
    .problem = "A client holds too much memory",
    .advice = "To find it, run: praetor operator clients. If its use is "
              "intended, raise limits.memory_per_client_mb and "
              "limits.client_memory_mb.",
    .grace = {},
    .expiry = std::chrono::minutes(2)};

constexpr job_kind client_connections_job{
    .name = "client-connections",
    .problem = "A client holds too many HTTP connections",
    .advice =
        "To find it, run: praetor operator clients -sort=memory. If its use is "
        "intended, raise the limit on open files and limits.client_memory_mb.",
    .grace = {},
    .expiry = std::chrono::minutes(2)};

// Evicted streams leave free memory in the heap of their loop, which other
// loops cannot use. A client could then occupy its limit once on each loop.
void trim_after_evictions() {
  constexpr int pause_factor = 20; // bounds the share of time that this takes
  static std::atomic<instant> next_trim;
  auto due = next_trim.load();
  if (io::steady_now() < due ||
      !next_trim.compare_exchange_strong(due, instant::max()))
    return;
  const auto began = thread_cpu_time();
  give_back_memory();
  next_trim = io::steady_now() + (pause_factor * (thread_cpu_time() - began));
}

void report_memory_rejection(memory_use use) {
  if (use == memory_use::stream)
    trim_after_evictions();
  constexpr std::array<const char*, memory_uses> effects = {
      "its requests are canceled", "its gRPC or xDS streams are closed",
      "its health checks run late", "its large reads are rejected",
      "its registrations are rejected"};
  static std::array<once_a_minute, memory_uses> warnings;
  const auto index = static_cast<std::size_t>(use);
  const auto* effect = effects.at(index);
  process_jobs().fail(client_memory_job, effect, effect);
  if (warnings.at(index).passes(io::steady_now().time_since_epoch() /
                                std::chrono::milliseconds(1)))
    log::warn("agent: a client holds too much memory: {}", effect);
}

void report_closed_connection() {
  static once_a_minute warning;
  const auto effect = "some are closed at the agent's limit of " +
                      std::to_string(client_memory().limits().connections);
  process_jobs().fail(client_connections_job, effect);
  if (warning.passes(io::steady_now().time_since_epoch() /
                     std::chrono::milliseconds(1)))
    log::warn("agent: a client holds too many HTTP connections: {}", effect);
}

} // namespace

void limit_client_memory(const limit_settings& settings) {
  auto bytes = [](int mib) { return static_cast<std::size_t>(mib) << 20; };
  client_memory().set_reporter(report_memory_rejection);
  client_memory().set_connection_reporter(report_closed_connection);
  client_memory().set_limits(client_memory_limits(
      {.total_bytes = bytes(settings.client_memory_mb),
       .client_bytes = bytes(settings.memory_per_client_mb),
       .usable_bytes = usable_memory(),
       .descriptors = descriptors_max(),
       .limits_connections = !settings.has_http_max_conns}));
}

} // namespace praetor::actors
