#pragma once

// The compact encoding of consecutive changes, in memory and in history files
// (FORMATS.md).

#include "storage/state/append_log.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/history/sized_change.hpp"

namespace praetor::storage {

class block_contents {
public:
  /// Compresses the first `count` changes.
  block_contents(const append_log<sized_change>& changes, std::size_t count);
  /// Reads the output of `write`. The caller checks whether `in` has failed.
  explicit block_contents(model::archive::reader& in);

  void write(model::archive::writer& out) const;
  /// Empty if the contents are invalid.
  std::vector<sized_change> decompress() const;
  /// Without the records that the state or a later change has too.
  std::uint64_t memory() const;

private:
  class encoder;
  class decoder;

  struct typed_record {
    model::change_kind kind;
    record_ptr record;
  };

  std::string compressed_;
  std::uint64_t uncompressed_size_ = 0;
  std::string binary_values_;
  std::vector<typed_record> large_records_;
  std::uint64_t large_bytes_ = 0;
};

} // namespace praetor::storage
