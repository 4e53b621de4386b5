#include "storage/state/codec.hpp"

#include "protocol/model/backup_policy.hpp"
#include "protocol/model/cluster_identity.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/state/clients/limits.hpp"
#include "storage/state/codec_fields.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/enrollment/snapshot.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/mesh/mesh_codec.hpp"
#include "storage/state/migration/record.hpp"
#include "storage/state/peering/snapshot.hpp"
#include "storage/state/restore/generation.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

constexpr std::size_t size_bytes = 4; // the u32 before each record

template <class T>
result<T> decode(std::string_view body) {
  archive::reader in{byte_reader(body)};
  T made;
  fields(in, made);
  if (in.failed() || !in.in.at_end())
    return fail(errc::corrupt, "state: failed to decode a record");
  return made;
}

// A record contains its key; an index or a time limit follows it.
constexpr auto write_table_row = []<class Value>(archive::writer& out,
                                                 const std::string& key,
                                                 const Value& value) {
  if constexpr (std::is_same_v<Value, modify_index>) {
    const named_index row{key, value};
    fields(out, row);
  } else if constexpr (std::is_same_v<Value, model::time_limit>) {
    const named_limit row{key, value};
    fields(out, row);
  } else {
    fields(out, *value);
  }
};

} // namespace

bool state_encoder::is_full() const {
  return ready_.size() - given_ >= state_chunk_bytes_max;
}

status state_encoder::check() const {
  if (journal_.failed())
    return fail(errc::io, "state: failed to read a history file");
  return {};
}

std::string state_encoder::next() {
  if (!is_full() && stage_) {
    ready_.erase(0, given_);
    given_ = 0;
    while (stage_ && !is_full())
      continue_stage();
  }
  auto size = std::min(ready_.size() - given_, state_chunk_bytes_max);
  auto chunk = ready_.substr(given_, size);
  given_ += size;
  PRAETOR_ASSERT(!chunk.empty() || !stage_);
  return chunk;
}

template <class Write>
void state_encoder::add(state_record kind, Write write) {
  auto start = ready_.size();
  archive::append(ready_, [&](archive::writer& out) {
    for (std::size_t i = 0; i < size_bytes; ++i)
      out.out.u8(0);
    out.out.u8(static_cast<std::uint8_t>(kind));
    write(out);
  });
  auto size = ready_.size() - start - size_bytes;
  PRAETOR_ASSERT(size <= state_record_bytes_max);
  for (std::size_t i = 0; i < size_bytes; ++i)
    ready_[start + i] = static_cast<char>(size >> (8 * i));
  ++records_;
}

// Continues the current stage until the chunk is full or the stage complete.
template <class Tree, class Write>
void state_encoder::add_some(Tree tree, Write write) {
  auto from = std::exchange(from_, {});
  bool through = true;
  tree(from, [&](const std::string& key, auto& value) {
    add(*stage_, [&](archive::writer& out) { write(out, key, value); });
    through = !is_full();
    if (!through)
      from_ = next_after(key);
    return through;
  });
  if (through)
    advance();
}

void state_encoder::advance() {
  PRAETOR_ASSERT(stage_);
  PRAETOR_ASSERT(from_.empty());
  bool sharded = *stage_ == state_record::kv_entry ||
                 *stage_ == state_record::key_limit ||
                 *stage_ == state_record::tombstone;
  if (sharded && ++shard_ < what_.shards.size())
    return;
  shard_ = 0;
  if (*stage_ == state_record::end)
    return stage_.reset();
  auto next = rank_of(*stage_) + 1;
  PRAETOR_ASSERT(next < state_record_order.size());
  stage_ = state_record_order[next];
}

void state_encoder::add_begin() {
  begin_fields begin;
  if (journal_.refers_to_files())
    begin.version = local_stream_version;
  begin.applied = what_.applied;
  begin.keys_changed = kv_changed(what_);
  begin.catalog = what_.catalog.indexes();
  begin.queries_changed = what_.queries.changed();
  begin.ahead = what_.ahead;
  begin.restored = what_.restored;
  PRAETOR_ASSERT(begin.keys_changed <= newest_index(what_));
  add(state_record::begin,
      [&](archive::writer& out) { fields(out, std::as_const(begin)); });
  advance();
}

