#include "storage/disk/backups.hpp"

namespace praetor::storage {
namespace {

// Each chunk is synced, because one sync of gigabytes could stall the Raft log
// on the same disk.
result<std::uint64_t>
write_aside(disk& on, const std::string& path,
            const std::function<std::string()>& next_chunk,
            const std::function<status(const file&)>& verify) {
  auto opened = on.open(path, open_mode::create_or_open);
  if (!opened)
    return opened.failure();
  auto& output = **opened;
  auto ok = output.truncate(0);
  for (auto chunk = next_chunk(); ok && !chunk.empty(); chunk = next_chunk()) {
    ok = output.append(chunk);
    if (ok)
      ok = output.sync();
  }
  if (ok)
    ok = verify(output);
  return ok ? output.size() : ok.failure();
}

} // namespace

result<std::optional<backup>> find_backup(disk& on, const std::string& folder) {
  auto names = on.list(folder);
  if (!names)
    return names.failure();
  auto newest = newest_backup(*names);
  if (!newest)
    return std::optional<backup>();
  auto file = on.open(folder + "/" + backup_name(*newest), open_mode::existing);
  if (!file)
    return file.failure();
  auto bytes = (*file)->size();
  if (!bytes)
    return bytes.failure();
  return std::optional(backup{*newest, *bytes});
}

result<backup> write_backup(disk& on, const std::string& folder, wall_ns now,
                            const std::function<std::string()>& next_chunk,
                            const std::function<status(const file&)>& verify) {
  auto names = on.list(folder);
  if (!names)
    return names.failure();
  // An incomplete file from a crash may hold the space for this backup.
  for (const auto& name : old_backups(*names, SIZE_MAX))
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
  return backup{now, *size};
}

status remove_old_backups(disk& on, const std::string& folder,
                          std::size_t retain) {
  auto names = on.list(folder);
  if (!names)
    return names.failure();
  for (auto& name : old_backups(*names, retain))
    if (auto ok = on.remove(folder + "/" + name);
        !ok && ok.failure().code != errc::not_found)
      return ok;
  return {};
}

} // namespace praetor::storage
