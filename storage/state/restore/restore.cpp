// Replaces the state by another one, which arrives through the log in parts.
// Each part is decoded when it is applied, so the last one only swaps states.

#include "protocol/model/cluster_identity.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/enrollment/table.hpp"

#include <zlib.h>

#include <algorithm>
#include <array>

namespace praetor::storage {
namespace {

constexpr std::size_t inflate_step_bytes = std::size_t{256} << 10;

error corrupt_restore(const std::string& why) {
  return fail(errc::corrupt, "restore: " + why);
}

} // namespace

// Decompresses the parts of a restore and feeds the result to the decoder.
class inflater {
public:
  inflater() { ready_ = inflateInit(&stream_) == Z_OK; }
  ~inflater() {
    if (ready_)
      inflateEnd(&stream_);
  }
  inflater(const inflater& other) : ended_(other.ended_) {
    ready_ =
        other.ready_ &&
        inflateCopy(&stream_, const_cast<z_stream*>(&other.stream_)) == Z_OK;
  }
  inflater& operator=(const inflater&) = delete;

  status feed(std::string_view bytes, state_decoder& to) {
    if (!ready_)
      return fail(errc::unavailable,
                  "restore: failed to decompress the state: out of memory");
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    do {
      if (ended_)
        return corrupt_restore("unexpected data after the compressed state");
      stream_.next_out = reinterpret_cast<Bytef*>(out_.data());
      stream_.avail_out = static_cast<uInt>(out_.size());
      auto code = inflate(&stream_, Z_NO_FLUSH);
      if (code != Z_OK && code != Z_STREAM_END && code != Z_BUF_ERROR)
        return corrupt_restore("the compressed state is corrupt");
      ended_ = code == Z_STREAM_END;
      auto ok = to.feed({out_.data(), out_.size() - stream_.avail_out});
      if (!ok)
        return ok;
    } while (stream_.avail_in > 0 || (stream_.avail_out == 0 && !ended_));
    return {};
  }
  bool ended() const { return ended_; }

private:
  z_stream stream_{};
  bool ready_ = false;
  bool ended_ = false;
  std::string out_ = std::string(inflate_step_bytes, '\0');
};

namespace {

// Indexes that clients have seen must never go back, and the restored records
// keep the indexes that they were saved with. So every later change needs an
// index above both.
void take_over(state& on, modify_index at, state made) {
  auto newest = newest_index(made);
  auto beyond = newest >= at ? newest - at + 1 : 0;
  made.ahead = std::max(on.ahead, beyond);
  made.restored = at + made.ahead;
  PRAETOR_ASSERT(made.restored > newest);
  PRAETOR_ASSERT(made.restored >= on.restored);
  made.restoring = {};
  // An archive must not move the home of a live migration.
  made.migration = on.migration;
  // A rehearsal must not start to write to the location of production.
  made.backup_policy = on.backup_policy;
  // The servers keep their generation, which now continues that of the backup.
  const auto source = std::exchange(made.identity, nullptr);
  if (on.identity)
    made.identity = std::make_shared<const model::cluster_identity>(
        restored(*on.identity, source ? *source : model::cluster_identity{}));
  // An archive without an autopilot configuration leaves the current one in
  // place.
  if (!made.autopilot)
    made.autopilot = on.autopilot;
  carry_over_enrollment(on, made, source ? source->saved_at : 0);
  on = std::move(made);
}

} // namespace

/// Reports a failure only at the end, as all releases must agree on the outcome
/// of each part.
class restore_decoder {
public:
  explicit restore_decoder(std::size_t shard_count) : records_(shard_count) {}

  void feed(std::string_view part) {
    if (outcome_)
      outcome_ = compressed_.feed(part, records_);
  }

  result<state> finish() && {
    if (!outcome_)
      return outcome_.failure();
    if (!compressed_.ended())
      return corrupt_restore("the compressed state is truncated");
    return std::move(records_).finish();
  }

private:
  inflater compressed_;
  state_decoder records_;
  status outcome_;
};

namespace {

// Copies of the state share the decoder, so each part gets a copy of it.
std::shared_ptr<restore_decoder> resume_decoding(const state& on) {
  if (on.restoring.decoder)
    return std::make_shared<restore_decoder>(*on.restoring.decoder);
  PRAETOR_ASSERT(on.restoring.released_parts == 0);
  auto decoder = std::make_shared<restore_decoder>(on.shards.size());
  for (const auto& part : on.restoring.parts)
    decoder->feed(*part);
  return decoder;
}

void record_part(state& on, const std::string& part) {
  auto& restore = on.restoring;
  if (restore.bytes + part.size() <= restore_bytes_max) {
    restore.parts.push_back(std::make_shared<const std::string>(part));
  } else {
    if (!restore.checkpoint)
      restore.checkpoint = std::make_shared<const state>(on);
    restore.released_parts += std::exchange(restore.parts, {}).size() + 1;
  }
  restore.bytes += part.size();
  PRAETOR_ASSERT(restore.parts.empty() == (restore.checkpoint != nullptr));
}

} // namespace

status apply_restore(state& on, modify_index at,
                     const model::restore_part& part,
                     model::change_set& changes) {
  auto& now = on.restoring;
  if (part.number == 0)
    now = {part.id, {}, 0};
  if (now.id != part.id || now.part_count() != part.number)
    return fail(
        errc::conflict,
        "restore: it timed out, or another restore began, before chunk " +
            std::to_string(part.number) + " was applied; try again");
  auto decoder = resume_decoding(on);
  decoder->feed(part.bytes);
  if (!part.last) {
    record_part(on, part.bytes);
    now.decoder = std::move(decoder);
    return {};
  }
  now = {};
  auto made = std::move(*decoder).finish();
  if (!made)
    return made.failure();
  constexpr auto index_max = UINT64_MAX / 2;
  if (newest_index(*made) > index_max || at > index_max)
    return corrupt_restore("index " + std::to_string(newest_index(*made)) +
                           " exceeds the largest possible Raft index");
  take_over(on, at, *std::move(made));
  changes.everything = true;
  return {};
}

std::string compress_state(std::string_view bytes) {
  auto size = compressBound(static_cast<uLong>(bytes.size()));
  std::string out(size, '\0');
  auto code = compress2(reinterpret_cast<Bytef*>(out.data()), &size,
                        reinterpret_cast<const Bytef*>(bytes.data()),
                        static_cast<uLong>(bytes.size()), Z_BEST_SPEED);
  PRAETOR_ASSERT(code == Z_OK);
  out.resize(size);
  return out;
}

} // namespace praetor::storage
