#include "actors/backup/state_archive.hpp"

#include "actors/backup/consul_tools.hpp"
#include "actors/backup/restore_memory.hpp"
#include "actors/backup/state_assessment.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/log_line.hpp"
#include "http/json/write.hpp"
#include "http/transfer_step.hpp"
#include "storage/consul/archive_writer.hpp"
#include "storage/state/history/read_intact.hpp"

#include <uv.h>

#include <deque>

namespace praetor::actors {
namespace {

constexpr const char* producer = "praetor";

// A larger state is encoded twice instead of being held in memory.
constexpr std::uint64_t kept_bytes_max = std::uint64_t{16} << 20;

storage::state archived_part_of(storage::state what) {
  // A restore that is under way does not belong in an archive.
  what.restoring = {};
  // A restore starts a new change history, but existing keys retain their
  // versions. Deleted keys are left out, so that churn does not enlarge
  // backups.
  auto exists = [&](const std::string& key) {
    return what.shards[storage::shard_of(key, what.shards.size())].get(key) !=
           nullptr;
  };
  auto versions = storage::read_intact(what, [&](const storage::state& intact) {
    return intact.journal.last_versions(exists);
  });
  what.journal = {};
  if (versions.bytes() > 0)
    what.journal.begin(storage::newest_index(what), std::move(versions));
  what.migration = nullptr; // a restore ignores these
  what.backup_policy = nullptr;
  return what;
}

// Records by the names of their kinds, for a person.
std::string listing(const std::map<std::string, std::uint64_t>& counts) {
  std::string out;
  for (auto& [name, count] : counts)
    out +=
        (out.empty() ? "" : ", ") + name + " (" + std::to_string(count) + ")";
  return out;
}

// A state takes at least the memory of its encoding. Small ones always pass,
// because the resident memory includes free parts of the heap.
status check_memory_for(std::uint64_t state_bytes) {
  auto limit = usable_memory();
  std::size_t resident = 0;
  if (state_bytes <= limit / 8 || limit == 0 ||
      uv_resident_set_memory(&resident) != 0)
    return {};
  auto available = limit - std::min<std::uint64_t>(limit, resident);
  if (state_bytes <= available)
    return {};
  return fail(errc::too_large,
              "failed to read the snapshot: its state needs at least " +
                  std::to_string(state_bytes >> 20) +
                  " MiB of memory, but this server has only " +
                  std::to_string(available >> 20) + " MiB left");
}

} // namespace

archive_encoder::archive_encoder(const storage::state& contents,
                                 std::uint64_t in_term, std::int64_t now_ms,
                                 archive_format format)
    : contents_(format == archive_format::consul ? contents
                                                 : archived_part_of(contents)) {
  facts_.index = storage::newest_index(contents);
  facts_.term = in_term;
  facts_.id = std::to_string(facts_.term) + "-" + std::to_string(facts_.index) +
              "-" + std::to_string(now_ms);
  if (format == archive_format::praetor)
    facts_.producer = producer;
  std::deque<std::string> kept;
  for (const auto measured = begin_stream(format);;) {
    auto chunk = measured();
    if (chunk.empty())
      break;
    facts_.size += chunk.size();
    if (facts_.size <= kept_bytes_max)
      kept.push_back(std::move(chunk));
  }
  if (facts_.size > kept_bytes_max)
    next_state_chunk_ = begin_stream(format);
  else
    next_state_chunk_ = [chunks = std::move(kept)]() mutable {
      chunks.emplace_back(); // marks the end
      auto next = std::move(chunks.front());
      chunks.pop_front();
      return next;
    };
  writer_ = std::make_unique<http::archive_writer>(facts_, now_ms / 1000);
}

std::function<std::string()>
archive_encoder::begin_stream(archive_format format) {
  if (format == archive_format::praetor)
    return [encoder = std::make_shared<storage::state_encoder>(contents_)] {
      return encoder->next();
    };
  auto encoder = std::make_shared<storage::consul_state_encoder>(
      contents_, consul_tools());
  return [this, encoder] {
    auto chunk = encoder->next();
    if (chunk.empty())
      left_out_ = listing(encoder->left_out());
    return chunk;
  };
}

std::string archive_encoder::next() {
  if (is_complete())
    return {};
  // Bounds the time of one call for a state that compresses very well.
  constexpr auto input_bytes_max = 16 * http::transfer_chunk_bytes;
  std::size_t input_bytes = 0;
  while (writer_->output_size() == 0 ||
         (writer_->output_size() < http::transfer_chunk_bytes &&
          input_bytes < input_bytes_max)) {
    auto chunk = next_state_chunk_();
    if (chunk.empty()) {
      writer_->finish();
      return std::exchange(writer_, nullptr)->take_output();
    }
    input_bytes += chunk.size();
    writer_->write(chunk);
  }
  return writer_->take_output();
}

status archive_decoder::feed(std::string_view bytes) {
  auto ok = reader_.feed(bytes);
  return ok ? memory_check_.value_or(ok) : ok;
}

status archive_decoder::decode(const http::state_chunk& chunk) {
  if (!memory_check_)
    memory_check_ = check_memory_for(chunk.state_size);
  // Small records take many times their encoding.
  if (*memory_check_)
    memory_check_ = check_decoding_memory(native_.partial());
  if (!*memory_check_)
    return *memory_check_;
  is_native_ = chunk.is_native;
  return is_native_ ? native_.feed(chunk.bytes) : consul_.feed(chunk.bytes);
}

result<opened_archive> archive_decoder::finish() {
  auto facts = reader_.finish();
  if (!facts)
    return facts.failure();
  if (is_native_) {
    auto decoded = std::move(native_).finish();
    if (!decoded)
      return decoded.failure();
    return opened_archive{*std::move(facts), *std::move(decoded), {}};
  }
  auto imported = consul_.finish();
  if (!imported)
    return imported.failure();
  auto findings = assess_import(*imported);
  return opened_archive{*std::move(facts), std::move(imported->made),
                        listing(imported->left_out), std::move(findings)};
}

http::rendered_ptr with_findings(const http::rendered& response,
                                 const std::vector<std::string>& findings) {
  constexpr std::size_t header_bytes_max = 24 << 10;
  std::string list;
  http::json_writer json(list);
  json.begin_array();
  std::size_t omitted = 0;
  for (const auto& finding : findings) {
    log::warn("agent.snapshot: unsupported record in the snapshot: {}",
              finding);
    if (list.size() < header_bytes_max)
      json.string(finding);
    else
      ++omitted;
  }
  if (omitted > 0)
    json.string(std::to_string(omitted) + " more are in the leader's log");
  json.end_array();
  auto extended = std::make_shared<http::rendered>(response);
  if (!findings.empty())
    extended->headers.push_back({"X-Praetor-Findings", list});
  return extended;
}

} // namespace praetor::actors
