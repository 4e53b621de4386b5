// Any bytes as records copied from Consul, which must leave a state that a
// server can restart with, as the state on which a rollback builds, and as
// Consul's JSON responses.

#include "actors/migration/mover/acl_reader.hpp"
#include "actors/migration/mover/key_reader.hpp"
#include "storage/consul/archive_writer.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/migration/import.hpp"

using namespace praetor;

namespace {

void read_as_consul_responses(std::string_view bytes) {
  auto local = std::make_shared<storage::state>();
  local->migration = std::make_shared<model::migration>();
  actors::mover_io io;
  io.call = [&](const actors::consul_request& request) {
    std::string body(bytes);
    bool is_list = request.target.ends_with("s?consistent") ||
                   !request.target.starts_with("/v1/acl/");
    return actors::consul_response{.status = 200,
                                   .body = std::make_shared<std::string>(
                                       is_list ? "[" + body + "]" : body),
                                   .index = 100};
  };
  actors::mover_round round(io, local);
  if (storage::acl_table table; read_consul_acls(round, table))
    table.check_invariants();
  if (auto keys = read_consul_keys(round))
    for (const auto& shard : keys->state.shards)
      shard.check_invariants();
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  read_as_consul_responses(bytes);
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
