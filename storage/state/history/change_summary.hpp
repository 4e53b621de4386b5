#pragma once

// A Bloom filter of the names in a block of changes. A query for one key,
// prefix, service or node uses it to skip blocks without decompressing them.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/change.hpp"

#include <array>

namespace praetor::storage {

class change_summary {
public:
  void add(const model::change& change);
  /// False only if `model::matches` is false for every added change, or if the
  /// filter's reader may see none of them.
  bool may_match(const model::change_filter& filter) const;

  /// Writes or reads the summary.
  template <class Archive, class Summary>
  static void fields(Archive& archive, Summary& summary) {
    archive.number(summary.kinds_);
    for (auto& word : summary.names_)
      archive.number(word);
  }

private:
  // About 6% false positives for a block in which all names differ.
  static constexpr std::size_t name_bits = 4096;
  static constexpr std::size_t word_bits = 64;

  void add_name(std::string_view name);
  bool may_have(std::string_view name) const;
  bool may_have_prefix(std::string_view prefix) const;
  bool may_have_readable(const model::authorizer& reader,
                         model::resource resource) const;
  bool may_show(const model::authorizer& reader, model::change_kind kind) const;
  bool may_show_any(const model::authorizer& reader) const;
  void add_key(std::string_view key);

  std::uint64_t kinds_ = 0; // one bit for each
  std::array<std::uint64_t, name_bits / word_bits> names_{};
};

} // namespace praetor::storage
