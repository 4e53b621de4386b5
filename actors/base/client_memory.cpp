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
  return limits;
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
