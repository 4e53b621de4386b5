// The format: each list's length as a varint, then the strings of its entries.

#include "protocol/docker/saved_state.hpp"

#include "protocol/base/bytes.hpp"

namespace praetor::docker {

std::string encode(const saved_state& state) {
  std::string bytes;
  byte_writer output(bytes);
  output.varint(state.stopping.size());
  for (const auto& [id, started_at] : state.stopping) {
    output.bytes(id);
    output.bytes(started_at);
  }
  output.varint(state.maintenance.size());
  for (const auto& [container_id, service_id, reason] : state.maintenance) {
    output.bytes(container_id);
    output.bytes(service_id);
    output.bytes(reason);
  }
  return bytes;
}

result<saved_state> decode_saved_state(std::string_view bytes) {
  byte_reader input(bytes);
  saved_state state;
  for (auto count = input.count(); count > 0 && !input.failed(); --count) {
    auto& started_at = state.stopping[input.bytes()];
    started_at = input.bytes();
  }
  for (auto count = input.count(); count > 0 && !input.failed(); --count)
    state.maintenance.push_back({input.bytes(), input.bytes(), input.bytes()});
  if (input.failed())
    return fail(errc::corrupt, "the saved state of containers is truncated");
  return state;
}

} // namespace praetor::docker