void state_encoder::add_autopilot() {
  if (what_.autopilot)
    add(state_record::autopilot,
        [&](archive::writer& out) { fields(out, *what_.autopilot); });
  advance();
}

void state_encoder::add_migration() {
  if (what_.migration)
    add(state_record::migration, [&](archive::writer& out) {
      out.out.raw(encode_migration(*what_.migration));
    });
  advance();
}

template <class Table>
void state_encoder::add_table(const Table& table) {
  add_some([&](auto& f, auto v) { table.each_from(f, v); }, write_table_row);
}

void state_encoder::add_parts() {
  const auto& parts = what_.restoring.parts;
  while (next_part_ < parts.size()) {
    if (is_full())
      return;
    const part_fields one{what_.restoring.id, *parts[next_part_++]};
    add(state_record::restore_part,
        [&](archive::writer& out) { fields(out, one); });
  }
  advance();
}

void state_encoder::add_journal() {
  while (!is_full()) {
    if (!journal_.has_next(what_))
      return advance();
    add(state_record::journal,
        [&](archive::writer& out) { journal_.write_next(out, what_); });
  }
}

void state_encoder::continue_stage() {
  switch (*stage_) {
  case state_record::begin:
    return add_begin();
  case state_record::kv_entry:
    return add_table(what_.shards[shard_]);
  case state_record::key_limit:
    return add_table(what_.shards[shard_].limits());
  case state_record::session_limit:
    return add_table(what_.session_limits);
  case state_record::tombstone:
    return add_some(
        [&](auto& f, auto v) {
          what_.shards[shard_].each_tombstone_from(f, v);
        },
        write_table_row);
  case state_record::service_index:
    return add_table(what_.catalog.service_indexes());
  case state_record::connect_index:
    return add_table(what_.catalog.connect_indexes());
  case state_record::node:
    return add_table(what_.catalog.node_records());
  case state_record::service:
    return add_table(what_.catalog.service_records());
  case state_record::check:
    return add_table(what_.catalog.check_records());
  case state_record::session:
    return add_table(what_.catalog.session_records());
  case state_record::coordinate:
    return add_table(what_.catalog.coordinate_records());
  case state_record::prepared_query:
    return add_table(what_.queries);
  case state_record::client_limit:
    return add_table(client_limits_of(what_).records);
  case state_record::floor_failure:
    return add_table(floors_of(what_).failing_since());
  case state_record::acl:
    return add_some([&](auto& f, auto v) { what_.acl.each_record_from(f, v); },
                    [](auto& out, auto&, auto& bytes) { out.out.raw(bytes); });
  case state_record::enrollment:
    return add_some(
        [&](auto& f, auto v) { each_enrollment_record_from(what_, f, v); },
        [](auto& out, auto&, auto& bytes) { out.out.raw(bytes); });
  case state_record::peering:
    return add_some(
        [&](auto& f, auto v) { each_peering_record_from(what_, f, v); },
        [](auto& out, auto&, auto& bytes) { out.out.raw(bytes); });
  case state_record::mesh:
    return add_some(
        [&](auto& f, auto v) { each_mesh_record_from(what_, f, v); },
        [](auto& out, auto&, auto& bytes) { out.text(bytes); });
  case state_record::journal:
    return add_journal();
  case state_record::restore_part:
    return add_parts();
  case state_record::autopilot:
    return add_autopilot();
  case state_record::migration:
    return add_migration();
  case state_record::backup_policy:
    if (const auto& policy = what_.backup_policy)
      add(*stage_,
          [&](auto& out) { out.out.raw(encode_backup_policy(*policy)); });
    return advance();
  case state_record::identity:
    if (const auto& identity = what_.identity)
      add(*stage_,
          [&](auto& out) { out.out.raw(encode_cluster_identity(*identity)); });
    return advance();
  case state_record::end: {
    auto before = records_;
    add(state_record::end, [&](archive::writer& out) { out.number(before); });
    advance();
    break;
  }
  }
}

