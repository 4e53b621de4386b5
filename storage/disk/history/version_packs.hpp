#pragma once

// Stores the older versions of keys for snapshots, so that a snapshot writes
// only those of the keys that changed since the previous one. A pack is an
// extent with all versions of some keys (FORMATS.md).

#include "storage/disk/history/extent_files.hpp"
#include "storage/state/history/key_versions.hpp"

namespace praetor::storage {

/// A pack, and which of its keys belong to a snapshot.
struct pack_selection {
  stored_ptr pack;
  std::string key_bits;

  static result<pack_selection> find(extent_files& files,
                                     std::string_view reference);
  std::string reference() const;
  /// The versions of the selected keys, each key's oldest first.
  result<std::vector<model::change>> read() const;
};

class version_packs {
public:
  explicit version_packs(extent_files& files) : writer_(files) {}

  /// Makes the versions durable.
  result<std::vector<pack_selection>> save(const key_versions& versions);
  /// Releases the file. The next `save` writes all versions.
  void clear() { packs_.clear(); }

private:
  struct pack {
    stored_ptr stored;
    /// For each key, the object from `key_versions::each_key`.
    std::vector<std::weak_ptr<const void>> keys;
  };

  std::vector<const void*> retain_current(const key_versions& versions);
  status append_changed(const key_versions& versions);

  extent_writer writer_;
  std::vector<pack> packs_;
};

} // namespace praetor::storage
