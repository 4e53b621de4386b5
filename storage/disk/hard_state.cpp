#include "storage/disk/hard_state.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/bytes.hpp"

#include <array>
#include <utility>

namespace praetor::storage {
namespace {

constexpr std::uint32_t magic = 0x53485250; // "PRHS"
constexpr std::uint32_t hard_state_version = 3;
// Generation zero keeps this version while an upgrade can be rolled back.
constexpr std::uint32_t generation_zero_version = 2;
constexpr std::size_t hard_state_checksum_size = 4;
// The size never changes, so a save overwrites the file and needs no free
// space. One whole sector holds even the longest vote.
constexpr std::size_t file_size = 512;

struct numbered_state {
  std::uint64_t sequence = 0;
  raft::hard_state state;
  term members_void_upto;
  friend bool operator==(const numbered_state&,
                         const numbered_state&) = default;
};

std::string encode(const numbered_state& one) {
  std::string bytes;
  byte_writer out(bytes);
  out.u32(magic);
  out.u32(one.state.generation == 0 && !one.state.is_past_rollback
              ? generation_zero_version
              : hard_state_version);
  out.u64(one.sequence);
  out.u64(one.state.current.value);
  out.bytes(one.state.voted_for);
  out.u64(one.members_void_upto.value);
  out.u64(one.state.generation);
  out.boolean(one.state.parent.has_value());
  out.u64(one.state.parent.value_or(0));
  PRAETOR_ASSERT(bytes.size() <= file_size - hard_state_checksum_size);
  bytes.resize(file_size - hard_state_checksum_size, '\0');
  out.u32(crc32c(bytes));
  PRAETOR_ASSERT(bytes.size() == file_size);
  return bytes;
}

// Returns nothing if the bytes are damaged. Another version is an error,
// because overwriting it would lose a vote.
result<std::optional<numbered_state>>
decode_hard_state(std::string_view bytes) {
  std::optional<numbered_state> nothing;
  if (bytes.size() < hard_state_checksum_size)
    return nothing;
  auto covered = bytes.substr(0, bytes.size() - hard_state_checksum_size);
  if (byte_reader(bytes.substr(covered.size())).u32() != crc32c(covered))
    return nothing;
  byte_reader in(covered);
  auto found_magic = in.u32();
  auto found_version = in.u32();
  if (in.failed() || found_magic != magic)
    return nothing;
  if (found_version < generation_zero_version ||
      found_version > hard_state_version)
    return fail(errc::unsupported, "unsupported format version " +
                                       std::to_string(found_version) +
                                       "; this release reads versions 2 to " +
                                       std::to_string(hard_state_version));
  numbered_state one;
  one.sequence = in.u64();
  one.state.current.value = in.u64();
  one.state.voted_for = in.bytes();
  one.members_void_upto.value = in.u64(); // zeros in files of older builds
  one.state.generation = in.u64();        // these too, in version 2
  if (in.boolean())
    one.state.parent = in.u64();
  one.state.is_past_rollback =
      one.state.generation == 0 && found_version > generation_zero_version;
  if (in.failed() || one.sequence == 0 || bytes.size() != file_size ||
      one.state.voted_for.size() > vote_bytes_max)
    return nothing;
  return std::optional(std::move(one));
}

struct found_file {
  bool is_there = false;
  std::optional<numbered_state> content;
};

result<found_file> read(disk& on, const std::string& path) {
  auto bytes = on.read_all(path, file_size);
  if (!bytes && bytes.failure().code == errc::not_found)
    return found_file{};
  if (!bytes && bytes.failure().code == errc::too_large)
    return found_file{true, std::nullopt};
  if (!bytes)
    return bytes.failure();
  auto content = decode_hard_state(*bytes);
  if (!content)
    return fail(content.failure().code, path + ": " + content.failure().text);
  return found_file{true, std::move(*content)};
}

// After a crash of the process, what was read may exist only in the page cache,
// so it must be synced before we rely on it.
status sync_file(disk& on, const std::string& path) {
  auto opened = on.open(path, open_mode::existing);
  if (!opened)
    return opened.failure();
  return (*opened)->sync();
}

} // namespace

hard_state_files::hard_state_files(disk& on, std::string directory)
    : disk_(&on), directory_(std::move(directory)) {}

std::string hard_state_files::path_of(std::size_t which) const {
  PRAETOR_ASSERT(which < 2);
  return directory_ + (which == 0 ? "/hard_state.0" : "/hard_state.1");
}

result<recovered_hard_state> hard_state_files::open(disk& on,
                                                    std::string directory) {
  if (auto made = on.create_directory(directory); !made)
    return made.failure();
  recovered_hard_state found{
      hard_state_files(on, std::move(directory)), {}, {}};
  auto& files = found.files;
  std::array<found_file, 2> both;
  for (std::size_t i = 0; i < both.size(); ++i) {
    auto one = read(on, files.path_of(i));
    if (!one)
      return one.failure();
    both[i] = std::move(*one);
  }
  auto& [zero, one] = both;
  // The second file is created only after the first is durable. So a single
  // damaged file is left by a first start that was interrupted.
  if (zero.is_there && one.is_there && !zero.content && !one.content)
    return fail(errc::corrupt,
                files.path_of(0) + " and " + files.path_of(1) +
                    ": both copies of the Raft term and vote are corrupt");
  std::size_t good =
      !zero.content ||
      (one.content && one.content->sequence > zero.content->sequence);
  numbered_state newest{1, {}, {}};
  if (both[good].content)
    newest = *both[good].content;
  files.sequence_ = newest.sequence;
  files.members_void_upto_ = newest.members_void_upto;
  found.state = newest.state;
  auto other = 1 - good;
  auto even = both[good].content && both[other].content == newest;
  // Make the good file durable before overwriting the other one.
  auto done = both[good].content ? sync_file(on, files.path_of(good))
                                 : files.write(good, newest.state);
  if (done && !even)
    done = files.write(other, newest.state);
  if (done)
    done = on.sync_directory(files.directory_);
  if (!done)
    return done.failure();
  found.repaired = !even && (zero.is_there || one.is_there);
  return found;
}

status hard_state_files::save(const raft::hard_state& state) {
  if (poison_)
    return fail(
        poison_->code,
        "the Raft term and vote cannot be saved after an earlier failure: " +
            poison_->text);
  if (state.voted_for.size() > vote_bytes_max)
    return fail(errc::bad_input,
                "failed to save the Raft vote: the server ID has " +
                    std::to_string(state.voted_for.size()) +
                    " bytes; the limit is " + std::to_string(vote_bytes_max));
  ++sequence_;
  for (std::size_t which : {first_to_write_, 1 - first_to_write_})
    if (auto written = write(which, state); !written) {
      first_to_write_ = which;
      if (written.failure().code != errc::disk_full)
        poison_ = written.failure();
      return written;
    }
  return {};
}

status hard_state_files::void_members(term upto, const raft::hard_state& next) {
  PRAETOR_ASSERT(upto >= members_void_upto_);
  PRAETOR_ASSERT(upto < next.current);
  members_void_upto_ = upto;
  return save(next);
}

status hard_state_files::write(std::size_t which,
                               const raft::hard_state& state) {
  PRAETOR_ASSERT(sequence_ > 0);
  auto opened = disk_->open(path_of(which), open_mode::create_or_open);
  if (!opened)
    return opened.failure();
  auto& to = **opened;
  auto size = to.size();
  if (!size)
    return size.failure();
  // The file is too long if it was damaged or written by another build.
  if (*size > file_size)
    if (auto done = to.truncate(file_size); !done)
      return done;
  if (auto done = to.reserve(file_size); !done)
    return done;
  if (auto done =
          to.write_at(0, encode({sequence_, state, members_void_upto_}));
      !done)
    return done;
  return to.sync();
}

} // namespace praetor::storage
