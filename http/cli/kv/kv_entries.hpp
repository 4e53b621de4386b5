#pragma once

// Names of keys on the command line, and the entries that `kv export` prints
// and `kv import` reads.

#include "http/client/client.hpp"
#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

/// Removes one leading slash, as Consul does for reads.
std::string plain_key(const std::string& key);

/// Lets the request address a key that the agent would reject or normalize.
client::request for_any_key(client::request request);

struct kv_import_entry {
  std::string key;
  std::uint64_t flags = 0;
  std::string value; // decoded
};

/// Reads all entries. The error names the number, the field and the fault of
/// the first entry that cannot be written. Names of fields match in any letter
/// case, as in Consul; a field that is null or absent is empty.
result<std::vector<kv_import_entry>> read_kv_entries(std::string_view text);

} // namespace praetor::http::cli
