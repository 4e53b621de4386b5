#include "actors/base/client_memory.hpp"

#include <algorithm>
#include <atomic>

namespace praetor::actors {
namespace {

// As a deleter, it can be found through any copy of the pointer.
struct body_charge {
  shared_body body;
  memory_charge charge;
  bool is_released = false;

  void operator()(const std::string* /*body*/) {
    charge = {};
    body.reset();
  }
};

} // namespace

// Never destroyed, because charges of actors may outlive `main`.
memory_ledger& client_memory() {
  static auto* const ledger = new memory_ledger;
  return *ledger;
}

memory_limits client_memory_limits(const client_memory_settings& settings) {
  // The responses include an agent's views, which may have 64 MiB.
  constexpr std::size_t response_bytes_min = 96U << 20;
  memory_limits limits;
  limits.total_bytes = settings.total_bytes > 0 ? settings.total_bytes
                                                : settings.usable_bytes / 4;
  limits[memory_use::request].client_bytes = 2 * settings.client_bytes;
  limits[memory_use::stream].client_bytes = settings.client_bytes;
  limits[memory_use::probe] = {.client_bytes = settings.client_bytes / 2,
                               .client_charges = settings.descriptors / 2};
  limits[memory_use::response].total_bytes = std::clamp(
      limits.total_bytes / 2, response_bytes_min, pending_response_bytes_max);
  limits[memory_use::registration] = {.client_bytes = settings.client_bytes,
                                      .total_bytes = limits.total_bytes / 2};
  // The other descriptors are for Raft, agents, proxies and probes.
  constexpr std::size_t connection_bytes = 16U << 10;
  constexpr std::size_t spare_descriptors_min = 128;
  const auto spare = std::clamp(spare_descriptors_min, settings.descriptors / 4,
                                settings.descriptors / 2);
  if (settings.limits_connections)
    limits.connections = std::min(settings.descriptors - spare,
                                  limits.total_bytes / connection_bytes);
  return limits;
}

std::size_t queued_requests_limit(std::size_t minimum) {
  constexpr std::size_t request_bytes = 8U << 10;
  const auto total = client_memory().limits().total_bytes;
  return total == memory_limits::none
             ? minimum
             : std::max(minimum, total / request_bytes);
}

shared_body with_body_charge(shared_body body, memory_charge charge) {
  const auto* text = body.get();
  return {text, body_charge{std::move(body), std::move(charge)}};
}

void release_body_charge(const shared_body& body) {
  auto* held = std::get_deleter<body_charge>(body);
  if (held && !std::atomic_ref(held->is_released).exchange(true))
    held->charge = {};
}

} // namespace praetor::actors
