#include "actors/offline/survivor.hpp"

#include "actors/config/host_node_id.hpp"
#include "actors/raft/generation.hpp"
#include "actors/raft/peers_file.hpp"
#include "protocol/base/bytes.hpp"
#include "storage/disk/hard_state.hpp"
#include "storage/disk/history/history_store.hpp"
#include "storage/disk/memory_disk.hpp"
#include "storage/disk/recovery.hpp"
#include "storage/disk/wal.hpp"
#include "storage/disk/wal_format.hpp"

#include <filesystem>

namespace praetor::actors {
namespace {

using storage::memory_disk;

constexpr std::size_t survivor_file_bytes_max = std::size_t{8} << 30;

status copy_files(const std::string& directory, memory_disk& to) {
  storage::posix_disk from;
  std::error_code ignored;
  if (!std::filesystem::exists(directory, ignored))
    return {};
  auto names = from.list(directory);
  if (!names)
    return names.failure();
  for (auto& name : *names) {
    auto path = directory + "/" + name;
    auto bytes = from.read_all(path, survivor_file_bytes_max);
    if (!bytes)
      return bytes.failure();
    auto copy = to.open(path, storage::open_mode::create_new);
    if (!copy)
      return copy.failure();
    if (auto ok = (*copy)->append(*bytes); !ok)
      return ok;
  }
  return {};
}

// Where the first batch begins that cannot be read.
std::size_t intact_end(std::string_view bytes, log_index segment) {
  storage::batch_place place{segment, storage::segment_header_size};
  while (auto header = storage::read_batch_header(bytes, place)) {
    auto body = bytes.substr(place.offset + storage::batch_header_size);
    if (body.size() < header->body_size ||
        crc32c(body.substr(0, header->body_size)) != header->body_crc)
      break;
    place.offset += storage::batch_header_size + header->body_size;
  }
  return place.offset;
}

// Opens the log up to the first damage: takes away segments from the end, and
// cuts the one that then is the last.
result<storage::recovered_wal> open_log(memory_disk& on,
                                        const std::string& directory,
                                        std::vector<std::string>& damage) {
  for (;;) {
    auto found = storage::wal::open(on, directory);
    if (found || found.failure().code != errc::corrupt)
      return found;
    damage.push_back(found.failure().text);
    auto names = on.list(directory);
    std::optional<log_index> last;
    for (auto& name : names ? *names : std::vector<std::string>())
      if (auto first = storage::parse_segment_name(name))
        last = std::max(last.value_or(log_index{}), *first);
    if (!last)
      return found;
    auto path = directory + "/" + storage::segment_name(*last);
    auto bytes = on.read_all(path, survivor_file_bytes_max);
    if (!bytes)
      return bytes.failure();
    auto end = intact_end(*bytes, *last);
    auto cut = end > storage::segment_header_size && end < bytes->size();
    auto file = on.open(path, storage::open_mode::existing);
    auto done = cut && file ? (*file)->truncate(end) : on.remove(path);
    if (!done)
      return done.failure();
  }
}

// The newest snapshot that can be read. `reach` is emptied if the log does not
// continue it.
result<storage::recovered_state>
read_snapshot(memory_disk& on, const std::string& directory,
              storage::history_store& history, storage::log_reach& reach,
              std::vector<std::string>& damage) {
  for (;;) {
    auto names = storage::list_snapshots(on, directory);
    if (!names)
      return names.failure();
    auto base = names->empty() ? log_index{} : names->front().index;
    bool goes_on = reach.first <= base.next() && reach.last >= base;
    auto read = storage::recover_state(
        on, directory, goes_on ? reach : storage::log_reach{}, &history);
    if (read && read->damaged.empty()) {
      if (!goes_on)
        reach = {};
      return read;
    }
    if (!read && (read.failure().code != errc::corrupt || names->empty()))
      return read;
    damage.push_back(read ? read->damaged.front() : read.failure().text);
    // Set aside already if an older one took its place.
    (void)on.remove(directory + "/" + storage::to_text(names->front()));
  }
}

} // namespace

result<survivor> read_survivor(const std::string& directory) {
  std::error_code ignored;
  for (const auto* name : {"raft.damaged", "raft.former"})
    if (std::filesystem::exists(directory + "/" + name, ignored) &&
        !std::filesystem::exists(directory + "/raft", ignored))
      return fail(errc::not_found,
                  directory +
                      " has no Raft data, because a recovery has moved it to " +
                      name + "; start the server if the others are running");
  if (!std::filesystem::exists(directory + "/raft/hard_state.0", ignored) ||
      !std::filesystem::exists(directory + "/lock", ignored))
    return fail(errc::not_found,
                directory + " is not the data directory of a server" +
                    (std::filesystem::exists(directory, ignored)
                         ? ""
                         : ": it does not exist, or is not accessible"));
  auto lock = storage::directory_lock::take(directory);
  if (!lock)
    return lock.failure();
  auto found = peek_survivor(directory);
  if (found)
    found->lock.emplace(*std::move(lock));
  return found;
}

result<survivor> peek_survivor(const std::string& directory) {
  survivor out{.directory = directory};
  auto id = read_node_id(directory);
  if (!id)
    return id.failure();
  out.id = *id;
  memory_disk copy;
  auto raft = directory + "/raft";
  for (auto* part : {"", "/log", "/snapshots", "/history"})
    if (auto ok = copy_files(raft + part, copy); !ok)
      return ok.failure();
  auto saved = storage::hard_state_files::open(copy, raft);
  if (saved)
    out.current = saved->state.current;
  else
    out.damage.push_back(saved.failure().text);
  auto voter = load_superseded(copy, directory);
  out.is_superseded = !voter || !voter->empty();
  auto wal = open_log(copy, raft + "/log", out.damage);
  if (!wal)
    return wal.failure();
  storage::log_reach reach{wal->log.first_index(), wal->log.last_index()};
  // The reporter lives as long as the state, which outlives this function.
  auto history_damage = std::make_shared<std::vector<std::string>>();
  storage::history_store history(
      copy, raft + "/history",
      [=](const error& failure) { history_damage->push_back(failure.text); });
  auto snapshot =
      read_snapshot(copy, raft + "/snapshots", history, reach, out.damage);
  if (!snapshot)
    return snapshot.failure();
  auto& about = snapshot->meta;
  if (reach.last.value == 0)
    wal->entries.clear();
  if (saved)
    void_members(wal->entries, saved->files.members_void_upto());
  auto log = raft::log::recover(about.index, about.in_term, wal->entries);
  if (!log)
    return log.failure();
  out.state = std::move(snapshot->state);
  if (auto ok = apply_log(out.state, *log, log->last_index()); !ok)
    return named(directory, ok.failure());
  out.history_damage = *history_damage;
  if (saved)
    out.generation = saved->state.generation;
  else if (out.state.identity)
    out.generation = out.state.identity->id.generation;
  out.last = log->last_index();
  if (out.last.value == 0 && out.damage.empty())
    return fail(errc::not_found, directory + " contains no Raft data");
  out.last_term = log->last_term();
  out.current = std::max(out.current, out.last_term);
  auto members = raft::decode_configuration(about.servers);
  out.members =
      latest_members(members ? *members : raft::configuration(), *log);
  return out;
}

} // namespace praetor::actors
