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

result<state> decode_snapshot(snapshot_reader& reader, state_decoder&& decoder,
                              history_store* history) {
  auto batches = [&] {
    return decoder.history().recent().compressed_weight() / snapshot_sync_bytes;
  };
  auto with_path = [&](const error& failure) {
    return fail(failure.code, reader.path() + ": " + failure.text);
  };
  for (;;) {
    auto chunk = reader.next();
    if (!chunk)
      return chunk.failure();
    if (chunk->empty())
      break;
    auto batches_before = batches();
    if (auto ok = decoder.feed(*chunk); !ok)
      return with_path(ok.failure());
    // After an error the blocks stay in memory, and the server retries later.
    if (history != nullptr && batches() > batches_before)
      (void)history->store_blocks(decoder.history());
  }
  auto decoded = std::move(decoder).finish();
  if (!decoded)
    return with_path(decoded.failure());
  return decoded;
}

} // namespace praetor::storage