status state_decoder::feed(std::string_view bytes) {
  if (failure_)
    return *failure_;
  pending_.append(bytes);
  std::string_view left = pending_;
  while (left.size() >= size_bytes) {
    auto size = byte_reader(left).u32();
    if (size > state_record_bytes_max)
      failure_ =
          fail(errc::corrupt, "state: a record has " + std::to_string(size) +
                                  " bytes; the limit is " +
                                  std::to_string(state_record_bytes_max));
    else if (left.size() - size_bytes < size)
      break;
    else if (auto ok = take(left.substr(size_bytes, size)); !ok)
      failure_ = ok.failure();
    if (failure_)
      return *failure_;
    left.remove_prefix(size_bytes + size);
  }
  pending_.erase(0, pending_.size() - left.size());
  return {};
}

status state_decoder::take(std::string_view record) {
  auto tag = record.empty() ? 0 : static_cast<unsigned char>(record[0]);
  auto kind = static_cast<state_record>(tag);
  auto rank = rank_of(kind);
  if (rank == state_record_order.size())
    return fail(errc::corrupt,
                "state: unknown record kind " + std::to_string(tag));
  auto body = record.substr(1);
  if (ended_ || (kind != stage_ && rank < rank_of(stage_)) ||
      begun_ == (kind == state_record::begin))
    return fail(errc::corrupt, "state: a record of kind " +
                                   std::to_string(tag) + " is out of order");
  stage_ = kind;
  ++records_;
  switch (kind) {
  case state_record::begin:
    return take_begin(body);
  case state_record::tombstone:
  case state_record::service_index:
  case state_record::connect_index:
  case state_record::floor_failure:
    return take_index(kind, body);
  case state_record::key_limit:
  case state_record::session_limit:
    return take_limit(kind, body);
  case state_record::kv_entry:
    return take_record<model::kv_entry>(body);
  case state_record::node:
    return take_record<model::node>(body);
  case state_record::service:
    return take_record<model::service>(body);
  case state_record::check:
    return take_record<model::check>(body);
  case state_record::session:
    return take_record<model::session>(body);
  case state_record::coordinate:
    return take_record<model::node_coordinate>(body);
  case state_record::prepared_query:
    return take_record<model::prepared_query>(body);
  case state_record::client_limit:
    return take_record<model::client_limit>(body);
  case state_record::acl:
    return repairer_->restore_acl(made_, body);
  case state_record::peering:
    return restore_peering_record(made_, body);
  case state_record::enrollment:
    return restore_enrollment_record(made_, body);
  case state_record::journal:
    return journal_.take(made_, body);
  case state_record::restore_part:
    return take_part(body);
  case state_record::autopilot:
    return take_autopilot(body);
  case state_record::mesh: {
    byte_reader in(body);
    auto bytes = in.view();
    return in.at_end() && !in.failed()
               ? restore_mesh_record(made_, bytes)
               : fail(errc::corrupt, "state: failed to decode a record");
  }
  case state_record::migration:
    return restore_migration(made_, body);
  case state_record::backup_policy:
    return store_backup_policy(made_, body);
  case state_record::identity:
    return store_identity(made_, body);
  case state_record::end:
    return take_end(body);
  }
  PRAETOR_ASSERT(!"the range was checked");
  return {};
}

status state_decoder::take_begin(std::string_view body) {
  PRAETOR_ASSERT(records_ == 1);
  // The version comes first, because another version may have other fields.
  auto version = byte_reader(body).varint();
  auto known = journal_.has_source() ? local_stream_version : stream_version;
  if (version < oldest_stream_version || version > known)
    return fail(errc::unsupported, "state: unsupported format version " +
                                       std::to_string(version) +
                                       "; this release reads versions " +
                                       std::to_string(oldest_stream_version) +
                                       " to " + std::to_string(known));
  auto begin = decode<begin_fields>(body);
  if (!begin)
    return begin.failure();
  auto& catalog = begin->catalog;
  auto newest =
      std::max({begin->keys_changed, catalog.nodes, catalog.services,
                catalog.checks, catalog.sessions, catalog.last_extinction,
                catalog.coordinates, begin->queries_changed, begin->restored});
  constexpr auto ahead_max = UINT64_MAX / 2;
  bool in_range = begin->ahead == 0 ||
                  (begin->ahead <= ahead_max && begin->applied <= ahead_max);
  auto last = begin->applied + begin->ahead;
  if (newest > last || !in_range)
    return fail(errc::corrupt,
                "state: a change at index " + std::to_string(newest) +
                    " is beyond the last index, " + std::to_string(last));
  made_.applied = begin->applied;
  made_.ahead = begin->ahead;
  made_.restored = begin->restored;
  made_.queries.restore_changed(begin->queries_changed);
  // Clients see only the newest index of all shards, so each shard gets that
  // one.
  for (auto& shard : made_.shards)
    shard.restore_last_changed(begin->keys_changed);
  made_.catalog.restore(catalog);
  begun_ = true;
  return {};
}

