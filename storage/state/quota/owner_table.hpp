#pragma once

// Counts stored bytes by owner. Records do not say which team wrote them, so an
// owner is derived from their names. The counts are not saved, and applying a
// command never depends on them.

#include "storage/state/radix_tree.hpp"

#include <optional>

namespace praetor::storage {

enum class record_kind : std::uint8_t {
  key,
  service, // with its checks
  node,    // with its checks and coordinates
  session,
  query,
  token,
  policy,
  role,
  auth_method, // with its binding rules
  config_entry,
  intention,
};
inline constexpr std::size_t record_kinds = 11;

struct record_owner {
  record_kind kind = record_kind::key;
  /// Related owners form a group, so that a leak cannot hide behind generated
  /// names. For example, the services "job-1" and "job-2" are in "job-*".
  std::string group;
  std::string name;

  bool operator==(const record_owner&) const = default;
};

record_owner owner_of_key(std::string_view key);

/// Defined for the records of the catalog, queries, ACLs and the mesh.
template <class Record>
record_owner owner_of_record(const Record& record);

/// The totals of a kind, a group or an owner.
struct owned_bytes {
  std::uint64_t bytes = 0;
  std::uint64_t members = 0; // the groups of a kind, or the owners of a group
};

/// The keys of an owner's totals. Each is a prefix of the next.
class owner_path {
public:
  explicit owner_path(const record_owner& owner);

  std::string_view kind() const { return owner().substr(0, 1); }
  std::string_view group() const { return owner().substr(0, group_size_); }
  std::string_view owner() const { return key_; }

  /// The name of the group, if this is the key of one.
  static std::optional<std::string_view> group_at(std::string_view key);

private:
  std::string key_; // the kind, the group's length, the group, "/", the name
  std::size_t group_size_;
};

/// Copying it takes a snapshot.
class owner_table {
public:
  /// One of the owner's records changes its size. 0 means that it is absent.
  void resize(const record_owner& owner, std::uint64_t before,
              std::uint64_t after);
  const radix_tree<owned_bytes>& totals() const { return totals_; }
  /// The table's own memory, beyond the little that it usually takes.
  std::uint64_t excess_bytes() const;

private:
  radix_tree<owned_bytes> totals_;
};

} // namespace praetor::storage
