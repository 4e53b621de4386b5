#pragma once

// Lists the records in the `state.bin` of a snapshot under Consul's type names,
// without building a state from them.

#include "storage/consul/msgpack.hpp"

#include <functional>

namespace praetor::storage {

/// Valid only during the call of the visitor.
struct scanned_record {
  std::string_view type;               // such as "KVS" or "Register"
  std::size_t size = 0;                // in bytes, with its framing
  std::string_view key;                // only of a KV entry
  const msgpack_value* data = nullptr; // only in Consul's format
  unsigned kind = 0;
  std::string_view bytes = {}; // as in the state
};

using scanned_record_visitor = std::function<void(const scanned_record&)>;

/// Splits a state that arrives in pieces of any size into its records. Their
/// sizes add up to that of the state, because Consul's header counts as a part
/// of the first record.
class record_scanner {
public:
  /// `is_native` selects the format of FORMATS.md instead of Consul's.
  record_scanner(bool is_native, scanned_record_visitor visit);

  status feed(std::string_view bytes);
  status finish();
  /// From Consul's header.
  std::uint64_t last_index() const { return last_index_; }

private:
  status scan_pending();
  result<std::size_t> scan_consul_record(std::string_view bytes);
  result<std::size_t> scan_native_record(std::string_view bytes);

  bool is_native_;
  scanned_record_visitor visit_;
  std::string pending_;        // begins with an incomplete record
  std::size_t retry_size_ = 0; // of `pending_`
  bool needs_header_;
  std::size_t header_size_ = 0; // until it is counted
  std::uint64_t last_index_ = 0;
};

} // namespace praetor::storage