status state_decoder::take_index(state_record kind, std::string_view body) {
  auto read = decode<named_index>(body);
  if (!read)
    return read.failure();
  auto& [name, at] = *read;
  if (at > newest_index(made_))
    return fail(errc::corrupt, "state: index " + std::to_string(at) +
                                   " is beyond the last index, " +
                                   std::to_string(newest_index(made_)));
  if (kind == state_record::service_index)
    return made_.catalog.restore_service_index(name, at);
  if (kind == state_record::connect_index)
    return made_.catalog.restore_connect_index(name, at);
  if (kind == state_record::floor_failure) {
    floor_failures_.put(name, at);
    return {};
  }
  PRAETOR_ASSERT(kind == state_record::tombstone);
  return made_.shard_for(name).restore_tombstone(name, at);
}

status state_decoder::take_limit(state_record kind, std::string_view body) {
  auto read = decode<named_limit>(body);
  if (!read)
    return read.failure();
  auto& [name, limit] = *read;
  auto newest = newest_index(made_);
  if (kind == state_record::key_limit)
    return made_.shard_for(name).restore_limit(name, limit, newest);
  if (!made_.catalog.session(name))
    return fail(errc::corrupt,
                "state: an expiry time refers to an unknown session");
  return made_.session_limits.restore(name, limit, newest);
}

template <class Record>
status state_decoder::take_record(std::string_view body) {
  auto read = decode<Record>(body);
  if (!read)
    return read.failure();
  if constexpr (std::is_same_v<Record, model::kv_entry>) {
    auto& shard = made_.shard_for(read->key);
    return shard.restore(*std::move(read));
  } else if constexpr (std::is_same_v<Record, model::prepared_query>) {
    return made_.queries.restore(*std::move(read));
  } else if constexpr (std::is_same_v<Record, model::client_limit>) {
    return restore_client_limit(made_, *std::move(read));
  } else {
    return repairer_->restore(made_.catalog, *std::move(read));
  }
}

status state_decoder::take_part(std::string_view body) {
  auto read = decode<part_fields>(body);
  if (!read)
    return read.failure();
  auto& now = made_.restoring;
  bool fits = now.parts.empty() || now.id == read->id;
  if (!fits || now.bytes + read->bytes.size() > restore_bytes_max)
    return fail(errc::corrupt, "state: a restore chunk does not match the " +
                                   std::to_string(now.parts.size()) +
                                   " chunks before it");
  now.id = read->id;
  now.bytes += read->bytes.size();
  now.parts.push_back(
      std::make_shared<const std::string>(std::move(read->bytes)));
  return {};
}

status state_decoder::take_autopilot(std::string_view body) {
  auto read = decode<model::autopilot_config>(body);
  if (!read)
    return read.failure();
  if (made_.autopilot || read->modified > newest_index(made_) ||
      read->created > read->modified)
    return fail(
        errc::corrupt,
        "state: the Autopilot configuration occurs twice, or its index " +
            std::to_string(read->modified) + " is beyond the last index");
  made_.autopilot =
      std::make_shared<const model::autopilot_config>(*std::move(read));
  return {};
}

status state_decoder::take_end(std::string_view body) {
  byte_reader in(body);
  auto expected = in.varint();
  if (in.failed() || !in.at_end() || expected != records_ - 1)
    return fail(errc::corrupt, "state: found " + std::to_string(records_ - 1) +
                                   " records, but " + std::to_string(expected) +
                                   " were expected");
  ended_ = true;
  return {};
}

result<state> state_decoder::finish() && {
  if (failure_)
    return *failure_;
  if (!ended_ || !pending_.empty())
    return fail(errc::corrupt, "state: the data is truncated after " +
                                   std::to_string(records_) + " records");
  PRAETOR_ASSERT(begun_);
  if (auto ok = journal_.finish(made_); !ok)
    return ok.failure();
  made_.floors = floor_table::load(made_, floor_failures_);
  return std::move(made_);
}

} // namespace praetor::storage
