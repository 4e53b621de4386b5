#pragma once

// Archives of the whole state, the backups of operators: how one is made, and
// what is in one, whoever made it.

#include "http/records/snapshot_archive.hpp"
#include "storage/state/store.hpp"

#include <string>
#include <string_view>

namespace praetor::actors {

/// Who is to restore an archive.
enum class archive_reader : std::uint8_t { praetor, consul };

struct made_archive {
  http::archive_facts facts;
  std::string bytes;
  std::string left_out; // records that the reader does not keep
};

/// `now_ms` is the time in milliseconds since 1970, for the archive's name. An
/// archive that would be too large to restore is refused.
result<made_archive> make_archive(const storage::state& what,
                                  std::uint64_t in_term, std::int64_t now_ms,
                                  archive_reader who = archive_reader::praetor);

struct opened_archive {
  http::archive_facts facts;
  storage::state state;
  std::string stream;   // the encoded state
  std::string left_out; // records of the archive that praetor does not keep
};

/// Decodes the whole archive, one of Consul's included.
result<opened_archive> open_archive(std::string_view bytes);

/// For a cluster that records no history, whose servers may be unable to read
/// it.
void drop_key_history(opened_archive& archive);

} // namespace praetor::actors
