// Any bytes as the JSON of a peering token, as a ClientHello, and as the frames
// of a peer, whose imports are then stored.

#include "http/json/base64.hpp"
#include "http/records/definitions/later_records.hpp"
#include "http/records/peering/token.hpp"
#include "protocol/peering/lifecycle.hpp"
#include "storage/state/peering/export_tracker.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor;
  std::string_view input(reinterpret_cast<const char*>(data), size);
  (void)http::decode_peering_token(http::encode_base64(input));
  (void)praetor::peering::client_hello_size(input);

  storage::state state;
  auto store = [&](const model::peering_change& change) {
    model::change_set changes;
    storage::apply(state, state.applied + 1,
                   model::peering_command{encode_peering_change(change)},
                   changes);
  };
  const model::peering record{"id", "peer"};
  store(model::peering_put{record});
  praetor::peering::stream stream(record.id, {});
  praetor::peering::frame_reader reader;
  reader.append(input);
  while (auto decoded = reader.next(praetor::peering::frame_bytes_max)) {
    auto& message = *decoded;
    if (!message)
      break;
    if (auto* greeting = std::get_if<praetor::peering::hello>(&*message))
      PRAETOR_ASSERT(!praetor::peering::admit(record, *greeting));
    else if (!stream.receive(*message))
      break;
    if (auto* batch = stream.next_import()) {
      if (http::check_imported_json(*batch))
        store(*batch);
      stream.on_imported();
    }
    stream.take_output({});
  }
  storage::inventory_of(storage::catalog_of(state, record.name));
  PRAETOR_ASSERT(state.catalog.size() == 0);
  return 0;
}
