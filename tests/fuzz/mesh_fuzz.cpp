// Any bytes as a change of what the mesh is told to do: what is read is the
// same after another way through bytes, and a state takes it.

#include "http/records/mesh/decode_mesh_lists.hpp"
#include "http/records/mesh/virtual_ips.hpp"
#include "http/records/peering/peering_requests.hpp"
#include "protocol/base/assert.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  (void)http::read_manual_virtual_ips(bytes);
  (void)http::read_peering_token_request(bytes);
  (void)http::read_peering_establish_request(bytes);
  storage::virtual_ip_table addresses;
  if (addresses.restore_counters(bytes.substr(0, 2), UINT64_MAX))
    (void)addresses.restore_record(bytes.substr(2));
  if (auto states = model::decode_federation(bytes))
    PRAETOR_ASSERT(model::decode_federation(encode_federation(*states)));
  (void)storage::federation_table().restore(bytes, UINT64_MAX);
  (void)http::read_config_entry_list(bytes);
  (void)http::read_intention_list(bytes);
  (void)http::read_active_ca_root(bytes);
  auto change = model::decode_change(bytes);
  if (!change)
    return 0;
  auto again = model::decode_change(model::encode_change(*change));
  PRAETOR_ASSERT(again && *again == *change);
  storage::state on(2);
  model::change_set ignored;
  apply(on, 1,
        model::mesh_command{model::encode_change(model::virtual_ips_enable{})},
        ignored);
  for (int i = 0; i < 2; ++i) {
    model::change_set changes;
    auto outcome = apply(on, on.applied + 1,
                         model::mesh_command{std::string(bytes)}, changes);
    PRAETOR_ASSERT(outcome.failure.code == errc::ok || changes.empty());
    storage::mesh_of(on).check_invariants();
  }
  for (auto& entry : storage::mesh_of(on).entries()) {
    model::read_query query;
    query.kind = model::query_kind::gateway_services;
    query.name = entry->name;
    (void)evaluate(on, query);
  }
  return 0;
}
