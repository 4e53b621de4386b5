#pragma once

// Reads the `state.bin` of a snapshot that Consul wrote, of release 1.8 or a
// later one, as a state of ours: a user moves over by one restore. Records
// that a state of ours has no place for are counted by the name of their kind,
// and the restore tells them.

#include "storage/consul/kinds.hpp"
#include "storage/consul/record_scan.hpp"
#include "storage/consul/skipped_acls.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// A rollback adds this entry to Consul's table of indexes. Clients cannot see
/// it, and Consul retains it in its snapshots.
inline constexpr const char* rollback_marker_index = "praetor-rollback";

struct consul_state {
  state made;
  /// Kinds of records that were left out, and how many there were of each.
  left_out_counts left_out;
  /// The index of the last rollback archive that Consul has restored, or 0.
  modify_index rollback_marker = 0;
  /// Whether intentions are config entries, as they are from Consul 1.9 on.
  bool has_intention_entries = false;
  /// The records that were skipped or changed, apart from `skipped_access`.
  finding_list findings;
  skipped_acls skipped_access;
};

enum class import_purpose : std::uint8_t {
  restore,
  /// Skips records that are inconsistent or too large for the log, and has no
  /// findings about the catalog, which the mirror copies.
  migration,
  /// The same, but saves the memory of the keys.
  migration_without_keys,
};

/// Decodes a `state.bin` that arrives in pieces of any size.
class consul_state_decoder {
public:
  /// `observe` also gets each record.
  explicit consul_state_decoder(
      const scanned_record_visitor& observe = {},
      import_purpose purpose = import_purpose::restore);
  ~consul_state_decoder();

  status feed(std::string_view bytes);
  result<consul_state> finish();

private:
  class importer;
  std::unique_ptr<importer> importer_;
  record_scanner scanner_;
};

/// Decodes a `state.bin` that is in memory.
result<consul_state> read_consul_state(std::string_view bytes);

} // namespace praetor::storage
