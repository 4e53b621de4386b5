#pragma once

// A secondary index that stores the keys of records instead of the records. A
// new version of a record then changes it only if the indexed attribute
// differs.

#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

class key_index {
public:
  /// For counting. The key of an entry begins with its attribute.
  const auto& entries() const { return attribute_sizes_; }

  /// An attribute is a result of `joined`, or empty if that version of the
  /// record is not in the index.
  void update(const std::string& key, const std::string& old_attribute,
              const std::string& new_attribute) {
    if (old_attribute == new_attribute)
      return;
    if (!old_attribute.empty())
      attribute_sizes_.erase(old_attribute + key);
    if (!new_attribute.empty())
      attribute_sizes_.put(new_attribute + key, new_attribute.size());
  }

  /// Visits the records whose attribute has this prefix, sorted by attribute
  /// and key, until the visitor returns false.
  template <class Record, class Visitor>
  void each(const radix_tree<Record>& records, std::string_view prefix,
            Visitor&& visit) const {
    attribute_sizes_.each(prefix, [&](std::string_view entry, auto key_offset) {
      const auto* record = records.find(entry.substr(key_offset));
      PRAETOR_ASSERT(record != nullptr);
      return visit(*record);
    });
  }

  template <class Record>
  std::vector<Record> find(const radix_tree<Record>& records,
                           std::string_view prefix) const {
    std::vector<Record> matches;
    each(records, prefix, [&](const Record& record) {
      matches.push_back(record);
      return true;
    });
    return matches;
  }

private:
  radix_tree<std::size_t> attribute_sizes_; // by attribute and key
};

} // namespace praetor::storage
