#pragma once

// The size and the encoding of the records that a change refers to.

#include "protocol/model/archive.hpp"
#include "protocol/model/change.hpp"

namespace praetor::storage {

/// A record of the type that belongs to its `change_kind`.
using record_ptr = std::shared_ptr<const void>;

/// The approximate memory of a decoded record; 0 for null.
std::uint64_t version_bytes(model::change_kind kind, const void* record);

/// The memory of a decoded change. The new version does not count, because the
/// state or a later change has it too.
std::uint64_t change_cost(const model::change& change);

/// Whether the history shares the record instead of encoding it. Copying and
/// compressing a large record would delay writes.
bool is_large_record(model::change_kind kind, const void* record);
/// Its limit on `version_bytes`, for other records than keys.
inline constexpr std::uint64_t small_record_bytes_max = 4096;

/// The encoding in snapshots.
void encode_record(model::archive::writer& out, model::change_kind kind,
                   const void* record);
record_ptr decode_record(model::archive::reader& in, model::change_kind kind);

void encode_author(model::archive::writer& out, const model::author& author);
model::author_ptr decode_author(model::archive::reader& in);

/// The fields of an entry except for its key and value. Indexes are relative
/// to that of the change.
void encode_key_metadata(model::archive::writer& out,
                         const model::kv_entry& entry, modify_index index);
void decode_key_metadata(model::archive::reader& in, model::kv_entry& entry,
                         modify_index index);

/// A tree key that sorts by index first.
std::string index_order_key(modify_index index, std::string_view name);

/// 0 for the kinds of records that have no index.
modify_index modify_index_of(model::change_kind kind, const void* record);

} // namespace praetor::storage
