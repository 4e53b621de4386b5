#include "actors/node/memory_limits.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/base/descriptors.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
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

void report_memory_rejection(memory_use use) {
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

} // namespace

void limit_client_memory(const limit_settings& settings) {
  auto bytes = [](int mib) { return static_cast<std::size_t>(mib) << 20; };
  client_memory().set_reporter(report_memory_rejection);
  client_memory().set_limits(client_memory_limits(
      {.total_bytes = bytes(settings.client_memory_mb),
       .client_bytes = bytes(settings.memory_per_client_mb),
       .usable_bytes = usable_memory(),
       .descriptors = descriptors_max()}));
}

} // namespace praetor::actors
