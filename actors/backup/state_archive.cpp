#include "actors/backup/state_archive.hpp"

#include "actors/backup/consul_tools.hpp"
#include "storage/consul/archive_writer.hpp"
#include "storage/consul/state.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/history/read_intact.hpp"

namespace praetor::actors {
namespace {

constexpr const char* producer = "praetor";

std::string encode(storage::state what) {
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
  what.migration = nullptr; // a restore ignores it
  storage::state_encoder encoder(std::move(what));
  std::string out;
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    out += chunk;
  return out;
}

// Records by the names of their kinds, for a person.
std::string listing(const std::map<std::string, std::uint64_t>& counts) {
  std::string out;
  for (auto& [name, count] : counts)
    out +=
        (out.empty() ? "" : ", ") + name + " (" + std::to_string(count) + ")";
  return out;
}

// Converts an archive that Consul made.
result<opened_archive> open_foreign(http::state_archive archive) {
  auto read = storage::read_consul_state(archive.state);
  if (!read)
    return read.failure();
  auto stream = encode(read->made);
  return opened_archive{std::move(archive.facts), std::move(read->made),
                        std::move(stream), listing(read->left_out)};
}

} // namespace

result<made_archive> make_archive(const storage::state& what,
                                  std::uint64_t in_term, std::int64_t now_ms,
                                  archive_reader who) {
  made_archive out;
  auto& facts = out.facts;
  facts.index = storage::newest_index(what);
  facts.term = in_term;
  facts.id = std::to_string(facts.term) + "-" + std::to_string(facts.index) +
             "-" + std::to_string(now_ms);
  std::string state;
  if (who == archive_reader::consul) {
    auto made = storage::write_consul_state(what, consul_tools());
    out.left_out = listing(made.left_out);
    state = std::move(made.bytes);
  } else {
    facts.producer = producer;
    state = encode(what);
  }
  out.bytes = http::write_archive(facts, state, now_ms / 1000);
  if (out.bytes.size() > http::archive_bytes_max)
    return fail(errc::too_large, "the snapshot is too large: " +
                                     std::to_string(out.bytes.size()) +
                                     " bytes exceed the restore limit of " +
                                     std::to_string(http::archive_bytes_max));
  return out;
}

result<opened_archive> open_archive(std::string_view bytes) {
  auto archive = http::read_archive(bytes);
  if (!archive)
    return archive.failure();
  if (archive->facts.producer != producer)
    return open_foreign(*std::move(archive));
  storage::state_decoder decoder;
  if (auto ok = decoder.feed(archive->state); !ok)
    return ok.failure();
  auto made = std::move(decoder).finish();
  if (!made)
    return made.failure();
  return opened_archive{std::move(archive->facts),
                        *std::move(made),
                        std::move(archive->state),
                        {}};
}

void drop_key_history(opened_archive& archive) {
  if (!archive.state.journal.is_kept())
    return;
  archive.state.journal.end();
  archive.stream = encode(archive.state);
}

} // namespace praetor::actors
