#pragma once

// Reads a snapshot archive into memory.

#include "http/records/operator/snapshot_archive.hpp"

namespace praetor::tests {

struct whole_archive {
  http::archive_facts facts;
  std::string state;
};

/// The reader gets the archive in pieces of `piece_bytes`.
inline result<whole_archive> read_archive(std::string_view bytes,
                                          std::size_t piece_bytes = 1 << 20) {
  std::string state;
  http::archive_reader reader([&](const http::state_chunk& chunk) {
    state += chunk.bytes;
    return status();
  });
  for (std::size_t offset = 0; offset < bytes.size(); offset += piece_bytes)
    if (auto ok = reader.feed(bytes.substr(offset, piece_bytes)); !ok)
      return ok.failure();
  auto facts = reader.finish();
  if (!facts)
    return facts.failure();
  return whole_archive{*std::move(facts), std::move(state)};
}

} // namespace praetor::tests
