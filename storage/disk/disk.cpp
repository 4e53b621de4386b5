#include "storage/disk/disk.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// A tenth of the disk, as the log grows by whole segments and each snapshot is
// written beside the last one; on large disks less is enough.
constexpr std::uint64_t room_min = std::uint64_t{32} << 20;
constexpr std::uint64_t room_max = std::uint64_t{1} << 30;

} // namespace

status write_and_sync(disk& on, const std::string& path,
                      std::string_view bytes) {
  auto file = on.open(path, open_mode::create_new);
  if (!file)
    return file.failure();
  if (auto ok = (*file)->append(bytes); !ok)
    return ok;
  return (*file)->sync();
}

bool is_nearly_full(const disk_space& room, bool was_nearly_full) {
  auto least = std::clamp(room.total / 10, room_min, room_max);
  if (was_nearly_full)
    least += least / 4;
  return room.total > 0 && room.free < least;
}

status replace_file(disk& on, const std::string& directory,
                    const std::string& name, std::string_view bytes) {
  if (auto ok = on.create_directory(directory); !ok)
    return ok;
  auto path = directory + "/" + name;
  auto aside = path + ".new";
  if (auto ok = on.remove(aside); !ok && ok.failure().code != errc::not_found)
    return ok;
  auto done = write_and_sync(on, aside, bytes);
  if (done)
    done = on.rename(aside, path);
  if (!done) {
    (void)on.remove(aside);
    return done;
  }
  return on.sync_directory(directory);
}

status read_in_chunks(const file& from,
                      const std::function<status(std::string_view)>& visit) {
  constexpr std::size_t chunk_bytes = std::size_t{1} << 20;
  for (std::uint64_t offset = 0;; offset += chunk_bytes) {
    auto chunk = from.read_at(offset, chunk_bytes);
    if (!chunk)
      return chunk.failure();
    if (auto ok = visit(*chunk); !ok || chunk->size() < chunk_bytes)
      return ok;
  }
}

std::string directory_of(const std::string& path) {
  auto slash = path.rfind('/');
  if (slash == std::string::npos)
    return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

} // namespace praetor::storage
