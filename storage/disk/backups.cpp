#include "storage/disk/backups.hpp"

namespace praetor::storage {
namespace {

// Each chunk is synced, because one sync of gigabytes could stall the Raft log
// on the same disk.
result<std::uint64_t>
write_aside(disk& on, const std::string& path, const chunk_source& next_chunk,
            const std::function<status(const file&)>& verify) {
  auto opened = on.open(path, open_mode::create_or_open);
  if (!opened)
    return opened.failure();
  auto& output = **opened;
  auto ok = output.truncate(0);
  while (ok) {
    auto chunk = next_chunk();
    if (chunk && chunk->empty())
      break;
    ok = chunk ? output.append(*chunk) : chunk.failure();
    if (ok)
      ok = output.sync();
  }
  if (ok)
    ok = verify(output);
  return ok ? output.size() : ok.failure();
}

} // namespace

result<std::vector<stored_file>> list_backup_files(disk& on,
                                                   const std::string& folder) {
  auto names = on.list(folder);
  if (!names)
    return names.failure();
  std::vector<stored_file> files;
  for (const auto& name : *names) {
    files.push_back({name});
    if (backup_time(name))
      if (auto file = on.open(folder + "/" + name, open_mode::existing))
        if (auto bytes = (*file)->size())
          files.back().bytes = *bytes;
  }
  return files;
}

result<std::uint64_t>
write_backup(disk& on, const std::string& folder, wall_ns now,
             const chunk_source& next_chunk,
             const std::function<status(const file&)>& verify) {
  auto names = on.list(folder);
  if (!names)
    return names.failure();
  // An incomplete file from a crash may hold the space for this backup.
  for (const auto& name : *names)
    if (is_incomplete_backup(name))
      (void)on.remove(folder + "/" + name);
  auto aside = folder + "/" + incomplete_backup_name(now);
  auto size = write_aside(on, aside, next_chunk, verify);
  auto done =
      size ? on.rename(aside, folder + "/" + backup_name(now)) : size.failure();
  if (!done) {
    (void)on.remove(aside);
    return done.failure();
  }
  if (auto ok = on.sync_directory(folder); !ok)
    return ok.failure();
  return size;
}

} // namespace praetor::storage
