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
};

using scanned_record_visitor = std::function<void(const scanned_record&)>;

/// Scans a state in Consul's format. The sizes add up to that of the state,
/// because the header counts as a part of the first record.
status scan_consul_records(std::string_view bytes,
                           const scanned_record_visitor& visit);

/// Scans a state in praetor's format, which FORMATS.md describes.
status scan_native_records(std::string_view bytes,
                           const scanned_record_visitor& visit);

} // namespace praetor::storage
