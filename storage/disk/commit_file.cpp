#include "storage/disk/commit_file.hpp"

#include "protocol/base/bytes.hpp"
#include "storage/disk/framed_file.hpp"

namespace praetor::storage {
namespace {

constexpr const char* commit_file_name = "/commit_index";
constexpr std::uint32_t commit_file_magic = 0x49435250; // "PRCI"
constexpr std::size_t commit_file_bytes = frame_size + 16;

} // namespace

status save_commit_index(disk& on, const std::string& directory,
                         const raft::log_place& committed) {
  auto opened =
      on.open(directory + commit_file_name, open_mode::create_or_open);
  if (!opened)
    return opened.failure();
  std::string content;
  byte_writer out(content);
  out.u64(committed.index.value);
  out.u64(committed.in_term.value);
  return (*opened)->write_at(0, frame(commit_file_magic, content));
}

raft::log_place load_commit_index(disk& on, const std::string& directory) {
  auto bytes = on.read_all(directory + commit_file_name, commit_file_bytes);
  if (!bytes || bytes->size() != commit_file_bytes)
    return {};
  auto content = unframe(commit_file_magic, *bytes);
  if (!content)
    return {};
  byte_reader in(*content);
  const log_index index{in.u64()};
  return {index, term{in.u64()}};
}

} // namespace praetor::storage
