#pragma once

// Names the records of Consul that an import skips or changes.

#include "storage/consul/msgpack.hpp"

#include <set>

namespace praetor::storage {

/// Distinct lines of the form "SUBJECT: DETAIL", bounded in number and length.
class finding_list {
public:
  static constexpr std::size_t lines_max = 1000;
  static constexpr std::size_t part_bytes_max = 256;

  void add(std::string_view subject, std::string_view detail);
  void add(const finding_list& other);
  bool empty() const { return lines_.empty(); }
  /// The last line counts the findings beyond the limit.
  std::vector<std::string> lines() const;

private:
  void add_line(std::string line);

  std::set<std::string> lines_;
  std::size_t omitted_ = 0;
};

/// Describes the fields of a decoded record that have a value which the decoder
/// did not read, because of their name, type or depth. Empty if there are none.
std::string lost_fields(const msgpack_value& record);

bool has_skipped_value(const msgpack_value& record);

} // namespace praetor::storage
