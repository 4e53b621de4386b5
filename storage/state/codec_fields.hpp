#pragma once

// Records of a state's stream that are no records of the state (FORMATS.md).

#include "protocol/model/fields.hpp"
#include "storage/state/catalog/catalog_table.hpp"

namespace praetor::storage {

namespace archive = model::archive;

/// The version of the stream, in its first record.
inline constexpr std::uint64_t stream_version = 4;
/// A stream that refers to history files. It never leaves its server.
inline constexpr std::uint64_t local_stream_version = 5;
/// A stream of this version has no journal and no TTLs.
inline constexpr std::uint64_t oldest_stream_version = 3;

struct begin_fields {
  std::uint64_t version = stream_version;
  modify_index applied = 0;
  modify_index keys_changed = 0;
  catalog_table::table_indexes catalog;
  modify_index queries_changed = 0;
  modify_index ahead = 0;
  modify_index restored = 0;
};

template <class Archive, archive::is_a<begin_fields> T>
void fields(Archive& a, T& x) {
  auto& [version, applied, keys_changed, catalog, queries, ahead, restored] = x;
  auto& [nodes, services, checks, sessions, last_extinction, coordinates] =
      catalog;
  in_order(a, version, applied, keys_changed, nodes, services, checks, sessions,
           last_extinction, queries, ahead, restored, coordinates);
}

/// A part of a restore in progress.
struct part_fields {
  std::string id;
  std::string bytes;
};

template <class Archive, archive::is_a<part_fields> T>
void fields(Archive& a, T& x) {
  auto& [id, bytes] = x;
  in_order(a, id, bytes);
}

/// A name and an index, for tombstones and for the indexes of services.
struct named_index {
  std::string name;
  modify_index at = 0;
};

template <class Archive, archive::is_a<named_index> T>
void fields(Archive& a, T& x) {
  auto& [name, at] = x;
  in_order(a, name, at);
}

/// The end of a key or of a session.
struct named_limit {
  std::string name;
  model::time_limit limit;
};

template <class Archive, archive::is_a<named_limit> T>
void fields(Archive& a, T& x) {
  auto& [name, limit] = x;
  auto& [ttl, end, renewed] = limit;
  in_order(a, name, ttl, end, renewed);
}

} // namespace praetor::storage
