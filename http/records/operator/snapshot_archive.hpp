#pragma once

// The file in which operators keep the whole state: a gzip'd tar of
// `meta.json`, `state.bin` and `SHA256SUMS`, as Consul makes it. Its form is
// in storage/FORMATS.md; what is in `state.bin` is not looked at here.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace praetor::http {

struct archive_facts {
  std::string id; // "term-index-milliseconds"
  std::uint64_t version = 1;
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  std::uint64_t size = 0; // of the state
  std::string producer;   // who wrote the state; empty: Consul
  friend bool operator==(const archive_facts&, const archive_facts&) = default;
};

/// Writes an archive while its state is being encoded.
class archive_writer {
public:
  /// `facts.size` must be the size of the state, because tar needs it first.
  /// `modified` is in seconds since 1970.
  archive_writer(const archive_facts& facts, std::int64_t modified);
  ~archive_writer();

  void write(std::string_view state);
  void finish();
  std::size_t output_size() const;
  std::string take_output();

private:
  struct streams;
  std::unique_ptr<streams> streams_;
};

/// The next bytes of `state.bin`. They are unverified until the archive ends.
struct state_chunk {
  std::string_view bytes;
  std::uint64_t state_size = 0;
  bool is_native = false;               // otherwise in Consul's format
  const archive_facts* facts = nullptr; // null if `meta.json` comes later
};
using state_visitor = std::function<status(const state_chunk&)>;

/// Reads an archive that arrives in pieces of any size. Errors are Consul's.
class archive_reader {
public:
  /// A failure of `visit` ends the visits. Only `finish` reports it, because a
  /// wrong checksum would be the better explanation.
  explicit archive_reader(state_visitor visit = {});
  ~archive_reader();

  status feed(std::string_view bytes);
  /// Succeeds if the archive is complete and its checksums are correct.
  result<archive_facts> finish();

private:
  class parser;
  std::unique_ptr<parser> parser_;
};

/// The bytes of an archive; `modified` in seconds since 1970.
std::string write_archive(archive_facts facts, std::string_view state,
                          std::int64_t modified);

/// SHA-256 (FIPS 180-4) in lower-case hexadecimal digits.
std::string sha256(std::string_view bytes);

} // namespace praetor::http
