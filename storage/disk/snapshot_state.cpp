#include "storage/disk/snapshot_state.hpp"

namespace praetor::storage {

status write_state(disk& on, const std::string& directory,
                   const snapshot_meta& meta, const state& contents) {
  auto writer = snapshot_writer::create(on, directory, meta);
  if (!writer)
    return writer.failure();
  state_encoder encoder(contents);
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    if (auto ok = writer->append(chunk); !ok)
      return ok;
  if (auto ok = encoder.check(); !ok)
    return ok;
  if (auto size = writer->commit(); !size)
    return size.failure();
  return {};
}

status decode_chunk(state_decoder& decoder, std::string_view chunk,
                    history_store* history) {
  auto batches = [&] {
    return decoder.history().recent().compressed_weight() / snapshot_sync_bytes;
  };
  auto batches_before = batches();
  if (auto ok = decoder.feed(chunk); !ok)
    return ok;
  // After an error the blocks stay in memory, and the server tries again later.
  if (history != nullptr && batches() > batches_before)
    (void)history->store_blocks(decoder.history());
  return {};
}

} // namespace praetor::storage
