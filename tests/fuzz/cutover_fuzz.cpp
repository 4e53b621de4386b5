// Any bytes as records copied from Consul, which must leave a state that a
// server can restart with, and as the state on which a rollback builds.

#include "storage/consul/archive_writer.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/migration/import.hpp"

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  storage::state state;
  state.applied = 100;
  auto unused = [](auto...) { return std::string(); };
  if (auto archive = write_rollback_state(state, {bytes, {}}, {unused, unused}))
    PRAETOR_ASSERT(
        write_rollback_state(state, {*archive, {}}, {unused, unused}));

  auto batch = storage::decode_import(bytes);
  model::change_set changes;
  if (!batch || !apply_import(state, state.applied, *batch, changes))
    return 0;
  storage::state_encoder encoder(state);
  std::string snapshot;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    snapshot += chunk;
  storage::state_decoder decoder;
  PRAETOR_ASSERT(decoder.feed(snapshot) && std::move(decoder).finish());
  return 0;
}
