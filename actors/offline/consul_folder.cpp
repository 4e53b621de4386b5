#include "actors/offline/consul_folder.hpp"

#include "actors/agent/consul_local_files.hpp"
#include "actors/config/host_node_id.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "storage/consul/replay.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr std::size_t meta_bytes_max = std::size_t{1} << 20;

// CRC-64 with the polynomial of ECMA-182, reflected: Go's `crc64.ECMA`.
std::uint64_t crc64(std::uint64_t previous, std::string_view bytes) {
  static const auto table = [] {
    std::array<std::uint64_t, 256> made{};
    for (std::uint64_t i = 0; i < made.size(); ++i) {
      auto crc = i;
      for (int bit = 0; bit < 8; ++bit)
        crc = crc >> 1 ^ ((crc & 1) != 0 ? 0xC96C5795D7870F42ull : 0);
      made[i] = crc;
    }
    return made;
  }();
  auto crc = ~previous;
  for (auto c : bytes)
    crc = table[(crc ^ static_cast<unsigned char>(c)) & 0xff] ^ crc >> 8;
  return ~crc;
}

std::string base64_of(std::uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8)
    bytes += static_cast<char>(number >> shift);
  return http::encode_base64(bytes);
}

// -- the log -----------------------------------------------------------------

// The file of a log or a snapshot, open for reading alone.
class raft_db {
public:
  raft_db(const raft_db&) = delete;
  raft_db& operator=(const raft_db&) = delete;
  ~raft_db() {
    if (descriptor_ >= 0)
      ::close(descriptor_);
  }

  static result<std::shared_ptr<raft_db>> open(const std::string& path) {
    std::shared_ptr<raft_db> made(new raft_db);
    made->descriptor_ = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    struct stat facts {};
    if (made->descriptor_ < 0 || ::fstat(made->descriptor_, &facts) != 0)
      return fail(errc::io,
                  "failed to open " + path + ": " + std::strerror(errno));
    made->size_ = static_cast<std::uint64_t>(facts.st_size);
    // Consul locks the file as long as it runs.
    if (::flock(made->descriptor_, LOCK_SH | LOCK_NB) != 0 &&
        errno == EWOULDBLOCK)
      return fail(errc::conflict, path + " is in use: stop Consul first");
    return made;
  }

  static storage::byte_source source_of(std::shared_ptr<raft_db> file) {
    auto size = file->size_;
    return {[file = std::move(file)](std::uint64_t at, std::size_t count) {
              return file->read(at, count);
            },
            size};
  }

private:
  raft_db() = default;

  result<std::string> read(std::uint64_t at, std::size_t count) const {
    count = at < size_ ? std::min<std::uint64_t>(count, size_ - at) : 0;
    std::string out(count, '\0');
    for (std::size_t have = 0; have < count;) {
      auto got = ::pread(descriptor_, out.data() + have, count - have,
                         static_cast<::off_t>(at + have));
      if (got < 0 && errno == EINTR)
        continue;
      if (got <= 0)
        return fail(errc::io, std::string("failed to read the file: ") +
                                  (got < 0 ? std::strerror(errno)
                                           : "the file is truncated"));
      have += static_cast<std::size_t>(got);
    }
    return out;
  }

  int descriptor_ = -1;
  std::uint64_t size_ = 0;
};

// -- snapshots ---------------------------------------------------------------

struct snapshot {
  std::string folder;
  std::string id;
  std::uint64_t index = 0;
  std::uint64_t in_term = 0;
  std::uint64_t size = 0;
  std::string crc; // base64
  std::size_t voters = 0;
};

std::uint64_t number_in(const json::object& from, const char* name) {
  auto* found = from.if_contains(name);
  if (!found)
    return 0;
  json::error_code failed;
  auto number = found->to_number<std::uint64_t>(failed);
  return failed ? 0 : number;
}

std::size_t voters_in(const json::value& meta) {
  auto servers = http::items_of(
      http::member_of(http::member_of(meta, "Configuration"), "Servers"));
  return static_cast<std::size_t>(
      std::count_if(servers.begin(), servers.end(), [](auto& one) {
        return one.is_object() && number_in(one.get_object(), "Suffrage") == 0;
      }));
}

result<snapshot> read_meta(const std::string& folder) {
  auto path = folder + "/meta.json";
  auto text = storage::posix_disk().read_all(path, meta_bytes_max);
  if (!text)
    return text.failure();
  auto value = http::parse_json_document(*text);
  if (!value)
    return fail(errc::corrupt,
                path + " is not a JSON object: " + value.failure().text);
  auto* meta = value->if_object();
  if (!meta)
    return fail(errc::corrupt, path + " is not a JSON object");
  return snapshot{folder,
                  http::text_at(*meta, "ID"),
                  number_in(*meta, "Index"),
                  number_in(*meta, "Term"),
                  number_in(*meta, "Size"),
                  http::text_at(*meta, "CRC"),
                  voters_in(*value)};
}

