#pragma once

// The serialization of the whole state, for snapshots (FORMATS.md). The encoder
// reads an immutable copy and returns one bounded chunk per call, so that the
// work can be split. The decoder takes the bytes in pieces of any size,
// survives any bytes, and does not depend on the number of shards that the
// state had.

#include "storage/state/history/journal_codec.hpp"
#include "storage/state/store.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::storage {

/// The largest chunk: a few hundred microseconds of work.
inline constexpr std::size_t state_chunk_bytes_max = std::size_t{256} << 10;

/// The largest record: larger than any entry in the log.
inline constexpr std::size_t state_record_bytes_max = std::size_t{64} << 20;

/// The kinds of records. Numbers are never reused, and a build rejects a stream
/// with a kind that it does not know.
enum class state_record : std::uint8_t {
  begin = 1, // applied index, last change of a key, the catalogue's indexes
  kv_entry,
  tombstone,
  service_index,
  connect_index,
  node,
  service,
  check,
  session,
  end, // the number of records before it; ends every stream
  autopilot = 11,
  prepared_query = 12,
  restore_part = 13, // of a restore in progress
  coordinate = 14,
  acl = 20,           // the indexes of the ACL table, then its records
  mesh = 21,          // config entries, intentions, CA: mesh_codec.hpp
  journal = 30,       // what it begins after, older versions of keys, changes
  key_limit = 40,     // of a key that ends by itself
  session_limit = 41, // of a session that ends exactly
  peering = 43,
  migration = 45,
  enrollment = 47,
  client_limit = 48,
  floor_failure = 49, // since when an instance with a floor has failed
  backup_policy = 51,
  identity = 52,
};

/// The order of the kinds in the stream.
inline constexpr std::array state_record_order = {
    state_record::begin,         state_record::kv_entry,
    state_record::key_limit,     state_record::tombstone,
    state_record::service_index, state_record::connect_index,
    state_record::node,          state_record::service,
    state_record::check,         state_record::session,
    state_record::session_limit, state_record::coordinate,
    state_record::autopilot,     state_record::prepared_query,
    state_record::acl,           state_record::mesh,
    state_record::peering,       state_record::enrollment,
    state_record::client_limit,  state_record::floor_failure,
    state_record::journal,       state_record::restore_part,
    state_record::migration,     state_record::backup_policy,
    state_record::identity,      state_record::end,
};

/// The position of a kind in the stream; past the end for an unknown kind.
inline std::size_t rank_of(state_record kind) {
  return static_cast<std::size_t>(std::ranges::find(state_record_order, kind) -
                                  state_record_order.begin());
}

class state_encoder {
public:
  explicit state_encoder(state what, version_references references = {})
      : what_(std::move(what)), journal_(what_.journal, std::move(references)) {
  }

  /// Fails if a history file was unreadable, which makes the stream invalid.
  status check() const;
  /// The next bytes, at most `state_chunk_bytes_max`; none at the end.
  std::string next();

private:
  template <class Write>
  void add(state_record kind, Write write);
  template <class Tree, class Write>
  void add_some(Tree tree, Write write);
  void add_begin();
  template <class Table>
  void add_table(const Table& table);
  void add_parts();
  void add_journal();
  void add_autopilot();
  void add_migration();
  void advance();
  bool is_full() const;
  void continue_stage();

  state what_;
  journal_encoder journal_;
  std::optional<state_record> stage_ = state_record::begin;
  std::size_t shard_ = 0; // for keys and tombstones
  std::string from_;      // the first key of the stage that is not encoded yet
  std::size_t next_part_ = 0; // of a restore in progress
  std::uint64_t records_ = 0;
  std::string ready_; // encoded bytes; `given_` of them were returned
  std::size_t given_ = 0;
};

class state_decoder {
public:
  explicit state_decoder(std::size_t shard_count = kv_shards_default,
                         history_source* history = nullptr)
      : made_(shard_count), journal_(history, repairer_) {}

  /// The part of the journal that was decoded so far.
  const journal& history() const { return made_.journal; }
  /// The records that were decoded so far.
  const state& partial() const { return made_; }
  /// Takes the next bytes. After an error, every further call returns the same.
  status feed(std::string_view bytes);
  /// The state, if the stream was complete.
  result<state> finish() &&;

private:
  status take(std::string_view record);
  status take_begin(std::string_view body);
  status take_end(std::string_view body);
  status take_part(std::string_view body);
  status take_autopilot(std::string_view body);
  status take_index(state_record kind, std::string_view body);
  status take_limit(state_record kind, std::string_view body);
  template <class Record>
  status take_record(std::string_view body);

  state made_;
  radix_tree<modify_index> floor_failures_;
  std::shared_ptr<state_repairer> repairer_ =
      std::make_shared<state_repairer>();
  journal_decoder journal_;
  state_record stage_ = state_record::begin;
  bool begun_ = false;
  bool ended_ = false;
  std::uint64_t records_ = 0;
  std::string pending_; // the beginning of a record that is not complete yet
  std::optional<error> failure_;
};

} // namespace praetor::storage