result<storage::consul_state> read_state(const snapshot& from) {
  auto path = from.folder + "/state.bin";
  auto file = raft_db::open(path);
  if (!file)
    return file.failure();
  auto source = raft_db::source_of(*std::move(file));
  constexpr std::size_t chunk_bytes = std::size_t{1} << 20;
  storage::consul_state_decoder decoder;
  std::uint64_t crc = 0;
  for (std::uint64_t offset = 0; offset < source.size; offset += chunk_bytes) {
    auto chunk = source.read(offset, chunk_bytes);
    auto ok = chunk ? decoder.feed(*chunk) : chunk.failure();
    if (!ok)
      return named(path, ok.failure());
    crc = crc64(crc, *chunk);
  }
  if (source.size != from.size || base64_of(crc) != from.crc)
    return fail(errc::corrupt, path + " does not match its checksum");
  auto read = decoder.finish();
  if (!read)
    return named(path, read.failure());
  return read;
}

// The newest first, as Consul takes them up.
std::vector<snapshot> list_snapshots(const std::string& folder,
                                     std::vector<std::string>& damaged) {
  std::vector<snapshot> out;
  std::error_code ignored;
  for (auto& one : fs::directory_iterator(folder, ignored)) {
    if (!one.is_directory(ignored) || one.path().extension() == ".tmp")
      continue;
    if (auto meta = read_meta(one.path().string()))
      out.push_back(*std::move(meta));
    else
      damaged.push_back(meta.failure().text);
  }
  std::sort(out.begin(), out.end(), [](auto& a, auto& b) {
    return std::tie(a.in_term, a.index, a.id) >
           std::tie(b.in_term, b.index, b.id);
  });
  return out;
}

} // namespace

status claim_data_dir(const std::string& data_dir) {
  std::error_code ignored;
  // Every agent of ours locks this file, and Consul has none of that name.
  if (fs::exists(data_dir + "/lock", ignored))
    return {};
  if (!is_consul_server(data_dir))
    return adopt_consul_format(data_dir);
  return fail(errc::conflict,
              "data_dir " + data_dir +
                  " belongs to a Consul server, and praetor does not modify "
                  "it. To import its data, run "
                  "`praetor migrate " +
                  data_dir + " " + data_dir +
                  "-praetor` and set data_dir to the new directory. To start "
                  "without that data, use an empty directory");
}

result<consul_agent> read_consul_agent(const std::string& folder) {
  consul_agent agent;
  auto id = read_node_id(folder);
  if (!id && id.failure().code != errc::not_found)
    return id.failure();
  if (id)
    agent.node_id = *id;
  storage::posix_disk disk;
  auto local = read_consul_files(disk, folder, agent.damaged);
  if (!local)
    return local.failure();
  agent.services = std::move(local->services);
  agent.checks = std::move(local->checks);
  return agent;
}

bool is_consul_server(const std::string& folder) {
  std::error_code ignored;
  return fs::exists(folder + "/raft/raft.db", ignored) ||
         fs::exists(folder + "/raft/wal", ignored);
}

result<consul_server> read_consul_server(const std::string& folder) {
  auto path = folder + "/raft/raft.db";
  std::error_code ignored;
  if (!fs::exists(path, ignored))
    return fail(errc::unsupported,
                folder +
                    "/raft uses the WAL log store of newer Consul versions, "
                    "which praetor cannot read. Start Consul on it again, run "
                    "`consul snapshot save FILE`, and restore that file with "
                    "`praetor snapshot restore FILE`");
  auto file = raft_db::open(path);
  if (!file)
    return file.failure();
  consul_server out;
  storage::consul_state begin;
  for (auto& one : list_snapshots(folder + "/raft/snapshots", out.damaged)) {
    auto read = read_state(one);
    if (!read) {
      out.damaged.push_back(read.failure().text);
      continue;
    }
    begin = *std::move(read);
    out.snapshot.value = one.index;
    out.last_term.value = one.in_term;
    out.voters = one.voters;
    break;
  }
  storage::consul_replay replay(std::move(begin));
  auto log = storage::read_consul_log(
      raft_db::source_of(*std::move(file)), out.snapshot,
      [&](log_index at, std::string_view command) {
        return replay.apply(at, command);
      });
  if (!log) {
    auto why = named(path, log.failure());
    for (auto& one : out.damaged)
      why.text += "; " + one;
    return why;
  }
  out.last = std::max(log->last, out.snapshot);
  if (log->last > out.snapshot)
    out.last_term = log->last_term;
  out.current = std::max(log->current, out.last_term);
  if (log->voters > 0)
    out.voters = log->voters;
  if (out.last.value == 0)
    return fail(
        errc::not_found,
        path +
            " has no log entries and there is no snapshot: nothing to migrate");
  auto state = std::move(replay).finish(out.last);
  if (!state)
    return named(folder, state.failure());
  out.state = *std::move(state);
  return out;
}

} // namespace praetor::actors
